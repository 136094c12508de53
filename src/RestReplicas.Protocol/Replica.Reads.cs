namespace RestReplicas.Protocol;

/// <summary>
/// Linearizable reads with ReadIndex (dissertation §6.4). A majority must answer messages that were sent after the read arrived. Many
/// reads share one confirmation, but a read never joins one that has already started.
/// </summary>
public sealed partial class Replica
{
    private readonly List<PendingRead> _waitingReads = [];
    private readonly List<PendingRead> _confirmingReads = [];
    private long _confirmAfter;
    private long _confirmIndex;
    private long? _readIndexSequence;

    /// <param name="confirmed">The request itself has confirmed that this node leads.</param>
    private void OnRead(PendingRead read, bool confirmed = false)
    {
        if (Serving)
        {
            EndIdle();
            if (confirmed)
            {
                SendCommitIndex();
                CompleteRead(read, _commit);
            }
            else
            {
                _waitingReads.Add(read);
            }
        }
        else if (!read.Remote && _role == Role.Follower && HasRecentLeader && _leader is not null)
        {
            _waitingReads.Add(read);
            RequestReadIndex();
        }
        else
        {
            CompleteRead(read, index: null);
        }
    }

    /// <summary>Whether this node and the sender are a majority of the voters.</summary>
    private bool IsMajorityWith(Header other) =>
        _configurations.InForce is { Majority: 2 } && IsVoter
        && _followers.TryGetValue(other.From, out var follower) && follower.Disk == other.Disk && Counts(follower);

    /// <summary>On the leader: starts a confirmation if none is in progress. It ends when a majority has answered later messages.</summary>
    private void ConfirmReads()
    {
        if (_confirmingReads.Count == 0 && _waitingReads.Count > 0)
        {
            (_confirmAfter, _confirmIndex) = (_sequence, _commit);
            _confirmingReads.AddRange(_waitingReads);
            _waitingReads.Clear();
            HeartbeatMajority();
        }

        if (_confirmingReads.Count > 0
            && ReachedByMajority(long.MaxValue, 0L, f => f.AnsweredSequence) > _confirmAfter)
        {
            CompleteReads(_confirmingReads, _confirmIndex);
            ConfirmReads();
        }
    }

    /// <summary>
    /// Sends heartbeats to as many voters as a majority needs: those that replied most recently. If one of them is silent now, the
    /// next regular heartbeat, which goes to all followers, confirms the reads.
    /// </summary>
    private void HeartbeatMajority()
    {
        foreach (var follower in _followers.Values.Where(Counts).OrderByDescending(f => f.AnsweredSentAt?.Clock).Take(RequiredFollowers))
        {
            Heartbeat(follower);
        }
    }

    /// <summary>On a follower: requests a read index from the leader. Reads that arrive meanwhile wait for the next request.</summary>
    private void RequestReadIndex()
    {
        if (_readIndexSequence is null && _waitingReads.Count > 0 && _leader is { } leader)
        {
            _confirmingReads.AddRange(_waitingReads);
            _waitingReads.Clear();
            _readIndexSequence = SendTo(leader, new ReadIndexRequest(Header));
        }
    }

    private void OnReadIndexResponse(long sequence, long? index)
    {
        if (_readIndexSequence == sequence)
        {
            _readIndexSequence = null;
            CompleteReads(_confirmingReads, index);
            RequestReadIndex();
        }
    }

    private void FailReads()
    {
        _readIndexSequence = null;
        CompleteReads(_confirmingReads, index: null);
        CompleteReads(_waitingReads, index: null);
    }

    private void CompleteReads(List<PendingRead> reads, long? index)
    {
        foreach (var read in reads)
        {
            CompleteRead(read, index);
        }

        reads.Clear();
    }

    private void CompleteRead(PendingRead read, long? index) => Emit(
        read.Remote ? new Reply(read.Id, new ReadIndexResponse(Header, _now.Wall, index))
        : index is { } confirmed ? new ReadConfirmed(read.Id, confirmed)
        : new ReadFailed(read.Id));

    /// <param name="Id">The id of a local read, or the correlation number of a follower's request.</param>
    /// <param name="Remote">Whether it is a follower's request.</param>
    private readonly record struct PendingRead(long Id, bool Remote);
}
