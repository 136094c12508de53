namespace RestReplicas.CommandLine.Tests.Verification;

/// <summary>The users' checker: it believes what is right, finds what is wrong, and says what it could not see.</summary>
[Collection(ToolCommands.Name)]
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

    [Fact, Trait("Speed", "Slow")]
    public async Task A_cluster_without_a_majority_is_not_verified()
    {
        var cluster = await StartCluster(new() { Replicas = 2, RedisServers = 0 });
        await (await cluster.Followers())[0].Kill();

        var (code, output) = await Verify([cluster.Nodes.Single(node => node.Runs).Url]);
        Assert.True(code == 1, output);
        Assert.Contains("NOT VERIFIED: ", output, StringComparison.Ordinal);
        Assert.Contains("only 0 acknowledged writes", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nobody_there_is_one_sentence() => await Refuses([$"http://127.0.0.1:{Ports.Free()}"], "Nobody listens");

    [Fact]
    public async Task Another_program_there_is_one_sentence()
    {
        await using var other = new WebServer(context => context.Response.OutputStream.WriteAsync("<html/>"u8.ToArray()).AsTask());
        await Refuses([other.Url], "RestReplicas");
    }

    [Fact]
    public async Task A_node_that_does_not_answer_is_one_sentence()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        await Refuses([$"http://{silent.LocalEndpoint}"], "5 s");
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
        var proxies = new Dictionary<string, string>();
        Served.ForEach(node => proxies[node] = Own(new TamperingProxy(node, proxies, tampering)).Url);
        var (code, output) = await Verify([.. proxies.Values], Enough);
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
        await using var local = new ChildProcess(Programs.DotNet, [Programs.Local, .. arguments]);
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

    [GeneratedRegex("([0-9]+) writes acknowledged")]
    private static partial Regex Acknowledged();
}
