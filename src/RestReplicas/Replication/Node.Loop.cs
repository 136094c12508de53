using RestReplicas.Replication.Pending;

namespace RestReplicas.Replication;

/// <summary>The loop. Only the thread that runs an iteration may access its state.</summary>
public sealed partial class Node
{
    /// <summary>
    /// How long a read waits for its confirmation on a stopping node. The leader may not reach that node any more, and the client must have
    /// a response before its connection is closed.
    /// </summary>
    private static readonly TimeSpan DrainingReadLimit = TimeSpan.FromSeconds(1);

    /// <summary>EX_SOFTWARE: shows a supervisor that the process did not end normally.</summary>
    private const int ExitCode = 70;

    /// <summary>
    /// The interval of ticks, which check timeouts and send heartbeats on time. While no request waits, the next tick comes only when the
    /// replica needs one, because ticks are most of the work of an idle node.
    /// </summary>
    private readonly TimeSpan _tickEvery;
    private readonly PendingReads _reads;
    private readonly GroupCommit _groupCommit;
    private readonly List<TaskCompletionSource> _drainWaiters = [];
    private Replica? _replica;
    private ReplicaView? _lastView;
    private PendingWrites? _writes;
    private ClockReading _now = NodeClock.Now;
    private TimeSpan _tickAt;
    private TimeSpan _proposeAt = TimeSpan.MaxValue;
    private Position _applied;
    private StateDigest _digest;
    private string? _lastError;
    private bool _draining;
    private bool _leadershipChanged;

    private ReplicaView View => _replica?.View ?? _lastView!;

    private bool Proposes => !_draining && View is { Serving: true, HoldsWrites: false };

    /// <summary>The time at which queued writes are proposed. Null if nothing is queued, or nothing can be proposed now.</summary>
    private TimeSpan? ProposesAt
    {
        get
        {
            if (_writes!.QueuedCount == 0 || !Proposes)
            {
                return null;
            }

            return _writes.HasLeaderAckWrites ? TimeSpan.Zero : _groupCommit.DueAt(_writes.QueuedCount);
        }
    }

    /// <summary>Completes all waiting requests, and closes the store.</summary>
    private void Shutdown()
    {
        _draining = true;
        StopReplica("the node is stopping");
        _inbox.Close();
        _writeInbox.Close();
        _reads.Close();
        _inbox.Take().ForEach(message => message());
        QueueArrived();
        Publish();
        _writes!.CompleteAll(View);
        _reads.Expire(TimeSpan.MaxValue);
        _reads.Notify();
        CompleteAdministration();
        _drainWaiters.ForEach(completed => completed.TrySetResult());
        CloseStore();
    }

    private void RunIteration()
    {
        var messages = _inbox.Take();
        _now = Now;
        messages.ForEach(message => message());
        QueueArrived();
        RestartWhenDue();
        ApplyLineage();
        var isTick = _now.Clock >= _tickAt;
        if (isTick)
        {
            Step(new Tick(_now.Clock - _tickAt));
        }

        Propose();
        RequestReadIndex();
        _writes!.CompleteReady(View);
        if (View.OutOfSpace)
        {
            _writes.GiveUpProposed();
        }

        _reads.Applied(_applied.Index);
        if (isTick)
        {
            _writes.Expire(View, _now.Clock);
            _reads.Expire(_now.Clock, maxWait: _draining ? DrainingReadLimit : null);
        }

        ScheduleTick(isTick);
        ScheduleProposal();
        _tail.Trim(View.Saved);
        Publish();
        _peers.Traces.Review(View, _applied.Index);
        _writes.Notify();
        _reads.Notify();
        CompleteAdministration();
        if (_draining && _writes.IsEmpty)
        {
            _drainWaiters.ForEach(completed => completed.TrySetResult());
            _drainWaiters.Clear();
        }
    }

