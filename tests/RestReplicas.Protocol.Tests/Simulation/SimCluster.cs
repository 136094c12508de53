using RestReplicas.Protocol.Tests.Simulation.Checks;

namespace RestReplicas.Protocol.Tests.Simulation;

/// <summary>A whole cluster, its Redis, its clients and its bad luck, in one thread, from one seed.</summary>
internal sealed class SimCluster
{
    private readonly List<NodeName> _names;
    private readonly SimClients _clients;
    private readonly Faults _faults;
    private readonly FaultMix _mix;
    private int _processes;
    private ulong _trace = 14695981039346656037;

    /// <param name="adjust">Changes the settings that the seed has drawn.</param>
    public SimCluster(ulong seed, Func<ReplicaOptions, ReplicaOptions>? adjust = null, bool beginsTooOld = false)
    {
        Random = new(seed);
        _mix = FaultMix.Draw(Random);
        Observer = new(Schedule);
        Network = new(Schedule, Random, _mix);
        Redis = new(Schedule, Random, _mix);
        int[] sizes = [1, 2, 3, 3, 3, 3, 3, 5];
        _names = [.. Enumerable.Range(1, Random.Pick(sizes)).Select(i => new NodeName($"n{i}"))];
        Timing = adjust is null ? DrawTiming() : adjust(DrawTiming());
        var learners = Enumerable.Range(1, Random.Pick([0, 0, 1, 2])).Select(i => new NodeName($"l{i}"));
        Nodes = [.. _names.Concat(learners).Select(n => new SimNode(this, n, new(new(Random.Id())), Random.Between(0.9996, 1.0004)))];
        Redis.Freed += () => Nodes.ForEach(n => n.WhenUnfrozen(() => n.Step(new LeaseFreed())));
        _clients = new(this);
        _faults = new(this, _mix, new(seed + 1_000_003));
        Releases = new(this, new(seed + 2_000_003), beginsTooOld ? new(this, new(seed + 3_000_003)) : null);
        foreach (var node in Nodes)
        {
            node.MaxLevel = Releases.Draw();
            Schedule.In(Random.Delay(200) + Releases.Arrival(node), () => node.Start());
        }
    }

    public Schedule Schedule { get; } = new();

    public SimRandom Random { get; }

    public Observer Observer { get; }

    public SimNetwork Network { get; }

    public SimRedis Redis { get; }

    public List<SimNode> Nodes { get; }

    public Releases Releases { get; }

    public ReplicaOptions Timing { get; }

    /// <summary>Every position that any client's write was given, lost ones too.</summary>
    public List<Position> Positions { get; } = [];

    public long Steps { get; private set; }

    public bool FaultsStopped { get; private set; }

    /// <summary>A hash of every step's time. Equal runs have equal traces.</summary>
    public ulong Trace => _trace;

    /// <summary>What was violated in the run of that seed; null: nothing. A bug of the simulation itself does not count.</summary>
    public static string? FindViolation(ulong seed, long steps)
    {
        try
        {
            var cluster = new SimCluster(seed);
            cluster.Run(steps);
            cluster.Converge();
            cluster.DegradeMachines();
            return null;
        }
        catch (Exception e) when (e is not NullReferenceException)
        {
            return e.Message;
        }
    }

    public void Run(long steps)
    {
        _clients.Begin();
        _faults.Begin();
        while (Steps < steps)
        {
            Schedule.RunNext();
        }
    }

    /// <summary>Called after an election. Some runs attack the new leader immediately.</summary>
    public void LeaderElected(SimNode node)
    {
        if (!FaultsStopped)
        {
            _faults.InjectIntoNewLeader(node);
        }
    }

    /// <summary>
    /// Invariant 11: when faults stop, a cluster with a majority of its disks alive has, within bounded time, one
    /// leader, equal logs, and an accepted write.
    /// </summary>
    public void Converge()
    {
        FaultsStopped = Network.FaultsStopped = Redis.FaultsStopped = true;
        Redis.Silent = Timing.Lease is { StepDownOnLoss: false } && Random.Chance(0.25);
        Network.Heal();
        Releases.End();
        var deadline = Schedule.Now + TimeSpan.FromSeconds(60);
        foreach (var node in Nodes)
        {
            node.Thaw();
            if (!node.IsRunning)
            {
                node.Start();
            }

            node.SetLow(false);
            node.SetYielding(false);
        }

        var accepted = _clients.AcceptedWrites;
        while (_clients.AcceptedWrites < accepted + 3 || !IsSettled())
        {
            if (Schedule.Now > deadline && IsUndecided())
            {
                Observer.Count("undecided damages");
                return;
            }

            if (Schedule.Now > deadline)
            {
                throw new ViolationException(11, $"no convergence: {string.Join("; ", Nodes.Select(Describe))}");
            }

            _clients.IsPaused = _clients.AcceptedWrites >= accepted + 3;
            Schedule.RunNext();
        }
    }

