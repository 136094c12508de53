using RestReplicas.Protocol.Tests.Simulation.Checks;

namespace RestReplicas.Protocol.Tests.Simulation;

/// <summary>What a simulated client hears of its write. No answer at all (the process died) is the fourth.</summary>
internal enum WriteOutcome
{
    Applied,
    NotLeader,
    Lost,
}

/// <summary>A node: a process that comes and goes, a disk that stays, clocks of its own. Executes a replica's effects.</summary>
internal sealed partial class SimNode(SimCluster cluster, NodeName name, SimDisk disk, double clockRate)
{
    /// <summary>The wall clock's time when a run begins, in Unix milliseconds.</summary>
    public const long Epoch = 1_800_000_000_000;

    private SimLog _log = new();
    private readonly Dictionary<long, (Position Position, Action<WriteOutcome, Position> Done)> _writes = [];
    private readonly Dictionary<long, Action<long>> _reads = [];
    private readonly List<(long Index, Action Act)> _whenApplied = [];
    private readonly Dictionary<long, Action<Response>> _pendingRequests = [];
    private Replica? _replica;
    private BoundedWindow _window = null!; // until the start
    private SimState _state = new();
    private Action<WriteOutcome, Position>? _proposing;
    private TimeSpan _frozenUntil;
    private long _applyThrough;
    private bool _applying;
    private bool _outOfSpace;
    private IoLoad _load;
    private long _numbers;
    private Term _ledTerm;

    public NodeName Name => name;

    public SimDisk Disk { get; private set; } = disk;

    /// <summary>The newest level that the node's release reads.</summary>
    public int MaxLevel { get; set; } = ClusterLevel.First;

    public bool IsRunning => _replica is not null;

    /// <summary>Changes with every start: nothing that a dead process waited for reaches the next one.</summary>
    public int Process { get; private set; }

    public int MaxEntryBytes => cluster.Timing.MaxEntryBytes;

    public int WindowBatches => cluster.Timing.WindowBatches;

    /// <summary>Why the node last handed over because of its machine; null if it never did.</summary>
    public string? HandoverReason { get; private set; }

    public long CommitSeen { get; set; }

    public long WallError { get; set; }

    /// <summary>The time that a sync takes in addition to the usual time.</summary>
    public TimeSpan SyncDelay { get; set; }

    /// <summary>How late the node's ticks run.</summary>
    public TimeSpan TickDelay { get; set; }

    public long Applied => _state.Applied;

    public SimState State => _state;

    public ReplicaView View => _replica!.View;

    public ClockReading Now => new(
        cluster.Schedule.Now * clockRate,
        Epoch + WallError + (long)cluster.Schedule.Now.TotalMilliseconds);

    public Position PositionAt(long index) => _log.PositionAt(index);

    public void Start(bool saveFailed = false)
    {
        (Process, StartedAt) = (cluster.NextProcess(), cluster.Schedule.Now);
        var boot = Disk.Boot(cluster.Random, saveFailed);
        _log = Disk.Log.Copy();
        _state = Disk.State();
        CommitSeen = 0;
        _applyThrough = Disk.Applied;
        _window = new(cluster.Timing);
        _replica = new(cluster.OptionsOf(this), boot, Now);
        Tick(Process);
        CheckRedis(silentSince: null);
        if (Disk.IsCorrupt && !Disk.IsMarkedDamaged && _evident)
        {
            NoticeDamage();
        }
    }

    public TimeSpan StartedAt { get; private set; }

    public TimeSpan StoppedAt { get; private set; }

    public void Stop()
    {
        StoppedAt = cluster.Schedule.Now;
        _replica = null;
        _frozenUntil = TimeSpan.Zero;
        _applying = false;
        _writes.Clear();
        _reads.Clear();
        _whenApplied.Clear();
        _pendingRequests.Clear();
        _snapshot = null;
        _fetched = null;
        Process = cluster.NextProcess();
        Disk.Crash(cluster.Random, cluster.Observer);
        cluster.EndConnections(this);
    }

    /// <param name="replacement">The node found its file broken, set it aside and remembers that; else it finds nothing.</param>
    public void Wipe(bool replacement) => Disk = new(new(cluster.Random.Id()), replacement);

    public void Freeze(TimeSpan time) => _frozenUntil = cluster.Schedule.Now + time;

    public void Thaw() => _frozenUntil = TimeSpan.Zero;

    /// <summary>Runs the action now, or when the frozen process resumes. A restart drops the action.</summary>
    public void WhenUnfrozen(Action act)
    {
        var process = Process;
        if (_frozenUntil > cluster.Schedule.Now)
        {
            // What piled up meanwhile is found in any order: a thawed leader may be asked before it looks at its clock.
            cluster.Schedule.In(
                _frozenUntil - cluster.Schedule.Now + cluster.Random.Milliseconds(0, 20),
                () => IfSameProcess(process, act));
        }
        else if (IsRunning)
        {
            act();
        }
    }

