namespace RestReplicas.Protocol.Tests.Simulation;

/// <summary>Everything that goes wrong outside the network and the saves: processes, clocks, links, disks, Redis.</summary>
/// <param name="yieldRandom">For the runs beside which another cluster sometimes goes first, or whose clocks are all wrong; the others are as they would be without.</param>
internal sealed class Faults(SimCluster cluster, FaultMix mix, SimRandom yieldRandom)
{
    private const double Period = 0.1;

    private static readonly TimeSpan DetectionTime = TimeSpan.FromSeconds(3);

    private readonly SimRandom _random = cluster.Random;
    private readonly SimRandom _yieldRandom = yieldRandom;
    private readonly bool _yields = yieldRandom.Chance(0.1);
    private readonly bool _allClocksJump = yieldRandom.Chance(0.1);
    private readonly bool _disksFallBehind = yieldRandom.Chance(0.1);
    private readonly Dictionary<SimNode, TimeSpan> _rightSince = [];
    private TimeSpan _wipedAt = -DetectionTime;

    public void Begin() => cluster.Schedule.In(TimeSpan.FromSeconds(Period), () =>
    {
        if (!cluster.FaultsStopped)
        {
            foreach (var node in cluster.Nodes)
            {
                Inject(node);
            }

            InjectIntoRedis();
            if (_allClocksJump && _yieldRandom.Chance(Period * 0.2))
            {
                JumpTogether();
            }

            if (Happens(mix.Split))
            {
                Split();
            }

            Begin();
        }
    });

    public void InjectIntoNewLeader(SimNode node)
    {
        if (_random.Chance(mix.NewLeader))
        {
            var way = _random.Next(3);
            cluster.Schedule.In(_random.Delay(15), () =>
            {
                if (node.IsRunning && !cluster.FaultsStopped)
                {
                    Action<SimNode> inject = way switch { 0 => Crash, 1 => CutSome, _ => n => n.Freeze(_random.Delay(900)) };
                    inject(node);
                }
            });
        }
    }

    private void Inject(SimNode node)
    {
        if (node.IsRunning && Happens(mix.Crash))
        {
            Crash(node);
        }

        if (node.IsRunning && Happens(mix.Freeze))
        {
            node.Freeze(_random.Delay(900));
        }

        if (node.IsRunning && node.View.Serving && Happens(mix.Transfer))
        {
            node.WhenUnfrozen(() => node.Step(new TransferLeadership(null)));
        }

        if (node.IsRunning && node.View.Serving && Happens(mix.Members))
        {
            ChangeVoters(node);
        }

        cluster.Releases.Inject(node, Period);
        if (Happens(mix.Cut))
        {
            CutSome(node);
        }

        if (Happens(mix.Damage) && MayDamage())
        {
            cluster.Observer.Count("damages");
            node.Damage(evident: _random.Chance(0.5));
        }

        if (Happens(mix.LowDisk))
        {
            node.SetLow(true);
            // Once faults stop, Converge decides whether the disk is low.
            cluster.Schedule.In(_random.Delay(1500), () => node.SetLow(node.IsLow && cluster.FaultsStopped));
        }

        if (_yields && _yieldRandom.Chance(Period * 0.2))
        {
            node.SetYielding(true);
            cluster.Schedule.In(_yieldRandom.Delay(1500), () => node.SetYielding(false));
        }

        if (_disksFallBehind && _yieldRandom.Chance(Period * 0.2))
        {
            node.SetBehind(true);
            cluster.Schedule.In(_yieldRandom.Delay(1500), () => node.SetBehind(false));
        }

        if (Happens(mix.WallJump))
        {
            Jump(node);
        }
    }

    private void Crash(SimNode node)
    {
        node.Stop();
        if (_random.Chance(mix.Wipe * 10) && MayWipe(node))
        {
            cluster.Observer.Count("wiped disks");
            node.Wipe(replacement: cluster.Observer.IsBootstrapped && _random.Chance(0.5));
            _wipedAt = cluster.Schedule.Now;
        }

        cluster.Releases.Restart(node, _random.Delay(700));
    }

    /// <summary>
    /// A majority of every configuration that anybody goes by keeps its disks: more is not promised. And who bootstrapped alone keeps
    /// its own: its settings name nobody else, so without it, it would bootstrap another cluster, or wait for ever (PROTOCOL.md, Becoming leader).
    /// </summary>
    private bool MayWipe(SimNode node)
    {
        if (cluster.BootstrapVoters == 1 && node == cluster.Nodes[0])
        {
            return false;
        }

        var left = cluster.Nodes.Where(n => n != node).Select(n => n.Disk.Id).ToHashSet();
        return cluster.Schedule.Now - cluster.Observer.ConfiguredAt > DetectionTime
            && !cluster.Nodes.Exists(n => n.Disk.IsCorrupt)
            && cluster.Nodes.SelectMany(n => n.Configurations()).All(c => c.Voters.Count(v => left.Contains(v.Disk)) >= c.Majority);
    }

