namespace RestReplicas.Protocol;

/// <summary>A leader's view of one follower's progress. It tracks at most <see cref="MaxOutstanding"/> messages.</summary>
internal sealed class Progress(NodeName name, long next, TimeSpan since, long digestEvery)
{
    /// <summary>The limit for messages without a reply. A healthy cluster never reaches it, because such messages time out.</summary>
    public const int MaxOutstanding = 32;

    private readonly Dictionary<long, Outstanding> _outstanding = [];
    private readonly RecentDigests _digests = new(digestEvery);

    public NodeName Name => name;

    /// <summary>The disk that sent the last reply or a vote in this term; null if there was none.</summary>
    public DiskId? Disk { get; private set; }

    /// <summary>The time when this leader first heard from that disk.</summary>
    public TimeSpan DiskSince { get; private set; }

    public NodeAddress? Address { get; private set; }

    /// <summary>Raft's matchIndex: the last index that this disk acknowledged in this term.</summary>
    public long Match { get; private set; }

    /// <summary>The time when <see cref="Match"/> reached its value.</summary>
    public TimeSpan MatchedAt { get; private set; }

    /// <summary>The time when the last batch was sent. Null if the follower has not acknowledged all of it, or has received no batch.</summary>
    public TimeSpan? CaughtUpAt { get; private set; }

    /// <summary>Entries up to here are sent without delay: a read, a client with <c>acks=all</c> or a transfer waits for them.</summary>
    public long RequiredIndex { get; set; }

    /// <summary>Raft's nextIndex: the first index of the next batch.</summary>
    public long Next { get; private set; } = next;

    /// <summary>The disk lost entries that it acknowledged in this term, so it counts for no majority (PROTOCOL.md, Damage).</summary>
    public bool LostEntries { get; private set; }

    /// <summary>A batch has no reply yet. There is at most one at a time.</summary>
    public bool BatchUnderWay { get; private set; }

    /// <summary>The last batch failed. The next one waits for the next heartbeat.</summary>
    public bool BackingOff { get; set; }

    /// <summary>The highest commit index that the follower can know from the messages sent to it.</summary>
    public long SentCommit { get; set; }

    /// <summary>The time when the newest answered message was sent.</summary>
    public ClockReading? AnsweredSentAt { get; private set; }

    /// <summary>The highest sequence number of a message that the follower has answered.</summary>
    public long AnsweredSequence { get; private set; }

    /// <summary>The time when the last reply arrived.</summary>
    public TimeSpan? AnsweredAt { get; private set; }

    /// <summary>How long the last reply to a heartbeat took. Replies to batches do not count, because they wait for the disk.</summary>
    public TimeSpan RoundTrip { get; private set; }

    /// <summary>The time of the last reply. If there was none yet, the time when this leader added the follower.</summary>
    public TimeSpan HeardAt => AnsweredAt ?? since;

    /// <summary>The follower's newest stamp, to be echoed to it.</summary>
    public Stamp? Stamp { get; private set; }

    /// <summary>The follower's wall clock, from its last reply.</summary>
    public ReportedWall? Wall { get; set; }

    /// <summary>The index of the follower's snapshot, or null. The leader keeps later entries until the follower has caught up.</summary>
    public long? SnapshotIndex { get; set; }

    /// <summary>The newest level that the follower can read, from its reply to the newest answered message.</summary>
    public int MaxLevel { get; set; } = ClusterLevel.First;

    /// <summary>How quick the follower's machine is, from the same reply; null if its release does not report it.</summary>
    public MachineReport? Machine { get; private set; }

    public bool Damaged { get; private set; }

    public bool StorageLow { get; private set; }

    /// <summary>The last applied index in its last reply.</summary>
    public long Applied { get; private set; }

    /// <summary>The digests in its last reply.</summary>
    public IReadOnlyList<StateDigest> Reported { get; private set; } = [];

    /// <summary>A digest of its state that differs from the majority's; null if none does.</summary>
    public StateDigest? DigestMismatch { get; private set; }

    public int OutstandingCount => _outstanding.Count;

    public bool CanSend => _outstanding.Count < MaxOutstanding;

    /// <summary>Whether this follower has acknowledged more of the log than <paramref name="other"/>, or the same index earlier.</summary>
    public bool IsAheadOf(Progress other) => Match > other.Match || (Match == other.Match && MatchedAt < other.MatchedAt);

    /// <summary>Records a sent message.</summary>
    /// <param name="through">The last index that the batch may contain; 0 for a heartbeat.</param>
    public void Sent(long sequence, ClockReading now, long through)
    {
        var sent = new Outstanding(now, through, Disk);
        _outstanding.Add(sequence, sent);
        BatchUnderWay |= sent.Batch;
    }

    /// <summary>Records that a message got no reply. False if the message was not sent in this term.</summary>
    public bool Failed(long sequence)
    {
        if (!_outstanding.Remove(sequence, out var sent))
        {
            return false;
        }

        if (sent.Batch)
        {
            BatchUnderWay = false;
            BackingOff = true;
        }

        return true;
    }

