using RestReplicas.Common;
using RestReplicas.Documents.Locks;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>
/// One step. If one of its documents changes meanwhile, it locks them all and is computed again, because a document that is written often
/// would make every try stale.
/// </summary>
internal sealed class StepWrite(INodeView node, StepPrefetcher steps, StepLedger ledger, BulkChangeProgress progress, StepBounds bounds)
    : ComputedWrite
{
    private readonly BulkChange _bulkChange = progress.BulkChange;

    /// <summary>All steps in a collection share the lock of the empty id.</summary>
    private readonly SortedSet<string> _lockedIds = new(StringComparer.Ordinal) { "" };

    /// <summary>The step as it was computed last.</summary>
    public ComputedStep? Computed { get; private set; }

    public override IReadOnlyList<DocumentName> Locks => [.. _lockedIds.Select(id => new DocumentName(_bulkChange.Query.Collection, id))];

    public override bool DelaysPlainWrites => _lockedIds.Count > 1;

    public override bool TryAddLocks()
    {
        var before = _lockedIds.Count;
        _lockedIds.UnionWith(Computed?.Step.Changes.Select(change => change.Id) ?? []);
        return _lockedIds.Count > before;
    }

    public override async ValueTask<Computation> Compute(ClientId client, Deadline deadline)
    {
        if (ledger.IsOvertaken())
        {
            return Computation.Of(new DocumentRefusal.Overtaken());
        }

        var (step, refusal) = await steps.Read(client, bounds);
        if (step is null)
        {
            return Computation.Of(refusal!);
        }

        List<Change> finalChanges = step.IsLast ? [.. _bulkChange.Operation.FinalChanges(_bulkChange.Query)] : [];
        var next = progress.After(step, isFinished: step.IsLast && finalChanges is []);
        Computed = new ComputedStep(step, next, finalChanges);
        if (step.Changed == 0)
        {
            return Computation.Of(WriteResult.NothingWritten(node.Status.Applied));
        }

        return Computation.Of(ledger.AdvanceTo(next) is { } advance ? [.. step.Changes, advance] : step.Changes);
    }
}

/// <param name="Next">The progress after the step.</param>
/// <param name="FinalChanges">The changes that must follow the step before the bulk change is finished.</param>
internal sealed record ComputedStep(BulkChangeStep Step, BulkProgress Next, IReadOnlyList<Change> FinalChanges);
