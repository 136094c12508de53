using RestReplicas.Common.Tracing;
using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Replication.Pending;

/// <summary>Takes clients' writes into the log, in batches. The loop owns this class, except for <see cref="Inbox"/>.</summary>
internal sealed class Proposer
{
    private readonly ConstraintTracker _constraints = new();
    private readonly GroupCommit _groupCommit;
    private readonly DataDirectory _directory;
    private readonly TracedWrites _traces;
    private readonly int _batchBytes;
    private readonly Func<Propose, Effect?> _step;

    /// <param name="step">Passes a proposal to the replica, and returns its answer.</param>
    public Proposer(
        NodeName self, ReplicationOptions options, TimeSpan tickEvery, DataDirectory directory, TracedWrites traces, Func<Propose, Effect?> step)
    {
        _groupCommit = new GroupCommit(tickEvery);
        _directory = directory;
        _traces = traces;
        _batchBytes = options.BatchBytes;
        _step = step;
        Writes = new PendingWrites(self, disk: default, Inbox);
    }

    public WriteInbox Inbox { get; } = new();

    public PendingWrites Writes { get; }

    /// <summary>The time at which queued writes are proposed. Null if nothing is queued, or nothing can be proposed now.</summary>
    public TimeSpan? DueAt(ReplicaView view)
    {
        if (Writes.QueuedCount == 0 || !Accepts(view))
        {
            return null;
        }

        return Writes.HasLeaderAckWrites ? TimeSpan.Zero : _groupCommit.DueAt(Writes.QueuedCount);
    }

    /// <summary>The end of group commit's wait for more writes; the maximum value if it does not wait.</summary>
    public TimeSpan WaitsUntil(ReplicaView view, TimeSpan now) =>
        Accepts(view) && _groupCommit.WaitsUntil(now) is { } until ? until : TimeSpan.MaxValue;

    public void UpdateInbox(ReplicaView view, TimeSpan now) =>
        Inbox.MinPendingToWake = Accepts(view) ? _groupCommit.MinPendingToWake(Writes.ProposedCount, now) : 0;

    public void QueueArrived() => Inbox.Take().ForEach(Writes.Queue);

    /// <summary>Proposes the queued writes together if they are due: one append, one save. Refuses them if this node does not lead.</summary>
    public void Propose(ReplicaView view, TimeSpan now)
    {
        _groupCommit.Review(view.Term, view.Applied, Writes.QueuedCount, now);
        if (view.Role != Role.Leader)
        {
            Writes.RefuseQueued();
        }
        else if (DueAt(view) <= now && Writes.DequeueBatch(_batchBytes, now) is [_, ..] batch)
        {
            Propose(batch, view, now);
        }
    }

    private static bool Accepts(ReplicaView view) => view is { Serving: true, HoldsWrites: false };

    private void Propose(List<PendingWrite> batch, ReplicaView view, TimeSpan now)
    {
        var next = new Position(view.Term, view.Last.Index + 1);
        RecordTracedPositions(batch, next);
        _constraints.Review(batch, next.Index, view.Applied, _directory.Constraints);
        var namesPositions = PendingWrite.ResolveBases(batch, next);
        var proposal = new Propose([.. batch.Select(write => write.Payload)], ToAll: batch.Exists(write => write.Acks == Acks.All));
        if (_step(namesPositions ? proposal with { OnlyAt = next } : proposal) is Proposed(var first, _))
        {
            Writes.Proposed(batch, first);
            _groupCommit.Proposed(first, batch.Count, Writes.QueuedCount > 0, now);
        }
        else
        {
            Writes.NotProposed(batch);
        }
    }

    /// <summary>Records the positions of traced writes before the replica appends the batch, because the same step also sends it.</summary>
    private void RecordTracedPositions(List<PendingWrite> batch, Position first)
    {
        for (var i = 0; i < batch.Count; i++)
        {
            if (batch[i].Trace is { } trace)
            {
                _traces.Add(trace, first with { Index = first.Index + i });
            }
        }
    }
}