    /// <summary>A node that was frozen learns what is, not what was, in whatever order it finds it.</summary>
    public void SetLow(bool low)
    {
        IsLow = low;
        WhenUnfrozen(() => Step(new DiskSpace(IsLow)));
    }

    public bool IsLow { get; private set; }

    /// <summary>Whether the node says that its disk has no budget, and that it should get no entries.</summary>
    public void SetBehind(bool isBehind)
    {
        _load = isBehind ? new IoLoad(IoWork.Writes, IsBehind: true, Pace: 0) : default;
        WhenUnfrozen(() => Step(new IoMeasured(_load)));
    }

    /// <summary>From now on, nothing is applied.</summary>
    public void RunOutOfSpace()
    {
        _outOfSpace = true;
        Step(new OutOfSpace(true));
    }

    public void SetYielding(bool yields)
    {
        cluster.Observer.Count("yields");
        WhenUnfrozen(() => Step(new Yield(yields ? "another cluster goes first" : null)));
    }

    public void Write(SimCommand command, Action<WriteOutcome, Position> done)
    {
        var payload = (command with { Level = (byte)View.Level }).Encode();
        if (payload.Length > MaxEntryBytes)
        {
            cluster.Observer.Count("writes that are too large");
            done(WriteOutcome.NotLeader, default);
            return;
        }

        _proposing = done;
        Step(new Propose([payload]));
    }

    /// <summary>A linearizable read; <paramref name="done"/> gets the applied index of the state that was read, or -1.</summary>
    public void Read(Action<long> done)
    {
        _reads.Add(++_numbers, done);
        Step(new Read(_numbers));
    }

    public void Step(Input input)
    {
        if (_replica is null)
        {
            return;
        }

        cluster.CountStep();
        if (input is RequestReceived { Request: AppendRequest { Offer: { MajorityAgrees: var majorityAgrees } } })
        {
            _offerAgrees = majorityAgrees;
        }

        if (input is RequestReceived { Request: TransferRequest })
        {
            WasOrdered = true;
        }
        else if (input is RequestReceived { Request: AppendRequest })
        {
            WasOrdered = false;
        }

        try
        {
            foreach (var effect in _replica.Step(input, Now))
            {
                Execute(effect);
            }
        }
        catch (InvariantBrokenException) when (cluster.Releases.MayStop(this))
        {
            Stop();
            MaxLevel = ClusterLevel.Newest;
            StartSoon();
        }

        if (_replica is null)
        {
            return; // it ended itself, and another one starts from what it left
        }

        var led = View.Role == Role.Leader && _ledTerm < View.Term;
        cluster.Observer.Stepped(this, View);
        cluster.Releases.Stepped(this);
        if (led)
        {
            _ledTerm = View.Term;
            cluster.LeaderElected(this);
        }
    }

    /// <summary>Whether the node leads because the previous leader ordered a handover.</summary>
    public bool WasOrdered { get; private set; }

    /// <summary>Returns the configurations that this node could use: in force now, or after a conflict, or after a restart.</summary>
    public IEnumerable<ClusterConfiguration> Configurations() =>
        (IsRunning ? From(_log, View.Commit) : []).Concat(From(Disk.Log, Disk.AppliedSynced));

    private static IEnumerable<ClusterConfiguration> From(SimLog log, long committed) =>
        log.Configurations.Skip(Math.Max(0, log.Configurations.FindLastIndex(c => c.Index <= committed))).Select(c => c.Configuration);

    public override string ToString() => name.Value;

    private void Tick(int process) =>
        cluster.Schedule.In(cluster.Random.Milliseconds(10, 30) + TickDelay, () => IfSameProcess(process, () =>
        {
            Step(new Tick(TickDelay));
            Tick(process);
        }));

    private void CheckRedis(TimeSpan? silentSince) => Later(TimeSpan.FromSeconds(1), () =>
    {
        var since = cluster.Redis.Silent ? silentSince ?? Now.Clock : (TimeSpan?)null;
        CheckRedis(since);
        if (!cluster.Releases.IsEarlier(this))
        {
            Step(new RedisChecked(since));
        }
    });

    private void IfSameProcess(int process, Action act)
    {
        if (process == Process)
        {
            WhenUnfrozen(act);
        }
    }

    private void Later(TimeSpan delay, Action act)
    {
        var process = Process;
        cluster.Schedule.In(delay, () => IfSameProcess(process, act));
    }
}
