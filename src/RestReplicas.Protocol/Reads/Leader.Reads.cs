namespace RestReplicas.Protocol;

/// <summary>Linearizable reads with ReadIndex (dissertation §6.4): a majority must answer messages sent after the read arrived.</summary>
internal sealed partial class Leader
{
    /// <param name="isConfirmed">Whether the request itself has confirmed that this node leads.</param>
    public void Read(WaitingRead read, bool isConfirmed)
    {
        EndIdle();
        if (isConfirmed)
        {
            _reads.Complete(read, _local.Commit);
        }
        else
        {
            _reads.Add(read);
        }
    }

    /// <summary>Whether this node and the sender are a majority of the voters.</summary>
    public bool IsMajorityWith(Header other) =>
        Configuration.Majority == 2
        && _local.IsVoter
        && Followers.Find(other.From) is { } follower && follower.Disk == other.Disk && Followers.Counts(follower);

    /// <summary>Ends the rounds whose later messages a majority has answered, and starts one for the reads that wait.</summary>
    private void ConfirmReads()
    {
        if (_reads.HasRound)
        {
            _reads.Confirm(Followers.ReachedByMajority(long.MaxValue, 0L, f => f.AnsweredSequence));
        }

        if (_reads.CanStart)
        {
            _reads.Start();
            SendHeartbeatsToMajority();
            ConfirmReads(); // a single voter needs no reply
        }
    }

    /// <summary>
    /// Sends heartbeats to as many voters as a majority needs: the quickest of those that answered the latest regular one. If one of them
    /// is silent now, the next regular heartbeat, which goes to all followers, confirms the reads.
    /// </summary>
    private void SendHeartbeatsToMajority()
    {
        var quickestFirst = Followers.All.Where(Followers.Counts).OrderByDescending(f => f.AnsweredRegularAt).ThenBy(f => f.RoundTrip);
        foreach (var follower in quickestFirst.Take(Followers.Required))
        {
            SendHeartbeat(follower, MessageKind.ExtraHeartbeat);
        }
    }
}
