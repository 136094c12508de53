using static RestReplicas.Clients.Tests.LeaseContenders;

namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>
/// A program in C# and one in JavaScript share a lease, and fail in turn while the cluster's leaders do. The verdict comes from the order
/// of the cluster's log, so it does not depend on any time.
/// </summary>
public sealed class SharedLeaseTests : ClusterTest
{
    [Fact, Tier(Tier.Extended)]
    public async Task Writes_under_a_shared_lease_never_interleave_between_DotNet_and_JavaScript_clients()
    {
        var cluster = await StartCluster(new() { HasDefaultTimeouts = true });
        var nodes = string.Join(',', cluster.Nodes.Select(node => node.Url));
        var dotNet = Own(LeaseHolder.Start(nodes));
        await Eventually.Holds(() => Tenure(dotNet) > 0, () => string.Join('\n', dotNet.Output));
        var script = Own(JavaScript.StartOnNodeHttp("leading.mjs", "lead", nodes));

        foreach (var fault in (Func<TestCluster, Task>[])[_ => Task.CompletedTask, KillLeader, FreezeLeader])
        {
            await FreezeUntilReplaced(dotNet, script, () => fault(cluster));
            await FreezeUntilReplaced(script, dotNet, () => fault(cluster));
        }

        // Both run while the leaders fail, so renewals and acquisitions are in flight.
        await KillLeader(cluster);
        await FreezeLeader(cluster);

        await dotNet.Kill();
        await TakesOver(script, from: dotNet);
        var restarted = Own(LeaseHolder.Start(nodes));
        await script.Kill();
        await TakesOver(restarted, from: script);
        await restarted.Kill();

        var tenures = await CheckTenures(nodes);
        TestContext.Current.TestOutputHelper?.WriteLine($"{tenures} tenures have written.");
        Assert.True(tenures >= 8, $"Only {tenures} tenures have written.");
    }

    internal static async Task KillLeader(TestCluster cluster)
    {
        var leader = await cluster.Leader();
        await leader.Kill();
        await cluster.Leader(except: leader);
        leader.Start();
        await cluster.AllReady();
    }

    internal static async Task FreezeLeader(TestCluster cluster)
    {
        var leader = await cluster.Leader();
        leader.Process.Freeze();
        await cluster.Leader(except: leader);
        leader.Process.Thaw();
        await cluster.AllReady();
    }
}
