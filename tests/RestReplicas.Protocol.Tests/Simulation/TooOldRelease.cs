using RestReplicas.Protocol.Tests.Simulation.Checks;

namespace RestReplicas.Protocol.Tests.Simulation;

/// <summary>
/// A cluster begins with a release that is too old, and its nodes are replaced in any order. New nodes drop the messages of old ones, and
/// a new leader raises the level by itself. Nodes crash while that entry is under way.
/// </summary>
internal sealed class TooOldRelease(SimCluster cluster, SimRandom random)
{
    public const string Raises = "levels that a new leader has raised";
    public const string Crashes = "crashes during a raise";

    private const int Served = ClusterLevel.Newest;

    /// <summary>Whether a node with this newest level drops a message.</summary>
    public static bool Drops(int maxLevel, Header message) => message.MaxLevel < maxLevel;

    public static ReplicaOptions Of(ReplicaOptions options, SimNode node) =>
        options with { MaxLevel = node.MaxLevel, MinLevel = node.MaxLevel };

    /// <summary>Invariant 13: a new node serves only at its own level.</summary>
    public static void Stepped(SimNode node)
    {
        if (node is { MaxLevel: Served, View: { Serving: true } and ({ AwaitsRaise: true } or { Level: < Served }) })
        {
            throw new ViolationException(13, $"{node} serves at level {node.View.Level}");
        }
    }

    public void Inject(SimNode node, double period)
    {
        if (node is { IsRunning: true, MaxLevel: < Served } && cluster.Observer.IsBootstrapped && random.Chance(period))
        {
            node.Stop();
            node.MaxLevel = Served;
            StartAgain(node);
        }
    }

    public void Configured(ClusterConfiguration? before, ClusterConfiguration now)
    {
        if (before is null || before.Level == now.Level)
        {
            return;
        }

        cluster.Observer.Count(Raises);
        foreach (var node in cluster.Nodes.Where(_ => random.Chance(0.4)))
        {
            cluster.Schedule.In(random.Delay(3), () => Crash(node));
        }
    }

    public void StartAgain(SimNode node) => cluster.Schedule.In(random.Delay(300), () =>
    {
        if (!node.IsRunning)
        {
            node.Start();
        }
    });

    private void Crash(SimNode node)
    {
        if (node.IsRunning && !cluster.FaultsStopped)
        {
            cluster.Observer.Count(Crashes);
            node.Stop();
            StartAgain(node);
        }
    }
}
