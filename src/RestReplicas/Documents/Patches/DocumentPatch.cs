using RestReplicas.Documents.Locks;
using RestReplicas.Json;
using RestReplicas.Scheduling;

namespace RestReplicas.Documents.Patches;

/// <summary>A patch of one document.</summary>
/// <param name="put">The change without its body, which the patch computes.</param>
public sealed class DocumentPatch(Change.Put put, Patch patch, DocumentPatcher patcher) : PatchingWrite(patcher)
{
    private Change? _computed;

    public DocumentName Name => new(put.Collection, put.Id);

    public override IReadOnlyList<DocumentName> Locks => [Name];

    /// <summary>Returns the document that was written at a position; null if an earlier request wrote it too long ago.</summary>
    public ReadOnlyMemory<byte>? WrittenDocument(Position at, bool isReplayed) =>
        isReplayed ? ReadReplayed(Name, at) : (_computed as Change.Put)?.Body;

    /// <summary>
    /// Whether this patch can be computed from a queued put. The version of that put is not known yet, nor the time from which its expiry
    /// counts. Patches of a large document wait, because each would hold a copy of it.
    /// </summary>
    internal bool CanFollow(Change.Put queued)
    {
        var knowsExpiry = put.Expiry is not null || queued.Expiry is not { IsRelative: true };
        return put.Condition is not Condition.AtVersion && knowsExpiry && queued.Body.Length <= WorkBudget.QuickBytes;
    }

    /// <summary>Computes the change from the document as a queued put will leave it.</summary>
    /// <exception cref="WorkBudgetException">The patch takes too much work.</exception>
    internal ValueTask<Computation> ComputeAfter(ClientId client, Change.Put queued) => Patcher.Compute(client, work =>
    {
        _computed = Patcher.ApplyAfter(queued, put, patch, work);
        return [_computed];
    });

    protected override IReadOnlyList<Change> Compute(WorkBudget work)
    {
        _computed = Patcher.Apply(put, patch, work);
        return [_computed];
    }
}
