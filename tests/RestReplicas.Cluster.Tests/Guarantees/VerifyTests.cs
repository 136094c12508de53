using RestReplicas.Cluster.Tests.Clients;

namespace RestReplicas.Cluster.Tests.Guarantees;

/// <summary>The users' checker: it believes what is right, finds what is wrong, and says what it could not see.</summary>
[Collection(OutsideClients.Name)]
public sealed partial class VerifyTests(ServedCluster served) : ClusterTest
{
    /// <summary>Acknowledged writes, in which every kind of lie shows.</summary>
    private const int Enough = 50;

    private List<string> Served => [.. served.Urls.Select(url => url.GetLeftPart(UriPartial.Authority))];

    [Fact]
    public async Task A_healthy_cluster_is_verified_and_left_as_it_was()
    {
        var (code, output) = await Verify(Served, Enough);
        Assert.True(code == 0, output);
        Assert.Contains("VERIFIED: ", output, StringComparison.Ordinal);
        var mine = Regex.Match(output, @"collection (restreplicas-verify-[\w-]+)").Groups[1].Value;
        Assert.NotEmpty(mine);
        var (leader, _) = await served.Roles();
        var collections = await leader.Http.GetStringAsync(new Uri("/v1", UriKind.Relative), Cancelled);
        Assert.DoesNotContain(mine, collections, StringComparison.Ordinal); // others' may be there: a liar also hides documents from who would remove them
    }

    [Fact]
    public async Task Acknowledged_writes_that_are_lost_are_found_by_key()
    {
        var output = await Finds(Tampering.LoseWrites, "is not among the changes");
        Assert.Matches("n1 .*document end", output);
    }

    [Fact]
    public async Task Stale_answers_are_found_by_key() => await Finds(Tampering.ServeStaleReads, "older than the position asked for", "staler than", "not current");

    [Fact]
    public async Task Writes_that_were_done_though_their_clients_were_told_the_opposite_are_found_by_key() =>
        await Finds(Tampering.DenyWrites, "certainly did not");

    [Fact]
    public async Task A_cluster_without_a_majority_is_not_verified()
    {
        var cluster = await StartCluster(new() { Replicas = 2, RedisServers = 0 });
        await (await cluster.Followers())[0].Kill();

        var (code, output) = await Verify([(await Running(cluster)).Url]);
        Assert.True(code == 1, output);
        Assert.Contains("NOT VERIFIED: ", output, StringComparison.Ordinal);
        Assert.Contains("only 0 acknowledged writes", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nobody_there_is_one_sentence()
    {
        var url = Url(Ports.Free(1)[0]);
        await Refuses([url], "Nobody listens");
    }

    [Fact]
    public async Task Another_program_there_is_one_sentence()
    {
        using var listener = new HttpListener();
        var url = Url(Ports.Free(1)[0]);
        listener.Prefixes.Add(url + "/");
        listener.Start();
        var answering = Task.Run(
            async () =>
            {
                var context = await listener.GetContextAsync();
                context.Response.Close(Encoding.UTF8.GetBytes("<html/>"), willBlock: true);
            },
            Cancelled);
        await Refuses([url], "RestReplicas");
        await answering;
    }

    [Fact]
    public async Task A_node_that_does_not_answer_is_one_sentence()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        var url = Url(((IPEndPoint)silent.LocalEndpoint).Port);
        await Refuses([url], "5 s");
    }

    [Fact]
    public async Task Nodes_of_different_clusters_and_nodes_named_twice_are_one_sentence()
    {
        var one = Served[0];
        var other = (await StartCluster(new() { Replicas = 1, RedisServers = 0 })).Nodes[0].Url;
        await Refuses([one, other], "different clusters");
        await Refuses([one, one], "same node", "n1");
    }

    private static async Task Refuses(string[] urls, params string[] facts)
    {
        var (code, output) = await Verify(urls);
        Assert.True(code == 1 && !output.Contains('\n', StringComparison.Ordinal) && output.Names([.. urls, .. facts]), output);
    }

    private async Task<string> Finds(Tampering tampering, params string[] reasons)
    {
        var proxies = Served.Zip(Ports.Free(Served.Count)).ToDictionary(p => p.First, p => Url(p.Second));
        var running = proxies.Keys.Select(node => new TamperingProxy(node, proxies, tampering)).ToList();
        var (code, output) = await Verify([.. proxies.Values], Enough);
        foreach (var proxy in running)
        {
            await proxy.DisposeAsync();
        }

        Assert.True(code == 1, output);
        Assert.Contains("VIOLATED: ", output, StringComparison.Ordinal);
        var findings = output.Split('\n').Where(l => reasons.Any(r => l.Contains(r, StringComparison.Ordinal))).ToList();
        Assert.True(findings.Count > 0, output);
        Assert.All(findings, line => Assert.Matches(@"\bk\d+-\d+\b", line)); // which document
        return output;
    }

    /// <param name="writes">It goes on until so many are acknowledged, however slow the machine is. Null: for two seconds.</param>
    private static async Task<(int Code, string Output)> Verify(IReadOnlyList<string> urls, int? writes = null)
    {
        string[] arguments = ["verify", "--nodes", string.Join(',', urls), "--seconds", writes is null ? "2" : "3600", "--seed", "7"];
        await using var local = new ChildProcess("/usr/bin/env", ["--default-signal=INT", Programs.DotNet, Programs.Local, .. arguments]);
        if (writes is not null)
        {
            await Eventually.Holds(
                () => local.Ended || local.Output.Any(line => Acknowledged().Match(line) is { Success: true } told && int.Parse(told.Groups[1].Value, CultureInfo.InvariantCulture) >= writes),
                () => $"{writes} writes are acknowledged:\n{string.Join('\n', local.Output)}");
            local.Signal(Posix.SigInt);
        }

        var code = await local.WaitForExit();
        TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', local.Output));
        return (code, string.Join('\n', local.Output));
    }

    private static async Task<ReplicaProcess> Running(TestCluster cluster) =>
        await Eventually.Gives(() => Task.FromResult(cluster.Nodes.FirstOrDefault(n => n.Runs)), () => "a node that runs");

    [GeneratedRegex("([0-9]+) writes acknowledged")]
    private static partial Regex Acknowledged();

    private static string Url(int port) => string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{port}");
}
