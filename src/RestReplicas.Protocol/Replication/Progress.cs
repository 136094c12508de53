namespace RestReplicas.Protocol;

/// <summary>How a leader brings entries to a follower. The names are those of etcd's <c>tracker</c>.</summary>
internal enum ProgressState
{
    /// <summary>The follower gets the next batch as soon as its <see cref="BatchWindow"/> has room.</summary>
    Replicate,

    /// <summary>A batch failed. The next batch waits for the next round of heartbeats, or for the success of an earlier batch.</summary>
    Probe,

    /// <summary>The follower's next entry has been trimmed, so heartbeats offer it a snapshot.</summary>
    Snapshot,
}

internal enum MessageKind
{
    Batch,

    /// <summary>A heartbeat of the rounds that go to all followers.</summary>
    RegularHeartbeat,

    /// <summary>A heartbeat that confirms reads, or brings a new commit index where an empty batch cannot.</summary>
    ExtraHeartbeat,
}

/// <summary>A leader's view of one follower's progress. It tracks a window of batches, and <see cref="MaxHeartbeats"/>.</summary>
/// <param name="log">The leader's log.</param>
internal sealed class Progress(NodeName name, LogTerms log, long next, TimeSpan since, ReplicaOptions options)
{
    /// <summary>The limit for heartbeats without a reply. A healthy cluster never reaches it, because such messages time out.</summary>
    private const int MaxHeartbeats = 32;

    /// <summary>The part of <see cref="MaxHeartbeats"/> that reads cannot use up.</summary>
    private const int ReservedForRegular = 8;

    private readonly Dictionary<long, Outstanding> _outstanding = [];
    private readonly RecentDigests _digests = new(options.DigestEvery);
    private readonly BatchWindow _window = new(options);

    public NodeName Name => name;

    public ProgressState State { get => Next <= log.Base ? ProgressState.Snapshot : field; private set; }

    /// <summary>The disk that sent the last reply or a vote in this term; null if there was none.</summary>
    public DiskId? Disk { get; private set; }

    /// <summary>
    /// Equals <see cref="Disk"/>, or is null if that disk lost entries that it acknowledged in this term (PROTOCOL.md, Damage).
    /// </summary>
    public DiskId? TrustedDisk { get; private set; }

    public bool LostEntries => TrustedDisk != Disk;

    /// <summary>The time when this leader first heard from <see cref="Disk"/>.</summary>
    public TimeSpan DiskSince { get; private set; }

    public NodeAddress? Address { get; private set; }

    /// <summary>Raft's matchIndex: the last index that this disk acknowledged in this term.</summary>
    public long Match { get; private set; }

    /// <summary>The time when <see cref="Match"/> reached its value.</summary>
    public TimeSpan MatchedAt { get; private set; }

    /// <summary>A time at which the leader's log had only entries that the follower has acknowledged; null if none is known.</summary>
    public TimeSpan? LastCaughtUpTime { get; private set; }

    /// <summary>Entries up to here are sent without delay, for example because a client with <c>acks=all</c> waits.</summary>
    public long RequiredIndex { get; set; }

    /// <summary>The time when the follower gets the entries or the commit index that it lacks; null if nothing is delayed.</summary>
    public TimeSpan? DelayedUntil { get; set; }

    /// <summary>Raft's nextIndex: the first index of the next batch if none is under way, as after a failure.</summary>
    public long Next { get; private set; } = next;

    /// <summary>The first index of the next batch.</summary>
    public long NextToSend => Math.Max(Next, (_window.End ?? 0) + 1);

    /// <summary>The highest commit index that the follower can know from the messages sent to it.</summary>
    public long SentCommit { get; private set; }

    /// <summary>The number of entries that the follower could have applied when it last replied, and had not.</summary>
    public long Unapplied { get; private set; }

    /// <summary>The time when the newest answered message was sent.</summary>
    public ClockReading? AnsweredSentAt { get; private set; }

    /// <summary>The time when the newest answered regular heartbeat was sent.</summary>
    public TimeSpan AnsweredRegularAt { get; private set; } = TimeSpan.MinValue;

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

    public SnapshotProgress Snapshot { get; } = new();

    /// <summary>The last index that the follower has, or will have with its snapshot.</summary>
    public long ContinuesAfter => Math.Max(Match, Snapshot.Index ?? 0);

    /// <summary>The newest level that the follower can read, from its reply to the newest answered message.</summary>
    public int MaxLevel { get; set; } = ClusterLevel.First;

