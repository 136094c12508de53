namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>A node that has started plays a failover through, by itself and beside its work.</summary>
[Tier(Tier.Full)]
public sealed class WarmupTests : ClusterTest
{
    [Fact]
    public async Task A_node_completes_its_startup_warmup_without_logging_the_leader_elections_that_the_warmup_simulates()
    {
        var cluster = PrepareCluster(new() { Replicas = 1, Settings = { ["Node__Rehearse"] = "true" } });
        var node = cluster.Nodes[0];
        var data = Directory.CreateDirectory(node.Settings["Node__DataDirectory"]!).FullName;
        var removed = new TaskCompletionSource();
        using var watcher = new FileSystemWatcher(data, "rehearsal"); // the folder may come and go between two polls
        watcher.Deleted += (_, _) => removed.TrySetResult();
        watcher.EnableRaisingEvents = true;
        await cluster.Start();
        await Eventually.Holds(() => removed.Task.IsCompleted, () => "a warmup has begun and ended");
        await Eventually.Holds(() => node.Process.Output.Any(line => line.Contains("serves as leader", StringComparison.Ordinal)));
        var saying = node.Process.Output.Where(line => line.Contains("serves as leader", StringComparison.Ordinal));
        Assert.Contains("n1 serves", Assert.Single(saying), StringComparison.Ordinal);
        Assert.DoesNotContain(node.Process.Output, line => line.Contains("warmup failed", StringComparison.Ordinal)); // that the warmup failed
    }
}
