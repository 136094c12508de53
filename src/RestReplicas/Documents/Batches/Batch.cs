using RestReplicas.Common;
using RestReplicas.Documents.Locks;
using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents.Batches;

/// <summary>Changes of several documents that are applied together, or not at all.</summary>
/// <param name="maxBytes">The maximum total size of all documents that the batch stores.</param>
public sealed class Batch(IReadOnlyList<BatchOperation> operations, long maxBytes, DocumentPatcher patcher)
    : PatchingWrite([.. operations.Select(operation => operation.Patch).OfType<TargetedPatch>()], patcher)
{
    private List<Change> _computed = [];

    public IReadOnlyList<BatchOperation> Operations => operations;

    public bool HasPatches { get; } = operations.Any(operation => operation.Patch is not null);

    /// <summary>The changes as the client sent them. They are complete unless the batch has patches.</summary>
    public IReadOnlyList<Change> Changes => [.. operations.Select(operation => operation.Change)];

    /// <summary>Returns the document that an operation wrote; null if there is none, or it was patched too long ago.</summary>
    /// <param name="at">The position of the batch.</param>
    /// <param name="isReplayed">Whether an earlier request wrote the batch.</param>
    public ReadOnlyMemory<byte>? WrittenDocument(int number, string id, Position at, bool isReplayed)
    {
        var operation = operations[number];
        if (operation.Patch is not { Instead: null })
        {
            return (operation.Change as Change.Put)?.Body;
        }

        return isReplayed ? ReadWritten(operation.Name with { Id = id }, at)?.Body.AsMemory() : (_computed[number] as Change.Put)?.Body;
    }

    /// <summary>Evaluates a batch that has only checks in the state of this node, without a log entry.</summary>
    /// <exception cref="NoTurnException">The deadline has passed before the filters could be tested.</exception>
    public async ValueTask<WriteResult> Check(DocumentReader reader, ClientId client, Deadline deadline)
    {
        try
        {
            do
            {
                var checks = HasPatches ? (await Compute(client, deadline)).Changes : Changes;
                var (applied, versions) = reader.Versions(checks.Select(check => (check.Collection, check.Id)));
                if (Evaluate(checks, versions) is not Outcome.Stale and var outcome)
                {
                    return new WriteResult.Applied(applied, outcome, Acks: 0, Voters: 0);
                }
            }
            while (!deadline.IsOver);
            return new WriteResult.TooSlow();
        }
        catch (WorkBudgetException)
        {
            return new DocumentRefusal.TooMuchWork();
        }
        catch (RefusedQueryException e)
        {
            return new DocumentRefusal.Unclear(e.Parameter, e.Message);
        }
    }

    /// <summary>Stops at the first refused change: the batch then fails as a whole, so later changes have no effect.</summary>
    private protected override Computation Compute(IReadOnlyDictionary<DocumentName, QueuedPut> bases, WorkBudget work)
    {
        var changes = new List<Change>(operations.Count);
        var bytes = operations.Sum(operation => operation.Change is Change.Put put ? put.Body.Length : 0L);
        var needsLocks = false;
        foreach (var (number, operation) in operations.Index())
        {
            var (computed, result) = operation.Patch is { } patch ? Patcher.Apply(patch, bases, work) : Computation.Of([operation.Change]);
            if (result is DocumentRefusal.NeedsLocks)
            {
                needsLocks = true;
                continue;
            }

            if (operation.Patch is not null && computed is [Change.Put patched])
            {
                bytes += patched.Body.Length;
                (computed, result) = bytes > maxBytes ? RefuseSize(patched) : Computation.Of(computed);
            }

            if (result is not null)
            {
                return Computation.Of(new DocumentRefusal.OperationRefused(number, result));
            }

            changes.AddRange(computed);
            if (computed is [Change.Check { Refusal: not null }])
            {
                break;
            }
        }

        _computed = changes;
        return needsLocks ? Computation.Of(FindRepeatedTarget() ?? (WriteResult)new DocumentRefusal.NeedsLocks()) : Computation.Of(changes);
    }

    private static Outcome Evaluate(IReadOnlyList<Change> checks, IReadOnlyList<Position?> versions)
    {
        foreach (var (number, check) in checks.Index())
        {
            var holds = Condition.Holds(check.Condition, versions[number]);
            if (!holds && check.Condition is Condition.Unchanged)
            {
                return new Outcome.Stale(number);
            }

            if (!holds || check is Change.Check { Refusal: not null })
            {
                return new Outcome.PreconditionFailed(number, versions[number]);
            }
        }

        return new Outcome.Done([.. checks.Select(_ => ChangeResult.Checked)], [.. checks.Select(check => check.Id)]);
    }

    private static Computation RefuseSize(Change.Put patched)
    {
        var tooLarge = new PatchError(PatchErrorKind.TooLarge, Operation: 0, Target: "");
        return patched.Condition is Condition.Unchanged { Version: not null }
            ? Computation.Of([new Change.Check(patched.Collection, patched.Id, patched.Condition, new Refusal.PatchFailed(tooLarge))])
            : Computation.Of(new DocumentRefusal.CannotCreate(tooLarge));
    }

    /// <summary>Finds two operations on one document, which only shows when the unique values of upserts are looked up.</summary>
    private DocumentRefusal.OperationRefused? FindRepeatedTarget()
    {
        var numbers = new Dictionary<DocumentName, int>();
        foreach (var (number, operation) in operations.Index().Where(each => each.Item.Name.Id != TargetedPatch.UnknownId))
        {
            if (!numbers.TryAdd(operation.Name, number))
            {
                var why = $"The operations {numbers[operation.Name]} and {number} are for the same document, so nothing was changed. "
                    + "Combine them, or send them in separate requests.";
                return new(number, new DocumentRefusal.Unclear("where", why));
            }
        }

        return null;
    }
}

/// <summary>A valid operation of a batch.</summary>
/// <param name="Change">A put (also for a post, with a generated id), a delete or a check. For a patch, a put without a body.</param>
/// <param name="Patch">Tests the stored document, and makes the body from it; null if the change is complete.</param>
public sealed record BatchOperation(Change Change, TargetedPatch? Patch = null)
{
    /// <summary>The document; for an upsert by a unique value, as far as it is known.</summary>
    public DocumentName Name => new(Change.Collection, Patch?.NextId ?? Change.Id);
}
