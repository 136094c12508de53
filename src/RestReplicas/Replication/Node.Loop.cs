using RestReplicas.Replication.Pending;
using RestReplicas.Replication.Status;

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
    private readonly List<TaskCompletionSource> _drainWaiters = [];
    private Replica? _replica;
    private ReplicaView? _lastView;
    private ClockReading _now;
    private TimeSpan _tickAt;
    private Position _applied;
    private StateDigest _digest;
    private int _storeProgress;
    private bool _draining;
    private bool _leadershipChanged;

    private ReplicaView View => _replica?.View ?? _lastView!;

    private PendingWrites Writes => _proposer.Writes;

    /// <summary>Completes all waiting requests, and closes the store.</summary>
    private void Shutdown()
    {
        _draining = true;
        StopReplica("the node is stopping");
        _inbox.Close();
        _proposer.Inbox.Close();
        _reads.Close();
        _inbox.Take().ForEach(message => message());
        _proposer.QueueArrived();
        Publish();
        Writes.CompleteAll(View);
        _reads.Expire(TimeSpan.MaxValue);
        _reads.Notify();
        CompleteAdministration();
        _drainWaiters.ForEach(completed => completed.TrySetResult());
        _ = CloseStore();
    }

    private void RunIteration()
    {
        var messages = _inbox.Take();
        _now = Now;
        messages.ForEach(message => message());
        _proposer.QueueArrived();
        ApplyLineage();
        var isTick = _now.Clock >= _tickAt;
        if (isTick)
        {
            StepTick();
            _writeGate.Open();
            _readGate.Open();
        }
        else if (_now.Clock >= _replica?.DelayedUntil)
        {
            Step(new DelayEnded());
        }

        Propose();
        RequestReadIndex();
        Writes.CompleteReady(View);
        if (View.OutOfSpace)
        {
            Writes.GiveUpProposed();
        }

        _reads.Applied(_applied.Index);
        if (isTick)
        {
            Writes.Expire(View, _now.Clock);
            _reads.Expire(_now.Clock, maxWait: _draining ? DrainingReadLimit : null);
        }

        ScheduleTick(isTick);
        ScheduleWake();
        _tail.Trim(View.Saved);
        Publish();
        _peers.Traces.Review(View, _applied.Index);
        Writes.Notify();
        _reads.Notify();
        CompleteAdministration();
        if (_draining && Writes.IsEmpty)
        {
            _drainWaiters.ForEach(completed => completed.TrySetResult());
            _drainWaiters.Clear();
        }
    }

    private void StepTick()
    {
        var progress = _store?.Connection.Progress ?? 0;
        Step(new Tick(_now.Clock - _tickAt) { HasStoreAdvanced = progress != _storeProgress, FetchProgress = _fetcher.Progress });
        _storeProgress = progress;
        Warnings.Set(Topics.Space, _store is { IsRoomForCopiesScarce: true } && !View.Low ? ViewWarnings.ScarceSpace : null);
        JoinCheckpoint(isLimited: (View.HeldWork & IoWork.ClientWrites) != IoWork.None);
    }

    /// <summary>
    /// Invites a checkpoint while another node's checkpoint slows writes. Consecutive checkpoints would slow writes three times as long.
    /// The leader learns of the slowdown from its followers, and followers learn of it from heartbeats.
    /// </summary>
    private void JoinCheckpoint(bool isLimited)
    {
        if (isLimited)
        {
            _store?.Connection.InviteCheckpoint();
        }
    }

    /// <param name="ticked">Whether this iteration included a tick.</param>
    private void ScheduleTick(bool ticked)
    {
        var idleUntil = _replica?.QuietUntil;
        if (idleUntil > _now.Clock && _reads.IsEmpty && Writes.IsEmpty)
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
        }
    }

    /// <summary>Passes an input to the replica and executes the effects.</summary>
    /// <returns>The effect that answers the input; null if there is none, or no replica.</returns>
    private Effect? Step(Input input)
    {
        if (_replica is null)
        {
            return null;
        }

        RecordPeerAddress(input);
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

    private void Propose()
    {
        if (_draining || View.Role != Role.Leader || LostFile is not null)
        {
            _proposer.RefuseQueued();
        }
        else
        {
            _proposer.ProposeQueued(View, _directory.States.Current.Constraints, _now.Clock);
        }
    }

    private void Publish()
    {
        var view = View;
        var before = _status.Latest?.View ?? view;
        if (!ReferenceEquals(_status.Latest?.View, view))
        {
            _addresses.RecordReported(view);
        }

        _leadershipChanged |= before.Role != view.Role || before.Term != view.Term || before.Leader != view.Leader
            || before.Serving != view.Serving || before.LeaderHeard != view.LeaderHeard;
        if (before.Role == Role.Leader && view.Role != Role.Leader)
        {
            _peers.CancelBatches();
        }

        if (view.LeaderHeard)
        {
            _leaderFinder.End();
        }

        var state = new LoopState(view, HasReplica: _replica is not null, _disk, _applied, _digest, _draining, _identity.ShownYieldReason)
        {
            FoundLeader = _leaderFinder.Leader,
            SeeksLeader = _leaderFinder.SeeksLeader,
        };
        _status.Publish(state, _now.Clock);
        if (before.Leader != view.Leader || !ReferenceEquals(before.Configuration, view.Configuration))
        {
            MembersChanged?.Invoke();
        }
    }

    /// <summary>
    /// Runs an iteration, which publishes the warnings. Not needed before the node has started, because its first status contains them.
    /// </summary>
    private void PublishWarnings()
    {
        if (_status.Latest is not null)
        {
            Post(() => { });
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
