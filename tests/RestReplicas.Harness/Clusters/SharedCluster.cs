namespace RestReplicas.Harness.Clusters;

/// <summary>One cluster for all tests of a class, which leave it as they found it: every node up to date, and no fault left.</summary>
public abstract class SharedCluster : IAsyncLifetime
{
    private readonly TestCluster _cluster;

    private protected SharedCluster(ClusterShape shape) => _cluster = new(shape);

    public async ValueTask InitializeAsync() => await _cluster.Start();

    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        await _cluster.End(showLogs: false);
    }

    /// <summary>For the next test, healed of what one that failed has left.</summary>
    internal async Task<TestCluster> Reset()
    {
        _cluster.Network.Heal();
        foreach (var redis in _cluster.Redis)
        {
            redis.Process.Thaw();
            if (redis.Process.Ended)
            {
                await redis.Start();
            }
        }

        foreach (var node in _cluster.Nodes)
        {
            if (node.Runs)
            {
                node.Process.Thaw();
            }
            else
            {
                node.Start();
            }
        }

        await _cluster.Leader();
        await _cluster.AllReady();
        return _cluster;
    }
}

/// <summary>For failovers by cut links. Followers wait until they have what is asked for.</summary>
public sealed class ProxiedCluster() : SharedCluster(new() { HasProxies = true, ReplacesSlowLeader = true });

/// <summary>Its links can be cut, and its leader stays. For tests that cut off only followers.</summary>
public sealed class StableLeaderProxiedCluster() : SharedCluster(new() { HasProxies = true, HasStableLeader = true });