    /// <summary>
    /// Allows damage only if all other voters of every configuration are intact, so that a majority knows the right state.
    /// </summary>
    private bool MayDamage()
    {
        var disks = cluster.Nodes.Select(n => n.Disk.Id).ToHashSet();
        return cluster.BootstrapVoters >= 3
            && cluster.Nodes.TrueForAll(n => !n.Disk.IsCorrupt)
            && cluster.Schedule.Now - cluster.Observer.ConfiguredAt > DetectionTime
            && cluster.Nodes.SelectMany(n => n.Configurations()).All(c => c.Voters.Count >= 3 && c.Voters.All(v => disks.Contains(v.Disk)));
    }

    /// <summary>
    /// Not while a disk has just been lost: who takes another one out before anybody can know has no majority left. Nor
    /// while a clock is far off: what is left of three voters may be that one.
    /// </summary>
    private void ChangeVoters(SimNode leader)
    {
        if (cluster.Schedule.Now - _wipedAt < DetectionTime || cluster.Nodes.Exists(n => HasClockError(n) || n.Disk.IsCorrupt))
        {
            return;
        }

        var change = new ChangeVoters(_random.Pick(cluster.Nodes).Name, _random.Chance(0.6));
        leader.WhenUnfrozen(() => leader.Step(change));
    }

    private void CutSome(SimNode node)
    {
        var way = _random.Next(3);
        foreach (var other in cluster.Nodes.Where(n => n != node && _random.Chance(0.7)))
        {
            if (way != 0)
            {
                cluster.Network.Cut(node.Name, other.Name);
            }

            if (way != 1)
            {
                cluster.Network.Cut(other.Name, node.Name);
            }
        }

        cluster.Schedule.In(_random.Delay(1500), cluster.Network.Heal);
    }

    /// <summary>Partitions the cluster for long enough that both sides may have a leader. The old leader keeps some followers.</summary>
    private void Split()
    {
        var here = cluster.Nodes.Where(_ => _random.Chance(0.5)).ToList();
        foreach (var (one, other) in here.SelectMany(one => cluster.Nodes.Except(here).Select(other => (one, other))))
        {
            cluster.Network.Cut(one.Name, other.Name);
            cluster.Network.Cut(other.Name, one.Name);
        }

        cluster.Schedule.In(_random.Delay(3000), cluster.Network.Heal);
    }

    /// <summary>
    /// Of three clocks at most one is wrong by hours, or was so lately that a leader goes by what it told; with fewer voters there
    /// is no median to protect them.
    /// </summary>
    private void Jump(SimNode node)
    {
        if (HasClockError(node))
        {
            _rightSince[node] = cluster.Schedule.Now;
        }

        var mayBeFarOff = cluster.BootstrapVoters >= 3
            && cluster.Nodes.TrueForAll(n => (n == node || !(HasClockError(n) || HadClockError(n))) && n.Configurations().All(c => c.Voters.Count >= 2));
        node.WallError = mayBeFarOff && _random.Chance(0.7) ? (long)_random.Between(-1e8, 2e8) : (long)_random.Between(-500, 500);
    }

    /// <summary>Moves all clocks together, as if their common source were wrong for a while. Only an hour of time is lost.</summary>
    private void JumpTogether()
    {
        cluster.Observer.Count("jumps of all clocks");
        cluster.Nodes.ForEach(node => node.WallError = 3_600_000);
        cluster.Schedule.In(_yieldRandom.Delay(1500), () => cluster.Nodes.ForEach(node => node.WallError = 0));
    }

    private static bool HasClockError(SimNode node) => Math.Abs(node.WallError) >= 1000;

    private bool HadClockError(SimNode node) =>
        _rightSince.TryGetValue(node, out var since) && cluster.Schedule.Now - since < TimeSpan.FromSeconds(15);

    private void InjectIntoRedis()
    {
        if (Happens(mix.RedisForgets))
        {
            cluster.Redis.Forget();
        }

        if (Happens(mix.RedisSilent) && !cluster.Redis.Silent)
        {
            cluster.Redis.Silent = true;
            cluster.Schedule.In(_random.Delay(2500), () => cluster.Redis.Silent = false);
        }
    }

    private bool Happens(double perSecond) => _random.Chance(perSecond * Period);
}