    /// <param name="ticked">Whether this iteration included a tick.</param>
    private void ScheduleTick(bool ticked)
    {
        var idleUntil = _replica?.QuietUntil;
        if (idleUntil > _now.Clock && _reads.IsEmpty && _writes!.IsEmpty)
        {
            // A planned tick is never postponed. The node's thread wakes for it anyway, and a follower needs ticks to measure its
            // processor.
            if (ticked || idleUntil < _tickAt)
            {
                _tickAt = idleUntil.Value;
            }
        }
        else if (ticked || (idleUntil is null && _tickAt > _now.Clock + _tickEvery))
        {
            _tickAt = _now.Clock + _tickEvery;
            if (!ticked)
            {
                // Wake the node's own thread, which would otherwise sleep for too long.
                _wake.Set();
            }
        }
    }

    /// <summary>Makes the node's own thread wake up when group commit stops waiting for more writes.</summary>
    private void ScheduleProposal()
    {
        var due = Proposes && _groupCommit.WaitsUntil(_now.Clock) is { } until ? until : TimeSpan.MaxValue;
        if (due != _proposeAt)
        {
            _proposeAt = due;
            if (due < _tickAt)
            {
                _wake.Set();
            }
        }
    }

    private void QueueArrived() => _writeInbox.Take().ForEach(_writes!.Queue);

    /// <summary>Passes an input to the replica and executes the effects.</summary>
    /// <returns>The effect that answers the input; null if there is none, or no replica.</returns>
    private Effect? Step(Input input)
    {
        if (_replica is null)
        {
            return null;
        }

        RecordPeerAddresses(input);
        Effect? answer = null;
        foreach (var effect in _replica.Step(input, Now))
        {
            if (effect is Proposed or NotProposed or TransferRefused or ConfigurationRefused or ConfigurationChanged)
            {
                answer = effect;
            }
            else
            {
                Execute(effect);
            }
        }

        return answer;
    }

    /// <summary>Proposes all queued writes together when they are due: one append, one save.</summary>
    private void Propose()
    {
        _groupCommit.Review(View.Term, _applied.Index, _writes!.QueuedCount, _now.Clock);
        if (_draining || View.Role != Role.Leader)
        {
            _writes.RefuseQueued();
        }
        else if (ProposesAt <= _now.Clock)
        {
            ProposeBatch();
        }
    }

    private void ProposeBatch()
    {
        var batch = _writes!.DequeueBatch(_options.BatchBytes, _now.Clock);
        if (batch.Count == 0)
        {
            return;
        }

        RecordTracedPositions(batch);
        var next = new Position(View.Term, View.Last.Index + 1);
        _constraints.Review(batch, next.Index, _applied.Index, _directory.Constraints);
        var namesPositions = PendingWrite.ResolveBases(batch, next);
        var proposal = new Propose([.. batch.Select(write => write.Payload)], ToAll: batch.Exists(write => write.Acks == Acks.All));
        var answer = Step(namesPositions ? proposal with { OnlyAt = next } : proposal);
        if (answer is Proposed(var first, _))
        {
            _writes.Proposed(batch, first);
            _groupCommit.Proposed(first, batch.Count, _writes.QueuedCount > 0, _now.Clock);
        }
        else
        {
            _writes.NotProposed(batch);
        }
    }

    /// <summary>Records the positions of traced writes before the replica appends the batch, because the same step also sends it.</summary>
    private void RecordTracedPositions(List<PendingWrite> batch)
    {
        for (var i = 0; i < batch.Count; i++)
        {
            if (batch[i].Trace is { } trace)
            {
                _peers.Traces.Add(trace, new Position(View.Term, View.Last.Index + 1 + i));
            }
        }
    }

    private void RequestReadIndex()
    {
        var requestId = _reads.Ask(_leadershipChanged, _now.Clock);
        _leadershipChanged = false;
        if (requestId is { } id)
        {
            if (_replica is null)
            {
                _reads.Failed(id, _now.Clock);
            }
            else
            {
                Step(new Read(id));
            }
        }
    }
}
