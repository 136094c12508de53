using RestReplicas.Documents.Locks;
using RestReplicas.Documents.Patches;
using RestReplicas.Json;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents.Batches;

/// <summary>Changes of several documents that are applied together, or not at all.</summary>
/// <param name="maxBytes">The maximum total size of all documents that the batch stores.</param>
public sealed class Batch(IReadOnlyList<BatchOperation> operations, long maxBytes, DocumentPatcher patcher) : PatchingWrite(patcher)
{
    private List<Change> _computed = [];

    public IReadOnlyList<BatchOperation> Operations => operations;

    public bool HasPatches { get; } = operations.Any(operation => operation.Patch is not null);

    /// <summary>The changes as the client sent them. They are complete unless the batch has patches.</summary>
    public IReadOnlyList<Change> Changes => [.. operations.Select(operation => operation.Change)];

    public override IReadOnlyList<DocumentName> Locks =>
    [
        .. operations
            .Where(operation => operation.Patch is not null)
            .Select(operation => operation.Name)
            .OrderBy(name => name.Collection, StringComparer.Ordinal)
            .ThenBy(name => name.Id, StringComparer.Ordinal),
    ];

    internal override IReadOnlyList<Change.Put> Patches =>
        [.. operations.Where(operation => operation.Patch is not null).Select(operation => (Change.Put)operation.Change)];

    /// <summary>Returns the document that an operation wrote; null if there is none, or it was patched too long ago.</summary>
    /// <param name="at">The position of the batch.</param>
    /// <param name="isReplayed">Whether an earlier request wrote the batch.</param>
    public ReadOnlyMemory<byte>? WrittenDocument(int number, Position at, bool isReplayed)
    {
        var operation = operations[number];
        if (operation.Patch is null)
        {
            return (operation.Change as Change.Put)?.Body;
        }

        return isReplayed ? ReadReplayed(operation.Name, at) : (_computed[number] as Change.Put)?.Body;
    }

    /// <summary>Evaluates a batch that has only checks in the state of this node, without a log entry.</summary>
    public WriteResult.Applied Check(DocumentReader reader)
    {
        var checks = Changes;
        var (applied, versions) = reader.Versions(checks.Select(check => (check.Collection, check.Id)));
        for (var i = 0; i < checks.Count; i++)
        {
            if (!Condition.Holds(checks[i].Condition, versions[i]))
            {
                return new(applied, new Outcome.PreconditionFailed(i, versions[i]), Acks: 0, Voters: 0);
            }
        }

        var done = new Outcome.Done([.. checks.Select(_ => ChangeResult.Checked)], [.. checks.Select(check => check.Id)]);
        return new(applied, done, Acks: 0, Voters: 0);
    }

    /// <summary>Stops at the first refused change: the batch then fails as a whole, so later changes have no effect.</summary>
    private protected override IReadOnlyList<Change> Compute(IReadOnlyDictionary<DocumentName, QueuedPut> bases, WorkBudget work)
    {
        var changes = new List<Change>(operations.Count);
        var bytes = operations.Sum(operation => operation.Change is Change.Put put ? put.Body.Length : 0L);
        foreach (var operation in operations)
        {
            var change = operation.Patch is { } patch
                ? Patcher.Apply((Change.Put)operation.Change, patch, bases, work)
                : operation.Change;
            if (operation.Patch is not null && change is Change.Put patched)
            {
                bytes += patched.Body.Length;
                if (bytes > maxBytes)
                {
                    var tooLarge = new Refusal.PatchFailed(new PatchError(PatchErrorKind.TooLarge, Operation: 0, Target: ""));
                    change = new Change.Check(patched.Collection, patched.Id, patched.Condition!, tooLarge);
                }
            }

            changes.Add(change);
            if (change is Change.Check { Refusal: not null })
            {
                break;
            }
        }

        _computed = changes;
        return changes;
    }
}

/// <summary>A valid operation of a batch.</summary>
/// <param name="Change">A put (also for a post, with a generated id), a delete or a check. For a patch, a put without a body.</param>
/// <param name="Patch">Makes the body from the stored document; null if the change is complete.</param>
public sealed record BatchOperation(Change Change, Patch? Patch = null)
{
    public DocumentName Name => new(Change.Collection, Change.Id);
}