    /// <summary>
    /// Invariant 16: a cluster whose majority is well does not stay slow or full because of its leader; and where all machines are alike,
    /// leadership stays.
    /// </summary>
    public void DegradeMachines()
    {
        // A node judges its machine by the last two seconds. One that has just started would notice the same change sooner than others.
        var measuredUntil = Schedule.Now + TimeSpan.FromSeconds(2);
        while (Schedule.Now < measuredUntil)
        {
            Schedule.RunNext();
        }

        if (Nodes.Find(node => node.IsRunning && node.View.Role == Role.Leader) is not { } leader)
        {
            return;
        }

        var configuration = leader.View.Configuration!;
        if (!IsSettled() || Nodes.Count(node => node != leader && configuration.Names(node.Name, node.Disk.Id)) < configuration.Majority)
        {
            return; // states differ, and nobody can say who is right; or no write is committed without this leader's disk
        }

        var alike = Random.Chance(0.3);
        Action<SimNode> degrade = Random.Next(4) switch
        {
            0 => node => node.SyncDelay = TimeSpan.FromMilliseconds(alike ? 60 : 300),
            1 => node => node.TickDelay = TimeSpan.FromMilliseconds(60),
            2 => node => node.RunOutOfSpace(),
            _ => node => node.SetLow(true),
        };
        (alike ? Nodes : [leader]).ForEach(degrade);
        _clients.IsPaused = false;
        var before = Observer.Handovers;
        var deadline = Schedule.Now + TimeSpan.FromSeconds(alike ? 5 : 30);
        while (Schedule.Now < deadline && (alike || leader.View.Role == Role.Leader))
        {
            Schedule.RunNext();
        }

        if (alike ? Observer.Handovers > before : leader.View.Role == Role.Leader)
        {
            throw new ViolationException(16, $"{(alike ? "all machines are alike, but one hands over" : "the only degraded machine leads")}: {string.Join("; ", Nodes.Select(Describe))}");
        }
    }

    /// <summary>Runs the cluster and its clients until a condition holds, and returns how long that took; null after the limit.</summary>
    public TimeSpan? RunUntil(Func<bool> condition, TimeSpan limit)
    {
        _clients.IsPaused = false;
        var start = Schedule.Now;
        while (!condition())
        {
            if (Schedule.Now - start > limit)
            {
                return null;
            }

            Schedule.RunNext();
        }

        return Schedule.Now - start;
    }

    public ReplicaOptions OptionsOf(SimNode node) => Releases.Of(Timing, node) with
    {
        Name = node.Name,
        Address = new($"http://{node}", $"http://{node}:9"),
    };

    public int NextProcess() => ++_processes;

    public void CountStep()
    {
        Steps++;
        _trace = (_trace ^ (ulong)Schedule.Now.Ticks) * 1099511628211;
    }

    public int BootstrapVoters => _names.Count;

    public int MaxBatchEntries => FaultsStopped ? 64 : _mix.Batch;

    public bool HasStream() => Random.Chance(_mix.Streams);

    public bool SaveFails() => !FaultsStopped && Random.Chance(_mix.FailedSave);

    public TimeSpan SaveTime() => !FaultsStopped && Random.Chance(_mix.SlowSave) ? Random.Delay(800) : Random.Delay(1);

    public void Exchange(SimNode from, NodeName to, Request request, bool isStreamed, Action<Response?> done)
    {
        var receiver = Nodes.Find(n => n.Name == to)!;
        Network.Exchange(from, receiver, isStreamed, answer => receiver.ReceiveRequest(request, answer), done);
    }

    public long DigestEvery => Timing.DigestEvery;

    /// <summary>How much log there may be, in entries where the service counts bytes.</summary>
    public LogBounds BoundsAt(long applied) => new(
        Math.Max(0, applied - _mix.LogWindow), Math.Max(0, applied - _mix.LogLimit), Math.Max(0, applied - (4 * _mix.LogLimit)))
    {
        Away = Math.Max(0, applied - _mix.LogLimit),
    };