    /// <summary>Handles a reply in the leader's term, whether or not the logs match. False if the message is from another term.</summary>
    public bool HandleResponse(long sequence, AppendResponse response, LogTerms log, ClockReading now)
    {
        if (!_outstanding.Remove(sequence, out var sent))
        {
            return false;
        }

        if (sent.Batch)
        {
            BatchUnderWay = false;
        }
        else
        {
            RoundTrip = now.Clock - sent.At.Clock;
        }

        if (Disk != response.Header.Disk)
        {
            ReplaceDisk(response.Header.Disk, now.Clock, log);
        }

        AnsweredSequence = Math.Max(AnsweredSequence, sequence);
        AnsweredAt = now.Clock;
        if (AnsweredSentAt is not { } newest || newest.Clock <= sent.At.Clock)
        {
            (AnsweredSentAt, MaxLevel, Machine) = (sent.At, response.Header.MaxLevel, response.Header.Machine);
        }

        if (Stamp?.Nonce != response.Stamp.Nonce)
        {
            // The node has restarted. Forget the old process's digests: it may have read the state wrongly, and the new one may read it correctly.
            _digests.Clear();
        }

        if (Stamp is not { } stamp || stamp.Nonce != response.Stamp.Nonce || stamp.At.Clock < response.Stamp.At.Clock)
        {
            Stamp = response.Stamp;
        }

        Wall = new(response.Wall, now.Clock, RoundTrip: now.Clock - sent.At.Clock);
        Address = response.Address;
        RecordState(response.State);
        if (response.Matched)
        {
            Ensure.That(response.Acknowledged.Index <= log.LastIndex, "a follower acknowledges only what its leader has");
            if (response.Acknowledged.Index > Match)
            {
                (Match, MatchedAt) = (response.Acknowledged.Index, now.Clock);
            }

            if (sent.Batch)
            {
                Next = Match + 1;
                CaughtUpAt = Match >= sent.Through ? sent.At.Clock : null;
            }
        }
        else if (sent.Batch)
        {
            Next = Math.Max(Match, log.LastAtOrBelow(response.Acknowledged).Index) + 1;
        }
        else if (sent.Disk == Disk)
        {
            // The previous position of a heartbeat is one that this disk acknowledged in this term, so the disk has lost entries since.
            LostEntries = true;
            Match = 0;
            Next = log.LastAtOrBelow(response.Acknowledged).Index + 1;
        }

        // Skip what the follower has applied: it is committed, so both logs contain it. After a snapshot, only the applied index shows where to
        // continue. Send at least the last entry, even if the follower has it, because only its acknowledgement counts.
        Next = Math.Max(Next, Math.Min(Applied, Math.Max(log.Base, log.LastIndex - 1)) + 1);
        return true;
    }

    /// <summary>Records which disk the node has now. Acknowledgements of an earlier disk do not count for it.</summary>
    public void SetDisk(DiskId disk, TimeSpan since)
    {
        (Disk, DiskSince) = (disk, since);
        Match = 0;
        LostEntries = false;
        AnsweredSentAt = null;
        AnsweredSequence = 0;
        SentCommit = 0;
        RecordState(StateReport.Nothing);
        _digests.Clear();
    }

    /// <summary>The digest of its state at an index; null if unknown or the state is damaged.</summary>
    public Digest? DigestAt(long index) => Damaged ? null : _digests.At(index);

    /// <summary>Updates <see cref="DigestMismatch"/>.</summary>
    /// <param name="majority">The digest that a majority of the voters has at that index.</param>
    public void Compare(long index, Digest majority)
    {
        if (DigestAt(index) is { } digest && digest.Version == majority.Version)
        {
            DigestMismatch = digest == majority ? null : new(index, digest);
        }
    }

    private void RecordState(StateReport report)
    {
        (Applied, Damaged, StorageLow) = (report.Applied, report.Damaged, report.Low);
        Reported = (report.Mark, report.Latest) switch
        {
            ({ } mark, { } latest) when mark != latest => [mark, latest],
            (_, { } latest) => [latest],
            _ => [],
        };
        DigestMismatch = Damaged ? null : DigestMismatch;
        foreach (var digest in Reported)
        {
            _digests.Add(digest);
        }
    }

    /// <summary>
    /// Starts again with another disk. At least the last entry is sent to it, even if nothing new is written, because the reply shows the leader
    /// where the logs differ.
    /// </summary>
    public void ReplaceDisk(DiskId disk, TimeSpan since, LogTerms log)
    {
        SetDisk(disk, since);
        Next = Math.Min(Next, log.LastIndex);
    }

    private readonly record struct Outstanding(ClockReading At, long Through, DiskId? Disk)
    {
        public bool Batch => Through > 0;
    }
}
