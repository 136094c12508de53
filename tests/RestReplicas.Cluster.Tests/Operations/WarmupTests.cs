namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>A node that has started plays a failover through, by itself and beside its work.</summary>
public sealed class WarmupTests : ClusterTest
{
    [Fact]
    public async Task A_warmup_comes_to_its_end_and_nothing_of_it_is_in_the_log()
    {
        var cluster = PrepareCluster(new() { Replicas = 1, Settings = { ["Node__Rehearse"] = "true" } });
        var node = cluster.Nodes[0];
        var stage = Path.Combine(node.Settings["Node__DataDirectory"]!, "rehearsal");
        var starting = cluster.Start();
        await Eventually.Holds(() => Directory.Exists(stage), () => "a warmup has begun");
        await Eventually.Holds(() => !Directory.Exists(stage), () => "the warmup has ended");
        await starting;
        var saying = node.Process.Output.Where(line => line.Contains("serves as leader", StringComparison.Ordinal));
        Assert.Contains("n1 serves", Assert.Single(saying), StringComparison.Ordinal);
        Assert.DoesNotContain(node.Process.Output, line => line.Contains("warmup failed", StringComparison.Ordinal)); // that the warmup failed
    }
}
