using RestReplicas.Protocol.Tests.Simulation.Checks;

namespace RestReplicas.Protocol.Tests.Simulation;

/// <summary>
/// Nodes of two releases, in some runs: with each restart a node may be upgraded, or rolled back while its disk has nothing of the new
/// level. Sooner or later an operator raises the level.
/// </summary>
/// <param name="random">Its own, so that the other runs are as they would be without.</param>
/// <param name="tooOld">Replaces all that, if the cluster begins with a release that is too old; otherwise null.</param>
internal sealed class Releases(SimCluster cluster, SimRandom random, TooOldRelease? tooOld)
{
    private static readonly TimeSpan QuorumTimeout = TimeSpan.FromMilliseconds(600);

    private readonly bool _areMixed = tooOld is null && random.Chance(0.3);
    private (TimeSpan At, ClusterConfiguration Configuration)? _levelRaise;

    /// <summary>
    /// The delay and the burst above which leaders save messages: as in production, with a rate that the simulated clients cross often,
    /// or always.
    /// </summary>
    private readonly (int Delay, int Burst) _saving = random.Pick([(4, 100), (20, 2), (25, 0)]);

    /// <summary>A run is short, so all that levels wait for is, too.</summary>
    public ReplicaOptions Of(ReplicaOptions options, SimNode node)
    {
        var (delay, burst) = IsEarlier(node) ? (25, 0) : _saving;
        options = options with { MaxLevel = node.MaxLevel, MessageDelay = TimeSpan.FromMilliseconds(delay), WriteBurst = burst };
        options = tooOld is null ? options : TooOldRelease.Of(options, node);
        return _areMixed ? options with { QuorumTimeout = QuorumTimeout, LearnerTimeout = QuorumTimeout * 2.5 } : options;
    }

    /// <summary>Whether the node has the earlier release. It always saves messages.</summary>
    public bool IsEarlier(SimNode node) => (_areMixed || tooOld is not null) && node.MaxLevel < ClusterLevel.Newest;

    public int Draw() => _areMixed && random.Chance(0.85) ? ClusterLevel.Newest : ClusterLevel.First;

    /// <summary>Whether the node's host drops a message, because the sender's release is too old.</summary>
    public bool Drops(SimNode node, Header message) => tooOld is not null && TooOldRelease.Drops(node.MaxLevel, message);

    /// <summary>Learners may come when the level has risen, with either release.</summary>
    public TimeSpan Arrival(SimNode node)
    {
        if (!_areMixed || cluster.Timing.Voters.Contains(node.Name))
        {
            return TimeSpan.Zero;
        }

        node.MaxLevel = random.Pick([ClusterLevel.First, ClusterLevel.Newest]);
        return random.Milliseconds(0, 8000);
    }

    /// <summary>Starts a node again. To install an older release takes longer than a leader relies on what it heard.</summary>
    public void Restart(SimNode node, TimeSpan wait)
    {
        if (tooOld is not null)
        {
            tooOld.StartAgain(node);
            return;
        }

        var reads = Draw();
        cluster.Schedule.In(reads < node.MaxLevel ? wait + (QuorumTimeout * 1.1) : wait, () =>
        {
            if (!node.IsRunning)
            {
                node.MaxLevel = node.Disk.Log.Configurations.Exists(c => c.Configuration.Level > reads) ? ClusterLevel.Newest : reads;
                node.Start();
            }
        });
    }

    public void Inject(SimNode node, double period)
    {
        tooOld?.Inject(node, period);
        if (!_areMixed || !node.IsRunning)
        {
            return;
        }

        if (node.View.Serving && random.Chance(period * 0.7))
        {
            node.WhenUnfrozen(() => node.Step(new RaiseLevel()));
        }
        else if (node.View.Serving && random.Chance(period))
        {
            node.WhenUnfrozen(() => node.Step(new ChangeVoters(random.Pick(cluster.Nodes).Name, Votes: true)));
        }
        else if (random.Chance(period * 0.3))
        {
            node.Stop();
            Restart(node, random.Delay(300));
        }
    }

    /// <summary>All get the new release, as operators are told to end an upgrade.</summary>
    public void End()
    {
        foreach (var node in cluster.Nodes.Where(IsEarlier))
        {
            if (node.IsRunning)
            {
                node.Stop();
            }

            node.MaxLevel = ClusterLevel.Newest;
        }
    }

    /// <summary>
    /// Whether the node may have stopped because it cannot read the log: it votes, and got an earlier release after the level's entry was
    /// appended. Its operator was told not to do that, and upgrades it again.
    /// </summary>
    public bool MayStop(SimNode node) =>
        node.MaxLevel < ClusterLevel.Newest && _levelRaise is var (at, configuration) && node.StartedAt > at && configuration.Names(node.Name, node.Disk.Id);

    /// <summary>Invariant 13: a leader gives nobody a vote who cannot read the log.</summary>
    public void Configured(ClusterConfiguration? before, ClusterConfiguration now)
    {
        if (tooOld is not null)
        {
            tooOld.Configured(before, now);
            return;
        }

        if (now.Level > ClusterLevel.First)
        {
            _levelRaise = (_levelRaise?.At ?? cluster.Schedule.Now, now);
        }

        cluster.Observer.Count(now.Level > (before?.Level ?? now.Level) ? "levels raised" : "configurations");
        foreach (var voter in now.Voters.Where(voter => before is null || before.Level < now.Level || !before.Names(voter.Name, voter.Disk)))
        {
            var node = cluster.Nodes.Find(node => node.Disk.Id == voter.Disk);
            if (node is { IsRunning: true } && node.MaxLevel < now.Level)
            {
                throw new ViolationException(13, $"{node} votes and reads levels up to {node.MaxLevel}, and the log is at {now.Level}");
            }

            if (node is { IsRunning: false } && now.Level > ClusterLevel.First
                && cluster.Schedule.Now - node.StoppedAt > QuorumTimeout * 1.1)
            {
                throw new ViolationException(13, $"{node} votes at level {now.Level}, and nobody knows what it will read when it is back");
            }
        }
    }

    public void Stepped(SimNode node)
    {
        if (tooOld is not null)
        {
            TooOldRelease.Stepped(node);
        }
    }

    /// <summary>Invariant 13: nobody gets a command that it cannot apply.</summary>
    public static void Saving(SimNode node, Entry entry)
    {
        if (entry.Kind == EntryKind.Command && SimCommand.Decode(entry.Payload.Span).Level > node.MaxLevel)
        {
            throw new ViolationException(13, $"{node} saves a command that it cannot apply");
        }
    }
}