    /// <summary>
    /// How quick the follower's machine is, from its reply to the newest answered message; null if its release does not report it.
    /// </summary>
    public MachineReport? Machine { get; private set; }

    /// <summary>The load of the follower's disk.</summary>
    public IoLoad Load => Machine?.Load ?? default;

    /// <summary>The follower's report on its state and its disk, from its last reply.</summary>
    public StateReport Report { get; private set; } = StateReport.Nothing;

    /// <summary>The digests in the follower's last reply.</summary>
    public IReadOnlyList<StateDigest> ReportedDigests { get; private set; } = [];

    /// <summary>A digest of the follower's state that differs from the majority's; null if none does.</summary>
    public StateDigest? DigestMismatch { get; private set; }

    public int OutstandingCount => _outstanding.Count;

    public bool HasBatchInFlight => _window.Count > 0;

    /// <inheritdoc cref="BatchWindow.TakesEmptyBatch"/>
    public bool TakesEmptyBatch => _window.TakesEmptyBatch;

    /// <summary>Whether the follower must not get a batch now.</summary>
    public bool IsPaused => State != ProgressState.Replicate || !_window.HasRoom;

    public bool CanSend(MessageKind heartbeat)
    {
        var limit = heartbeat == MessageKind.RegularHeartbeat ? MaxHeartbeats : MaxHeartbeats - ReservedForRegular;
        return _outstanding.Count - _window.Count < limit;
    }

    /// <summary>Whether this follower has acknowledged more of the log than <paramref name="other"/>, or the same index earlier.</summary>
    public bool IsAheadOf(Progress other) => Match > other.Match || (Match == other.Match && MatchedAt < other.MatchedAt);

    /// <summary>Records a sent message.</summary>
    /// <param name="commit">The commit index that the follower can learn from the message.</param>
    public void Sent(long sequence, MessageKind kind, ClockReading now, long commit)
    {
        _outstanding.Add(sequence, new Outstanding(kind, now, log.LastIndex, commit, Disk));
        SentCommit = Math.Max(SentCommit, commit);
        if (kind == MessageKind.Batch)
        {
            _window.Add(sequence);
        }
    }

    /// <summary>Records where a batch ends, so that the next one can follow it.</summary>
    public void RecordStreamed(BatchStreamed streamed) => _window.RecordStreamed(streamed);

    /// <summary>Records that a message got no reply.</summary>
    public void Failed(long sequence)
    {
        if (_outstanding.Remove(sequence, out var sent) && sent.IsBatch)
        {
            _window.Remove(sequence, isAccepted: false);
            State = ProgressState.Probe;
        }
    }

    /// <summary>Makes the entries and the commit index that the follower lacks due.</summary>
    public void EndDelay(TimeSpan now)
    {
        RequiredIndex = log.LastIndex;
        DelayedUntil = now;
    }

    public void EndProbe() => State = ProgressState.Replicate;

    /// <summary>Handles a reply in the leader's term, whether or not the logs match. False if the message is from another term.</summary>
    public bool HandleResponse(long sequence, AppendResponse response, ClockReading now)
    {
        if (!_outstanding.Remove(sequence, out var sent))
        {
            return false;
        }

        if (sent.IsBatch)
        {
            _window.Remove(sequence, isAccepted: response.Matched);
        }
        else
        {
            RoundTrip = now.Clock - sent.At.Clock;
            Snapshot.RecordReceipt(response.Receiving, now.Clock);
        }

        if (sent.Kind == MessageKind.RegularHeartbeat && sent.At.Clock > AnsweredRegularAt)
        {
            AnsweredRegularAt = sent.At.Clock;
        }

        if (Disk != response.Header.Disk)
        {
            ReplaceDisk(response.Header.Disk, now.Clock);
        }

        AnsweredSequence = Math.Max(AnsweredSequence, sequence);
        RecordAnswer(sent, response, now);
        RecordState(response.State);
        RecordPosition(sent, response, now.Clock);
        Unapplied = Math.Max(0, Math.Min(sent.Commit, Match) - Report.Applied);
        return true;
    }

    /// <summary>Records which disk the node has now. Acknowledgements of an earlier disk do not count for it.</summary>
    public void SetDisk(DiskId disk, TimeSpan since)
    {
        Disk = disk;
        TrustedDisk = disk;
        DiskSince = since;
        Match = 0;
        LastCaughtUpTime = null;
        AnsweredSentAt = null;
        AnsweredSequence = 0;
        SentCommit = 0;
        RecordState(StateReport.Nothing);
        _digests.Clear();
    }

