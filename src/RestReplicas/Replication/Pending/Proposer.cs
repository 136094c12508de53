using RestReplicas.Common.Tracing;
using RestReplicas.Storage.Constraints;

namespace RestReplicas.Replication.Pending;

/// <summary>
/// Takes clients' writes into the log. All writes that have waited (<see cref="WhyWritesWait"/>) share one proposal.
/// </summary>
/// <remarks>The loop owns this class, except for <see cref="Inbox"/> and <see cref="AreDue"/>.</remarks>
internal sealed class Proposer
{
    private readonly ConstraintTracker _constraintTracker = new();
    private readonly CommitWait _commitWait = new();
    private readonly ProposalWindow _window;
    private readonly int _batchBytes;
    private readonly BacklogGate _gate;
    private readonly TracedWrites _traces;
    private readonly Func<Propose, Effect?> _step;
    private volatile bool _isSaving;

    /// <param name="step">Passes a proposal to the replica, and returns its answer.</param>
    public Proposer(ReplicaOptions options, int batchBytes, BacklogGate gate, TracedWrites traces, Func<Propose, Effect?> step)
    {
        _window = new ProposalWindow(options);
        _batchBytes = batchBytes;
        _gate = gate;
        _traces = traces;
        _step = step;
        Writes = new PendingWrites(options.Name, disk: default, Inbox);
    }

    private enum Wait
    {
        None,
        OwnSave,
        NearFollowers,
        NoWrites,
        ChangeOfLeader,
        FullWindow,
        BusyProcessors,
        IoBudget,
    }

    public WriteInbox Inbox { get; } = new();

    public PendingWrites Writes { get; }

    /// <summary>
    /// Whether new writes need an iteration. False during a wait, because the iteration that ends the wait takes the writes.
    /// </summary>
    public bool AreDue => !_isSaving && !_gate.IsClosed && !Inbox.IsEmpty;

    public void QueueArrived() => Inbox.Take().ForEach(Writes.Queue);

    /// <summary>Proposes the queued writes together if they are due: one append, one save.</summary>
    /// <param name="constraints">The constraints of the applied state.</param>
    public void ProposeQueued(ReplicaView view, ConstraintSet constraints, TimeSpan now)
    {
        _window.RemoveEnded(view.Term, view.Applied);
        Writes.Admission.Update(view, now);
        var wait = WhyWritesWait(view, now, out var batch);
        _isSaving = wait is Wait.OwnSave or Wait.NearFollowers;
        if (wait == Wait.None)
        {
            Propose(batch!, view, constraints, now);
        }
    }

    /// <summary>Refuses the queued writes, because this node does not lead, or stops.</summary>
    public void RefuseQueued()
    {
        _isSaving = false;
        Writes.RefuseQueued();
    }

    /// <summary>Returns the first reason to wait. Writes with <c>acks=leader</c> never wait for the replies of other nodes.</summary>
    /// <param name="batch">If there is no reason, the writes that have left the queue, and must be proposed.</param>
    private Wait WhyWritesWait(ReplicaView view, TimeSpan now, out List<PendingWrite>? batch)
    {
        batch = null;
        if (view.Saved < view.Last.Index)
        {
            return Wait.OwnSave;
        }

        if (_commitWait.Holds(view, now) && !Writes.HasLeaderAckWrites)
        {
            return Wait.NearFollowers;
        }

        if (Writes.QueuedCount == 0)
        {
            return Wait.NoWrites;
        }

        if (!view.Serving || view.HoldsWrites)
        {
            return Wait.ChangeOfLeader;
        }

        if (!_window.HasRoom(now) && !Writes.HasLeaderAckWrites)
        {
            return Wait.FullWindow;
        }

        if (!_gate.TryPass(Inbox.PendingCount))
        {
            return Wait.BusyProcessors;
        }

        batch = Writes.DequeueBatch(_batchBytes, now);
        return batch is [_, ..] ? Wait.None : Wait.IoBudget;
    }

    private void Propose(List<PendingWrite> batch, ReplicaView view, ConstraintSet constraints, TimeSpan now)
    {
        var next = new Position(view.Term, view.Last.Index + 1);
        RecordTracedPositions(batch, next);
        _constraintTracker.Review(batch, next.Index, view.Applied, constraints);
        var namesPositions = PendingWrite.ResolveBases(batch, next);
        var proposal = new Propose([.. batch.Select(write => write.Payload)], ToAll: batch.Exists(write => write.Acks == Acks.All));
        if (_step(namesPositions ? proposal with { OnlyAt = next } : proposal) is Proposed(var first, _))
        {
            Writes.Proposed(batch, first);
            _window.Add(batch[^1].Position!.Value, batch.Sum(write => (long)write.Payload.Length), now);
            _commitWait.RecordProposal(view, Inbox.PendingCount, now);
            _isSaving = true;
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
