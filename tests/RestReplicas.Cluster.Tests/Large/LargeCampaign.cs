namespace RestReplicas.Cluster.Tests.Large;

/// <summary>Takes a large cluster through the steps that copy or change most of its data, and prints what its users notice.</summary>
internal sealed class LargeCampaign(LargeCluster cluster, Orders orders)
{
    private static readonly TimeSpan WriteLimit = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WriteLimitOfFailover = TimeSpan.FromSeconds(1.5);

    private bool _isUnnoticed = true;

    private string Backup => Path.Combine(cluster.Scratch, "backup.db");

    /// <summary>Returns whether users have noticed no step. Throws if a result is wrong.</summary>
    public async Task<bool> Run()
    {
        Console.WriteLine($"{orders.Count:N0} orders with random ids. Logs: {Path.GetDirectoryName(cluster.Nodes[0].Log)}\n");
        Console.WriteLine(
            "| step | seconds | largest folder, MB | peak memory, MB | unordered elections | failed writes | p99 ms | longest ms |");
        Console.WriteLine("| --- | ---: | ---: | ---: | ---: | ---: | ---: | ---: |");
        var term = await Term();
        await WithoutUsers("loading the only voter, without limits", orders.Load);
        Assert.Equal(term, await Term());
        await WithoutUsers("two new voters, without limits", cluster.AddOtherVoters);
        await LargeCluster.WaitUntil(() => Task.FromResult(!cluster.HasSnapshot));
        await BesideUsers("a wiped voter returns, and takes over", RejoinAndLead, orderedElections: 1);
        await LargeCluster.WaitUntil(() => Task.FromResult(!cluster.HasSnapshot));
        await BesideUsers("a wiped voter returns through a change of leader", () => Rejoin(TransferDuringDownload), orderedElections: 1);
        await BesideUsers("a backup, from the leader", async () => await Tool("backup", "--from", await LeaderUrl(), "--output", Backup));
        await BesideUsers("export", Export);
        var before = cluster.LargestFolderBytes;
        await DeleteNineTenths();
        await BesideUsers("compacting", async () => await Tool("cluster", "compact", "--nodes", await LeaderUrl()), orderedElections: 1);
        var share = (double)cluster.LargestFolderBytes / before;
        await CompareDigests();
        await WithoutUsers("a restore", Restore);
        Console.WriteLine($"\nAll nodes had the same digest. Compacting left {share:P0} of the folder.");
        return _isUnnoticed;
    }

    private static async Task Tool(params string[] arguments)
    {
        await using var tool = new ChildProcess(Programs.DotNet, [Programs.Local, .. arguments]);
        Assert.True(await tool.WaitForExit(LargeCluster.StepLimit) == 0, string.Join('\n', tool.Output));
    }

    private static async Task Wipe(ReplicaProcess node)
    {
        await node.Kill();
        Directory.Delete(LargeCluster.DataOf(node), recursive: true);
    }

    private async Task<string> LeaderUrl() => (await cluster.Leader()).Url;

    private async Task<long> Term() => (await cluster.Status()).GetProperty("term").GetInt64();

    private async Task WithoutUsers(string name, Func<Task> step)
    {
        var watch = Stopwatch.StartNew();
        await step();
        Print(name, watch.Elapsed, "| | |");
    }

    private async Task BesideUsers(string name, Func<Task> step, int orderedElections = 0)
    {
        await cluster.LimitDisks();
        var users = new Users(orders);
        var term = await Term();
        var watch = Stopwatch.StartNew();
        await users.WriteBeside(Task.Run(step));
        var elections = await Term() - term - orderedElections;
        var limit = orderedElections > 0 ? WriteLimitOfFailover : WriteLimit;
        _isUnnoticed &= elections == 0 && users.Failures.IsEmpty && users.Longest <= limit;
        var latencies = $"{users.P99.TotalMilliseconds:N0} | {users.Longest.TotalMilliseconds:N0}";
        Print(name, watch.Elapsed, $"{elections} | {users.Failures.Count} | {latencies}");
        if (users.Failures.TryPeek(out var failure))
        {
            await Console.Error.WriteLineAsync(failure);
        }
    }

    private void Print(string name, TimeSpan took, string ofUsers) => Console.WriteLine(
        $"| {name} | {took.TotalSeconds:N0} | {cluster.LargestFolderBytes / 1e6:N0} | {cluster.PeakMemoryBytes / 1e6:N0} | {ofUsers} |");

    /// <summary>Nine million deletions by random ids would take hours on limited disks.</summary>
    private async Task DeleteNineTenths()
    {
        await BesideUsers("deleting a hundredth", () => orders.DeleteUntil(orders.Count / 100));
        cluster.RemoveLimits();
        await WithoutUsers("deleting the rest of nine tenths, without limits", () => orders.DeleteUntil(orders.Count - orders.Kept));
    }

    private async Task RejoinAndLead()
    {
        var node = await Rejoin(meanwhile: _ => Task.CompletedTask);
        await Transfer($"?to={node.Name}");
    }

    private async Task<ReplicaProcess> Rejoin(Func<ReplicaProcess, Task> meanwhile)
    {
        var node = await cluster.Follower();
        await Wipe(node);
        node.Start();
        await node.WaitUntilLive();
        await meanwhile(node);
        await LargeCluster.WaitUntil(async () =>
            await node.IsHealthy("/health/ready") && (await cluster.StatusOf(node)).GetProperty("voter").GetBoolean());
        return node;
    }

    /// <summary>The leader is not killed, because the two others would be no majority.</summary>
    private async Task TransferDuringDownload(ReplicaProcess receiver)
    {
        await LargeCluster.WaitUntil(async () => (await cluster.StatusOf(receiver)).TryGetProperty("copies", out _));
        await Transfer(query: "");
    }

    private async Task Transfer(string query)
    {
        (await (await cluster.Leader()).Http.Ask("POST", $"/cluster/transfer{query}")).Succeeded();
        await cluster.Leader();
    }

    private async Task Export()
    {
        var file = Path.Combine(cluster.Scratch, "orders.ndjson");
        await Tool("export", "--from", await LeaderUrl(), "--collection", "orders", "--output", file);
        Assert.Equal(orders.Count, File.ReadLines(file).Count(line => line.StartsWith("{\"id\":", StringComparison.Ordinal)));
        File.Delete(file);
    }

    private Task CompareDigests() => Eventually.Holds(async () => (await cluster.Status()).GetProperty("nodes").EnumerateArray()
        .DistinctBy(node => node.GetProperty("digest").ToString()).Count() == 1);

    private async Task Restore()
    {
        await Task.WhenAll(cluster.Nodes.Select(Wipe));
        var node = cluster.Nodes[0];
        await Tool("recover", "--from", Backup, "--data", LargeCluster.DataOf(node), "--name", node.Name, "--force");
        node.Start();
        await cluster.Leader();
        var collection = (await node.Http.Get("/v1")).Json.GetProperty("collections")[0];
        Assert.Equal(orders.Count, collection.GetProperty("count").GetInt32());
    }
}