    /// <summary>
    /// Starts again with another disk. At least the last entry is sent to it, even if nothing new is written, because the reply shows the
    /// leader where the logs differ.
    /// </summary>
    public void ReplaceDisk(DiskId disk, TimeSpan since)
    {
        SetDisk(disk, since);
        Next = Math.Min(Next, log.LastIndex);
    }

    /// <summary>The digest of the follower's state at an index; null if unknown or the state is damaged.</summary>
    public Digest? DigestAt(long index) => Report.Damaged ? null : _digests.At(index);

    /// <summary>Updates <see cref="DigestMismatch"/>.</summary>
    /// <param name="majority">The digest that a majority of the voters has at that index.</param>
    public void Compare(long index, Digest majority)
    {
        if (DigestAt(index) is { } digest && digest.Version == majority.Version)
        {
            DigestMismatch = digest == majority ? null : new(index, digest);
        }
    }

    private void RecordAnswer(Outstanding sent, AppendResponse response, ClockReading now)
    {
        AnsweredAt = now.Clock;
        Wall = new(response.Wall, now.Clock, RoundTrip: now.Clock - sent.At.Clock);
        Address = response.Address;
        if (AnsweredSentAt is not { } newest || newest.Clock <= sent.At.Clock)
        {
            AnsweredSentAt = sent.At;
            MaxLevel = response.Header.MaxLevel;
            Machine = response.Header.Machine;
        }

        if (Stamp is not { } stamp || stamp.Nonce != response.Stamp.Nonce)
        {
            // The node has restarted. The old process may have read the state wrongly, and the new one may read it correctly.
            _digests.Clear();
            Stamp = response.Stamp;
        }
        else if (stamp.At.Clock < response.Stamp.At.Clock)
        {
            Stamp = response.Stamp;
        }
    }

    private void RecordState(StateReport report)
    {
        Report = report;
        ReportedDigests = (report.Mark, report.Latest) switch
        {
            ({ } mark, { } latest) when mark != latest => [mark, latest],
            (_, { } latest) => [latest],
            _ => [],
        };
        DigestMismatch = report.Damaged ? null : DigestMismatch;
        foreach (var digest in ReportedDigests)
        {
            _digests.Add(digest);
        }
    }

    private void RecordPosition(Outstanding sent, AppendResponse response, TimeSpan now)
    {
        if (response.Matched)
        {
            Ensure.That(response.Acknowledged.Index <= log.LastIndex, "a follower acknowledges only what its leader has");
            if (response.Acknowledged.Index > Match)
            {
                Match = response.Acknowledged.Index;
                MatchedAt = now;
                Snapshot.AdvancedAt = Report.Damaged ? Snapshot.AdvancedAt : now;
                LastCaughtUpTime = Match >= sent.LastIndex ? sent.At.Clock : LastCaughtUpTime;
            }

            if (sent.IsBatch)
            {
                Next = Match + 1;
                EndProbe();
            }
        }
        else if (sent.IsBatch)
        {
            // Never raise the next index here: a later batch of the window may get a higher hint than the first batch did.
            var shared = Math.Min(Next - 1, log.LastAtOrBelow(response.Acknowledged).Index);
            Next = Math.Max(Match, shared) + 1;
        }
        else if (sent.Disk == Disk)
        {
            // The previous position of a heartbeat is one that this disk acknowledged in this term, so the disk has lost entries since.
            TrustedDisk = null;
            Match = 0;
            LastCaughtUpTime = null;
            Next = log.LastAtOrBelow(response.Acknowledged).Index + 1;
        }

        // Skip what the follower has applied: it is committed, so both logs contain it. After a snapshot, only the applied index shows
        // where to continue. Send at least the last entry, even if the follower has it, because only its acknowledgement counts.
        Next = Math.Max(Next, Math.Min(Report.Applied, Math.Max(log.Base, log.LastIndex - 1)) + 1);
    }

    /// <param name="LastIndex">The end of the leader's log when the message was sent.</param>
    private readonly record struct Outstanding(MessageKind Kind, ClockReading At, long LastIndex, long Commit, DiskId? Disk)
    {
        public bool IsBatch => Kind == MessageKind.Batch;
    }
}
