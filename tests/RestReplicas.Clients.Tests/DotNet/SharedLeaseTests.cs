namespace RestReplicas.Clients.Tests.DotNet;

/// <summary>
/// A program in C# and one in JavaScript share a lease, and fail in turn while the cluster's leaders do. The verdict comes from the order
/// of the cluster's log, so it does not depend on any time.
/// </summary>
public sealed class SharedLeaseTests : ClusterTest
{
    [Fact, Trait("Speed", "Slow")]
    public async Task Fenced_writes_of_holders_in_two_languages_never_interleave()
    {
        var cluster = await StartCluster();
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

        // The check reads the whole log: each write must have the token of the last acquisition before it.
        var tenures = int.Parse(await JavaScript.InNode("leading.mjs", "check", nodes), CultureInfo.InvariantCulture);
        TestContext.Current.TestOutputHelper?.WriteLine($"{tenures} tenures have written.");
        Assert.True(tenures >= 8, $"Only {tenures} tenures have written.");
    }

    private static async Task KillLeader(TestCluster cluster)
    {
        var leader = await cluster.Leader();
        await leader.Kill();
        await cluster.Leader(except: leader);
        leader.Start();
        await cluster.AllReady();
    }

    private static async Task FreezeLeader(TestCluster cluster)
    {
        var leader = await cluster.Leader();
        leader.Process.Freeze();
        await cluster.Leader(except: leader);
        leader.Process.Thaw();
        await cluster.AllReady();
    }

    /// <summary>Freezes an instance until the other one leads. When it runs again, its next write must be refused.</summary>
    private static async Task FreezeUntilReplaced(ChildProcess frozen, ChildProcess other, Func<Task> meanwhile)
    {
        frozen.Freeze();
        var tenure = Tenure(frozen);
        await meanwhile();
        await TakesOver(other, from: frozen);
        frozen.Thaw();
        await Eventually.Holds(() => frozen.Output.Contains($"fenced {tenure}"), () => $"{tenure} is fenced:\n{Tail(frozen)}");
    }

    private static Task TakesOver(ChildProcess next, ChildProcess from) =>
        Eventually.Holds(() => Tenure(next) > Tenure(from), () => $"the next instance leads. It printed:\n{Tail(next)}");

    private static string Tail(ChildProcess instance) => string.Join('\n', instance.Output.TakeLast(20));

    /// <summary>Returns the log index at which the instance last acquired a lease under which it wrote; 0 if it never did.</summary>
    private static long Tenure(ChildProcess instance)
    {
        var line = instance.Output.LastOrDefault(line => line.StartsWith("wrote ", StringComparison.Ordinal));
        return line is null ? 0 : long.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture);
    }
}
