using Microsoft.Extensions.Hosting;

namespace RestReplicas.Tests.Harness;

public sealed class WebNodeTests
{
    [Fact]
    public async Task Killed_nodes_begin_no_graceful_stop()
    {
        await using var cluster = await WebCluster.Start(3);
        var nodes = cluster.Nodes.ToList();
        var lifetimes = nodes.ConvertAll(node => node.Services.GetRequiredService<IHostApplicationLifetime>());

        await Task.WhenAll(nodes.Select(node => cluster.Kill(node.Name)));

        Assert.All(lifetimes, lifetime => Assert.False(lifetime.ApplicationStopping.IsCancellationRequested));
    }
}