    public bool SnapshotFails() => !FaultsStopped && Random.Chance(_mix.FailedSnapshot);

    /// <summary>What a receiver gets of another node's snapshot, if nothing is in the way.</summary>
    public SimSnapshot? FindSnapshot(NodeName from, SimNode receiver, Guid id)
    {
        var sender = Nodes.Find(n => n.Name == from)!;
        return sender.IsRunning && !Network.IsCut(from, receiver.Name) && !Network.IsCut(receiver.Name, from)
            ? sender.SnapshotOf(id)
            : null;
    }

    /// <summary>Tells the node's peers that its connections have ended. A peer may miss the notice, as after a lost packet.</summary>
    public void EndConnections(SimNode ended)
    {
        foreach (var node in Nodes.Where(n => n != ended && !Network.IsCut(ended.Name, n.Name) && Random.Chance(0.8)))
        {
            Schedule.In(Random.Delay(5), () => node.WhenUnfrozen(() => node.Step(new ConnectionEnded(ended.Name))));
        }
    }

    public void Probe(SimNode from, NodeName peer, Action refused)
    {
        if (!Nodes.Find(n => n.Name == peer)!.IsRunning && !Network.IsCut(from.Name, peer) && !Network.IsCut(peer, from.Name))
        {
            refused();
        }
    }

    /// <summary>
    /// No safety hangs on a timeout, so half of the runs have timeouts under which elections overlap: a leader that
    /// stays long after its voters have turned to another.
    /// </summary>
    private ReplicaOptions DrawTiming()
    {
        var shortTimeouts = Random.Chance(0.5);
        var standard = new ReplicaOptions { Name = _names[0], Address = new("", ""), Voters = _names };
        return standard with
        {
            ElectionSilence = shortTimeouts ? Random.Milliseconds(250, 500) : standard.ElectionSilence,
            QuorumTimeout = shortTimeouts ? Random.Milliseconds(500, 5000) : standard.QuorumTimeout,
            ReplaceAfter = Random.Chance(0.8) ? Random.Milliseconds(500, 5000) : null,
            DigestEvery = Random.Pick([4, 16, 1024]),
            StandBack = TimeSpan.FromMilliseconds(100),
            MaxEntryBytes = 1000,
            WindowBatches = Random.Pick([2, 4, standard.WindowBatches]),
            WindowBytes = Random.Pick([200, standard.WindowBytes]),
            ReadRounds = Random.Pick([1, 2, standard.ReadRounds]),
            SnapshotPin = Random.Milliseconds(500, 20_000),
            CampaignLimit = shortTimeouts ? Random.Milliseconds(100, 1000) : standard.CampaignLimit,
            Lease = Random.Chance(0.85) ? new LeaseRules { StepDownOnLoss = Random.Chance(0.15) } : null,
        };
    }

    private bool IsSettled()
    {
        var leaders = Nodes.Where(n => n.IsRunning && n.View.Role == Role.Leader).ToList();
        return Nodes.TrueForAll(n => n.IsRunning)
            && leaders.Count == 1
            && leaders[0].View.Serving
            && Nodes.TrueForAll(n => n.View.Last == leaders[0].View.Last && n.Applied == leaders[0].View.Commit
                && n.Applied == n.View.Last.Index && n.State.Digest == leaders[0].State.Digest);
    }

    /// <summary>
    /// Damage without evidence, and no majority of the voters has one state, so nobody can say who is right: nobody does
    /// anything, and the leader says so (PROTOCOL.md, Damage).
    /// </summary>
    private bool IsUndecided() =>
        Nodes.Exists(n => n.State.IsCorrupt && !n.Disk.IsMarkedDamaged)
        && Nodes.Find(n => n.IsRunning && n.View is { Role: Role.Leader, Disputed: not null }) is { View.Configuration: { } configuration }
        && Nodes.Where(n => configuration.Find(n.Name) is not null)
            .GroupBy(n => n.State.StateDigest).All(alike => alike.Count() < configuration.Majority);

    private static string Describe(SimNode node) => node.IsRunning
        ? $"{node} {node.View.Role} term {node.View.Term} last {node.View.Last} commit {node.View.Commit} applied {node.Applied} base {node.View.Base} {(node.Disk.IsCorrupt ? "corrupt " : "")}{node.View.Damaged} digest {node.State.Digest:x}"
            + $" lease {node.View.Lease} {node.View.Refusal} {node.HandoverReason}"
        : $"{node} is down";
}
