namespace RestReplicas.Protocol;

/// <summary>
/// A node's leadership in one term: appends, replicates and commits entries (PROTOCOL.md, Staying leader and Replicating). It is created
/// when a campaign is won, and dropped when the node steps down.
/// </summary>
internal sealed partial class Leader
{
    private readonly LocalState _local;
    private readonly ReadRounds _reads;
    private readonly OwnSnapshot _snapshot;
    private readonly Lease _lease;
    private TimeSpan _lastActivity;
    private bool _announcedIdle;

    public Leader(LocalState local, Campaign campaign, ReadRounds reads, OwnSnapshot snapshot, Lease lease)
    {
        _local = local;
        _reads = reads;
        _snapshot = snapshot;
        _lease = lease;
        _writeRate = new(local.Options.MessageDelay, local.Options.WriteBurst);
        Followers = new(local);
        Clock = new(local, Followers);
        Slowness = new(local, Followers);
        Retention = new(local, Followers, snapshot);
        Since = local.Clock;
        WasOrdered = campaign.Ordered;
        HeartbeatAt = local.Clock;
        _lastActivity = local.Clock;
        foreach (var voter in campaign.Voters.Where(voter => voter != local.Name))
        {
            AddVoter(voter, campaign);
        }

        if (campaign.Configuration?.Level < Options.MinLevel)
        {
            Append(Configuration with { Level = Options.MinLevel }); // before the noop, so that no write is computed at the lower level
        }

        NoopIndex = Log.LastIndex + 1;
        AppendNoop(campaign);
        Clock.CompareClocks();
    }

    public Followers Followers { get; }

    public LeaderClock Clock { get; }

    public SlowLeaderCheck Slowness { get; }

    public LogRetention Retention { get; }

    public TimeSpan Since { get; }

    /// <summary>Whether the previous leader ordered the campaign, so that this one started without a lease.</summary>
    public bool WasOrdered { get; }

    public long NoopIndex { get; }

    /// <summary>The time when the next heartbeats are due.</summary>
    public TimeSpan HeartbeatAt { get; private set; }

    /// <summary>
    /// Whether this leader accepts writes and reads. Before its noop is applied, a leader does not know what is committed.
    /// </summary>
    public bool Serving => _local.Applied >= NoopIndex && !_local.Integrity.IsDamaged && _local.IsVoter;

    /// <summary>
    /// A new leader waits twice as long until its noop is applied, because its first messages open connections and run cold code. It takes
    /// no writes in that time.
    /// </summary>
    private TimeSpan QuorumTimeout => Options.QuorumTimeout * (_local.Applied >= NoopIndex ? 1 : 2);

    /// <summary>Whether all entries are committed, so that no deadline of a write needs ticks.</summary>
    public bool IsQuiet => _local.Commit == Log.LastIndex;

    /// <summary>Whether a disk is low, and no majority of healthy voters has enough space. Only deletes are accepted then.</summary>
    public bool IsStorageFull => Serving
        && (_local.Machine.IsStorageLow || Followers.All.Any(f => f.Report.Low && Followers.IsHealthy(f)))
        && Configuration.Voters.Count(HasSpace) < Configuration.Majority;

    private ReplicaOptions Options => _local.Options;

    private LogTerms Log => _local.Log;

    private ClusterConfiguration Configuration => _local.Configurations.InForce!;

    /// <summary>Whether heartbeats may be less frequent: there are no requests, and every follower is healthy and up to date.</summary>
    private bool IsIdle => _local.Clock - _lastActivity >= Options.ElectionSilence
        && Followers.All.All(f => f.Match == Log.LastIndex && f.Report.Applied == Log.LastIndex && !f.Report.Damaged && !f.Report.Low);

    // Step 3 of PROTOCOL.md, The life of a write: append the commands and save them. Replicate sends them.
    public Effect Propose(Propose proposal)
    {
        var isDisplaced = proposal.OnlyAt is { } required && required != new Position(_local.Term, Log.LastIndex + 1);
        if (!Serving || HoldsWrites || isDisplaced)
        {
            return new NotProposed();
        }

        EndIdle();
        _writeRate.Record(proposal.Payloads.Count, _local.Clock);
        var first = Append(EntryKind.Command, proposal.Payloads);
        if (proposal.ToAll)
        {
            foreach (var follower in Followers.All)
            {
                follower.RequiredIndex = Log.LastIndex;
            }
        }

        return new Proposed(first, proposal.Payloads.Count);
    }

    public void OnAppendResponse(ResponseReceived received, AppendResponse response)
    {
        if (Followers.Find(received.From) is { } follower && follower.HandleResponse(received.Sequence, response, _local.Now))
        {
            follower.Snapshot.IsAwaited = Followers.NeedsSnapshot(follower);
            CompareDigests(follower);
        }
    }

