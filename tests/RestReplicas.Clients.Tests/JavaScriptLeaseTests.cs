namespace RestReplicas.Clients.Tests;

/// <summary>Two instances of a program share a lease of the client for JavaScript, and fail in turn.</summary>
public sealed class JavaScriptLeaseTests : ClusterTest
{
    [Fact, Trait("Speed", "Slow")]
    public async Task No_fenced_write_of_a_former_holder_is_applied()
    {
        var cluster = await StartCluster();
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

        var tenures = int.Parse(await JavaScript.InNode("leading.mjs", "check", nodes), CultureInfo.InvariantCulture);
        Assert.True(tenures >= 3, $"Only {tenures} tenures have written.");
    }

    /// <summary>Freezes an instance until the other one leads. When it runs again, its next write must be refused.</summary>
    private static async Task FreezeUntilReplaced(ChildProcess frozen, ChildProcess other, Func<Task> meanwhile)
    {
        frozen.Freeze();
        var tenure = Tenure(frozen);
        await meanwhile();
        await TakesOver(other, from: frozen);
        frozen.Thaw();
        await frozen.WaitForLine($"fenced {tenure}");
    }

    private static Task TakesOver(ChildProcess next, ChildProcess from) => Eventually.Holds(
        () => Tenure(next) > Tenure(from), () => $"the next instance leads. It printed:\n{string.Join('\n', next.Output.TakeLast(20))}");

    /// <summary>Returns the log index at which the instance last acquired a lease under which it wrote; 0 if it never did.</summary>
    private static long Tenure(ChildProcess instance)
    {
        var line = instance.Output.LastOrDefault(line => line.StartsWith("wrote ", StringComparison.Ordinal));
        return line is null ? 0 : long.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture);
    }
}
