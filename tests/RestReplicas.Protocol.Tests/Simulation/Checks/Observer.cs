namespace RestReplicas.Protocol.Tests.Simulation.Checks;

internal sealed class ViolationException(int invariant, string what)
    : Exception($"invariant {invariant} is violated: {what}");

/// <summary>
/// Sees everything that happens in a simulated cluster, and knows what no node knows: true time, all disks, all logs.
/// One check per invariant of PROTOCOL.md; each throws as soon as its invariant is violated.
/// </summary>
internal sealed class Observer(Schedule schedule)
{
    private readonly OneLeaderPerTerm _leaders = new();
    private readonly LogMatching _matching = new();
    private readonly CommittedPrefix _prefix = new();
    private readonly MonotonicState _order = new();
    private readonly RealTimeOrder _realTime = new();
    private readonly StalenessGuarantee _staleness = new();
    private readonly LastingReadiness _readiness = new();
    private readonly AtMostOnce _once = new();
    private readonly DurableQuorums _disks = new();
    private readonly SnapshotIntegrity _snapshots = new();
    private readonly MonotonicTimestamps _time = new();

    /// <summary>How often each check had something to check: a check that never runs finds nothing.</summary>
    public Dictionary<string, long> Counters { get; } = [];

    /// <summary>In <see cref="Counters"/>: leaders that handed over because of their machine.</summary>
    public const string DegradedLeaders = "handovers from degraded machines";
    public const string PipelinedBatches = "batches behind two others";

    public const string EmptyBatches = "empty batches";

    public long Handovers => Counters.GetValueOrDefault(DegradedLeaders);

    public void HardStateSaved(DiskId disk, Term oldTerm, DiskId? oldVote, HardState hard)
    {
        Count("hard states");
        MonotonicState.OnDisk(disk, oldTerm, hard);
        _disks.Voted(disk, oldTerm, oldVote, hard);
    }

    public void LogSaved(DiskId disk, Position last) => _disks.Saved(disk, last);

    /// <summary>When a configuration was last appended anywhere: messages that carry it may be under way for a while.</summary>
    public TimeSpan ConfiguredAt { get; private set; }

    public void Appended(SimNode node, Entry entry, Position previous)
    {
        _matching.Appended(entry, previous);
        _time.Appended(node, entry, previous, schedule.Now);
        if (entry.Payload.Length > node.MaxEntryBytes)
        {
            throw new ViolationException(15, $"{entry.Position} has {entry.Payload.Length} bytes, which no message can carry");
        }

        if (entry.Kind == EntryKind.Configuration)
        {
            ConfiguredAt = schedule.Now;
        }
    }

    public void Stepped(SimNode node, ReplicaView view)
    {
        _order.Stepped(node.Process, view);
        _readiness.Stepped(node, view);
        BoundedMemory.Stepped(node, view);
        _prefix.Committed(node, view, _disks);
        if (view.Role == Role.Leader && _leaders.IsNew(node.Disk.Id, view.Term))
        {
            Count("elections");
            if (node.WasOrdered)
            {
                Count("transfers");
            }

            _prefix.Elected(node, view);
            _disks.Elected(node.Disk.Id, view);
        }

        RealTimeOrder.Stepped(node, view);
    }

    public void Applied(SimNode node, Entry entry, bool? effect, SimState state)
    {
        _prefix.Applied(node, entry, state);
        _once.Applied(entry, effect, schedule.Now);
    }

    public void Installing(SimNode node, SimSnapshot snapshot, ReplicaView view, bool repairs, bool majorityAgrees)
    {
        Count(repairs ? "repairs" : "snapshots installed");
        Count(majorityAgrees ? "snapshots with a majority" : "snapshots on a leader's word");
        _snapshots.Installing(node, snapshot, view, repairs, majorityAgrees);
    }

    /// <summary>Something was committed: from now on a cluster must go on as it was configured.</summary>
    public bool IsBootstrapped => _prefix.IsBootstrapped;

    public long Invoked() => _realTime.Newest;

    public void WriteAcknowledged(Position position, long newestWhenInvoked)
    {
        Count("acknowledged writes");
        _prefix.Acknowledged(position);
        _realTime.Completed("write", position.Index, newestWhenInvoked, strictly: true);
        _staleness.Acknowledged(schedule.Now, position.Index);
    }

    public void LinearizableRead(long index, long newestWhenInvoked)
    {
        Count("linearizable reads");
        _realTime.Completed("read", index, newestWhenInvoked, strictly: false);
    }

    public void LocalRead(SimNode node, long applied, TimeSpan? staleness)
    {
        if (staleness is { } bound)
        {
            Count("bounded reads");
            _staleness.Read(node, schedule.Now, applied, bound);
        }
    }

    public void PositionRead(SimNode node, Position asked)
    {
        Count("position reads");
        _prefix.ReadAt(node, asked);
    }

    public void Count(string what) => Counters[what] = Counters.GetValueOrDefault(what) + 1;
}