    /// <summary>Runs after every step: commits what a majority has saved, confirms reads, and sends what followers lack.</summary>
    public void Replicate()
    {
        // Step 6 of PROTOCOL.md, The life of a write. A leader commits only entries of its own term by counting (dissertation §3.6.2).
        var reached = Followers.ReachedByMajority(_local.Saves.SavedIndex, 0L, f => f.Match);
        if (reached > _local.Commit && Log.TermAt(reached) == _local.Term)
        {
            _local.CommitThrough(reached);
        }

        ConfirmReads();
        OrderTransfer();
        foreach (var follower in Followers.All)
        {
            SendChanges(follower);
        }
    }

    /// <summary>Does what is due. Returns the reason if this node must step down, and otherwise null.</summary>
    public string? Tick()
    {
        var heard = Followers.QuorumReading is { } reading && reading.Clock > Since ? reading.Clock : Since;
        if (_local.Clock - heard >= QuorumTimeout)
        {
            return $"no majority answered for {QuorumTimeout.TotalMilliseconds:0} ms";
        }

        if (_local.StoreHangs)
        {
            OrderCampaign();
            var limit = $"{Options.SaveLimit.TotalMilliseconds:0} ms";
            var stalled = _local.ApplyHangs ? "applying entries" : "a checkpoint";
            return _local.SaveHangs ? $"a save took more than {limit}" : $"{stalled} made no progress for {limit}";
        }

        if (_local.Clock >= Transfer?.Until)
        {
            Transfer = null;
        }
        else if (_local.Clock >= HeartbeatAt)
        {
            SendHeartbeats();
        }

        return TryLeaveUnfit();
    }

    private void AddVoter(NodeName voter, Campaign campaign)
    {
        // A voter can read the log, so it supports at least the cluster's level.
        var follower = Followers.Add(voter, next: Log.LastIndex + 1, campaign.Configuration?.Level ?? ClusterLevel.First);
        if (campaign.Granted.TryGetValue(voter, out var ballot))
        {
            follower.SetDisk(ballot.Disk, _local.Clock);
            follower.Wall = new(ballot.Wall, _local.Clock, RoundTrip: TimeSpan.Zero);
            follower.MaxLevel = ballot.MaxLevel;
        }
    }

    /// <summary>Appends the entry after which this leader serves. A new cluster's first configuration serves as the noop.</summary>
    private void AppendNoop(Campaign campaign)
    {
        if (campaign.Configuration is not null)
        {
            Append(EntryKind.Noop, [default]);
            return;
        }

        var voters = campaign.Voters.Select(voter => new Voter(voter, campaign.Granted[voter].Disk));
        Append(new ClusterConfiguration(_local.NewClusterId, [.. voters]) { Level = campaign.Granted.Values.Min(b => b.MaxLevel) });
    }

    private Position Append(ClusterConfiguration configuration) => Append(EntryKind.Configuration, [configuration.Encode()]);

    private Position Append(EntryKind kind, IReadOnlyList<ReadOnlyMemory<byte>> payloads)
    {
        var first = new Position(_local.Term, Log.LastIndex + 1);
        var timestamp = Clock.Stamp();
        var entries = new Entry[payloads.Count];
        for (var i = 0; i < entries.Length; i++)
        {
            Ensure.That(payloads[i].Length <= Options.MaxEntryBytes, "an entry fits into a message");
            entries[i] = Entry.Create(new(first.Term, first.Index + i), kind, timestamp, payloads[i]);
        }

        _local.Append(entries);
        return first;
    }

    /// <summary>Returns to the normal heartbeat interval, because a write or read has arrived.</summary>
    private void EndIdle()
    {
        _lastActivity = _local.Clock;
        _announcedIdle = false;
        if (HeartbeatAt - _local.Clock > Options.Heartbeat)
        {
            HeartbeatAt = _local.Clock + Options.Heartbeat;
        }
    }

    private bool HasSpace(Voter voter) => _local.IsSelf(voter)
        ? !_local.Machine.IsStorageLow
        : Followers.Find(voter.Name) is { Report.Low: false } follower && Followers.IsHealthy(follower);

    /// <summary>Runs the checks that go with each round of heartbeats, and sends the heartbeats.</summary>
    private void SendHeartbeats()
    {
        _announcedIdle = IsIdle;
        HeartbeatAt = _local.Clock + (_announcedIdle ? Options.QuietHeartbeat : Options.Heartbeat);
        Clock.CompareClocks();
        CheckMembers();
        VerifyOwnDigest();
        CheckSnapshots();
        Slowness.RecordPaces();
        HandOverIfSick();
        Slowness.CheckNetwork();
        foreach (var follower in Followers.All)
        {
            follower.EndProbe();
            SendHeartbeat(follower, MessageKind.RegularHeartbeat);
        }
    }
}
