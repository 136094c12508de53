namespace RestReplicas.Cluster.Tests.Balancing;

/// <summary>A test with its own cluster, which has the settings of <c>cluster init --balancer</c>.</summary>
public abstract class BalancedTest : ClusterTest
{
    private protected static ClusterShape Shape => new()
    {
        Settings = { ["Writes__OnFollower"] = "Forward", ["Reads__Current"] = "true", ["Reads__CatchUp"] = "00:00:01.500" },
    };

    /// <summary>Starts HAProxy and nginx, and returns their URLs.</summary>
    private protected async Task<string[]> StartBalancers(TestCluster cluster) =>
        [Own(await HaproxyProcess.Start(cluster)).Url, Own(await NginxProcess.Start(cluster)).Url];

    private protected Dictionary<ReplicaProcess, ClientPortRelay> AddRelays(TestCluster cluster) =>
        cluster.Nodes.ToDictionary(node => node, node => Own(new ClientPortRelay(node)));
}
