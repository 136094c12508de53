namespace RestReplicas.Protocol;

/// <summary>
/// Linearizable reads that wait for their index, in rounds. A read never joins a round that has started. It starts the next one, and
/// waits only while <see cref="ReplicaOptions.ReadRounds"/> are in progress.
/// </summary>
internal sealed class ReadRounds(LocalState local)
{
    private readonly List<WaitingRead> _waiting = [];

    /// <summary>The rounds in progress, oldest first.</summary>
    private readonly List<Round> _rounds = [];

    /// <summary>Whether a read waits, and there is room for its round.</summary>
    public bool CanStart => _waiting.Count > 0 && _rounds.Count < local.Options.ReadRounds;

    public bool HasRound => _rounds.Count > 0;

    public void Add(WaitingRead read) => _waiting.Add(read);

    /// <summary>Starts a round with all waiting reads. Call it just before sending the round's messages.</summary>
    public void Start()
    {
        _rounds.Add(new Round(FirstSequence: local.Sequence + 1, local.Commit, [.. _waiting]));
        _waiting.Clear();
    }

    /// <summary>On a leader: confirms the rounds that began before a majority was sent messages that it has answered.</summary>
    /// <param name="answered">The highest sequence number that a majority has reached.</param>
    public void Confirm(long answered)
    {
        while (_rounds is [var oldest, ..] && oldest.FirstSequence <= answered)
        {
            End(oldest, oldest.Commit);
        }
    }

    /// <summary>On a follower: ends the round whose request has this sequence number, if there is one.</summary>
    /// <param name="index">Null if the request has failed.</param>
    public void EndRequest(long sequence, long? index)
    {
        if (_rounds.Find(round => round.FirstSequence == sequence) is { } asked)
        {
            End(asked, index);
        }
    }

    public void FailAll()
    {
        while (_rounds is [var oldest, ..])
        {
            End(oldest, index: null);
        }

        _waiting.ForEach(read => Complete(read, index: null));
        _waiting.Clear();
    }

    /// <param name="index">Null if the read has failed.</param>
    public void Complete(WaitingRead read, long? index) => local.Emit(
        read.Remote ? new Reply(read.Id, new ReadIndexResponse(local.Header, local.Now.Wall, index))
        : index is { } confirmed ? new ReadConfirmed(read.Id, confirmed)
        : new ReadFailed(read.Id));

    private void End(Round round, long? index)
    {
        _rounds.Remove(round);
        round.Reads.ForEach(read => Complete(read, index));
    }

    /// <param name="FirstSequence">The sequence number of the first message that was sent after the reads had arrived.</param>
    /// <param name="Commit">The commit index when the round began. On a leader, it is the reads' index.</param>
    private sealed record Round(long FirstSequence, long Commit, List<WaitingRead> Reads);
}

/// <param name="Id">The id of a local read, or the correlation number of a follower's request.</param>
/// <param name="Remote">Whether it is a follower's request.</param>
internal readonly record struct WaitingRead(long Id, bool Remote);
