using static RestReplicas.Clients.Tests.LeaseContenders;

namespace RestReplicas.Clients.Tests;

/// <summary>Two instances of a program share a lease of the client for JavaScript, and fail in turn.</summary>
public sealed class JavaScriptLeaseTests : ClusterTest
{
    [Fact, Tier(Tier.Extended)]
    public async Task Writes_of_a_JavaScript_client_that_has_lost_its_lease_are_not_applied()
    {
        var cluster = await StartCluster(new() { HasDefaultTimeouts = true });
        var nodes = string.Join(',', cluster.Nodes.Select(node => node.Url));
        await using var first = JavaScript.StartOnNodeHttp("leading.mjs", "lead", nodes);
        await using var second = JavaScript.StartOnNodeHttp("leading.mjs", "lead", nodes);
        await Eventually.Holds(() => Tenure(first) + Tenure(second) > 0);
        var (holder, other) = Tenure(first) > Tenure(second) ? (first, second) : (second, first);

        await FreezeUntilReplaced(holder, other, meanwhile: () => Task.CompletedTask);
        await FreezeUntilReplaced(other, holder, meanwhile: async () => await (await cluster.Leader()).Kill());

        await holder.Kill();
        await TakesOver(other, from: holder);
        await using var restarted = JavaScript.StartOnNodeHttp("leading.mjs", "lead", nodes);
        await other.Kill();
        await TakesOver(restarted, from: other);
        await restarted.Kill();

        var tenures = await CheckTenures(nodes);
        Assert.True(tenures >= 3, $"Only {tenures} tenures have written.");
    }
}
