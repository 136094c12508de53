namespace RestReplicas.Cluster.Tests.Balancing;

/// <summary>Clients that follow redirects, without a balancer, set as docs/build/retries.md says.</summary>
[MostlyWaiting]
[Tier(Tier.Full)]
public sealed class RedirectTests : ClusterTest
{
    private const int Writes = 10;
    private static readonly string[] Options = ["-L", "--retry", "9", "--retry-delay", "1", "--retry-all-errors"];
    private static readonly TimeSpan Between = TimeSpan.FromMilliseconds(100);

    /// <summary>Followers go on naming the dead leader for a moment, and then none.</summary>
    [Fact]
    public async Task Curl_with_retries_writes_through_a_follower_just_after_the_leader_is_killed()
    {
        var page = await File.ReadAllTextAsync(Path.Combine(Programs.Repository, "docs/build/retries.md"), Cancelled);
        var command = $"`curl {string.Join(' ', Options)} -H \"Idempotency-Key: $(openssl rand -hex 16)\"`";
        Assert.Contains(command, page, StringComparison.Ordinal);
        var cluster = await StartCluster(new() { HasDefaultTimeouts = true });
        var leader = await cluster.Leader();
        var followers = cluster.Nodes.Except([leader]).ToList();
        await leader.Kill();

        var results = new List<Task<string>>();
        for (var i = 0; i < Writes; i++)
        {
            results.Add(Put(followers[i % followers.Count], i));
            await Task.Delay(Between, Cancelled);
        }

        Assert.All(await Task.WhenAll(results), result => Assert.EndsWith("exit 0, status 201", result, StringComparison.Ordinal));
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_Python_program_of_the_README_reads_its_own_write_at_another_follower()
    {
        Needs.Installed("/usr/lib/python3/dist-packages/requests", "python3-requests");
        var readme = await File.ReadAllTextAsync(Path.Combine(Programs.Repository, "README.md"), Cancelled);
        var followers = await (await StartCluster()).Followers();
        var program = readme.Split("```python")[1].Split("```")[0]
            .Replace("http://127.0.0.1:8081/", $"{followers[0].Url}/", StringComparison.Ordinal)
            .Replace("http://127.0.0.1:8082/", $"{followers[1].Url}/", StringComparison.Ordinal);

        Assert.Equal("Edda", (await Cli.Output(["/usr/bin/python3", "-c", program])).Trim());
    }

    [Fact, Tier(Tier.Extended)]
    public async Task The_Python_program_passes_a_frozen_and_a_broken_node_and_follows_the_feed_through_a_failover()
    {
        Needs.Installed("/usr/lib/python3/dist-packages/requests", "python3-requests");
        var page = await File.ReadAllTextAsync(Path.Combine(Programs.Repository, "docs/build/retries.md"), Cancelled);
        var cluster = await StartCluster();
        var leader = await cluster.Leader();
        var followers = await cluster.Followers();
        await Task.WhenAll(Enumerable.Range(0, 250).Select(number => cluster.Put($"/v1/books/{number}", "{}")));
        followers[0].Process.Freeze();
        await using var torn = new WebServer(async context =>
        {
            context.Response.ContentLength64 = 100;
            await context.Response.OutputStream.WriteAsync("{"u8.ToArray());
            throw new IOException("broken off");
        });
        var nodes = new Dictionary<string, string?> { ["NODES"] = $"{followers[0].Url},{torn.Url},{leader.Url},{followers[1].Url}" };
        await using var python = new ChildProcess("/usr/bin/python3", ["-uc", page.Split("```python")[1].Split("```")[0]], nodes);

        await python.WaitForLine("251 books");
        followers[0].Process.Thaw();
        await leader.Kill();
        await cluster.Put("/v1/books/njal", "{}");
        await python.WaitForLine("252 books");
        var successor = (await cluster.Leader()).Http;
        Assert.Equal(1, (await successor.Get("/v1/books/edda")).Json.GetProperty("loans").GetInt32());
        (await successor.Ask("DELETE", "/v1/books?all=true")).Succeeded();
        await Eventually.Holds(() => python.Output[^1] == "0 books");
    }

    private static async Task<string> Put(ReplicaProcess node, int number)
    {
        string[] request = ["-sS", "-X", "PUT", "-H", $"Idempotency-Key: {Guid.NewGuid()}", "-H", "Content-Type: application/json", "-d", "{}", "-o", "/dev/null", "-w", "status %{http_code}"];
        await using var curl = new ChildProcess(
            Needs.Program("curl"), [.. Options, .. request, string.Create(CultureInfo.InvariantCulture, $"{node.Url}/v1/written/{number}")]);
        var code = await curl.WaitForExit();
        var lines = curl.Output.ToLookup(line => line.StartsWith("status ", StringComparison.Ordinal)); // errors may be read after it
        var (errors, status) = (string.Join('\n', lines[false]), string.Join('\n', lines[true]));
        return string.Create(CultureInfo.InvariantCulture, $"{errors}\nexit {code}, {status}");
    }
}
