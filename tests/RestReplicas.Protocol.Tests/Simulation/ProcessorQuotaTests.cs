namespace RestReplicas.Protocol.Tests.Simulation;

/// <summary>Under a small quota of processor time, each node is slow while it leads, so after a while all of them stand back.</summary>
public sealed class ProcessorQuotaTests
{
    private const ulong Seeds = 40;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan LeadersDelay = TimeSpan.FromMilliseconds(60);

    [Fact]
    public void A_killed_leader_is_replaced_within_a_second_when_all_voters_stand_back()
    {
        var clusters = ConvergedClusters().ToList();
        Assert.True(clusters.Count >= Seeds / 2.0, $"only {clusters.Count} clusters have three voters");
        foreach (var (seed, cluster) in clusters)
        {
            Assert.True(cluster.RunUntil(() => DelayLeaderUntilAllStandBack(cluster), Limit).HasValue, $"seed {seed}: a voter never led");
            cluster.Nodes.ForEach(node => node.TickDelay = TimeSpan.Zero);
            cluster.RunUntil(() => false, TimeSpan.FromSeconds(3));

            LeaderOf(cluster)!.Stop();

            var failover = cluster.RunUntil(() => LeaderOf(cluster) is not null, Limit);
            Assert.True(failover < TimeSpan.FromSeconds(1), $"seed {seed}: the failover took {failover}");
        }
    }

    /// <summary>Returns the clusters with the default timeouts that can lose a voter, after their faults have stopped.</summary>
    private static IEnumerable<(ulong Seed, SimCluster Cluster)> ConvergedClusters()
    {
        for (var seed = 1UL; seed <= Seeds; seed++)
        {
            var cluster = new SimCluster(seed, drawn => new() { Name = drawn.Name, Address = drawn.Address, Voters = drawn.Voters });
            cluster.Run(steps: 0);
            cluster.RunUntil(() => cluster.Nodes.TrueForAll(node => node.Process > 0), Limit);
            cluster.Converge();
            cluster.Redis.Silent = false;
            if (VotersOf(cluster).Count >= 3)
            {
                yield return (seed, cluster);
            }
        }
    }

    private static bool DelayLeaderUntilAllStandBack(SimCluster cluster)
    {
        var leader = LeaderOf(cluster);
        cluster.Nodes.ForEach(node => node.TickDelay = node == leader ? LeadersDelay : TimeSpan.Zero);
        return leader is not null
            && VotersOf(cluster).TrueForAll(node => node == leader || node is { IsRunning: true, View.Machine.StandsBack: true });
    }

    private static List<SimNode> VotersOf(SimCluster cluster) =>
        cluster.Nodes.FindAll(node => LeaderOf(cluster)!.View.Configuration!.Names(node.Name, node.Disk.Id));

    private static SimNode? LeaderOf(SimCluster cluster) => cluster.Nodes.Find(node => node.IsRunning && node.View.Serving);
}
