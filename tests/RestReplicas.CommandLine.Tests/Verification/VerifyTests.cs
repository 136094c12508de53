namespace RestReplicas.CommandLine.Tests.Verification;

/// <summary>The users' checker: it believes what is right, finds what is wrong, and says what it could not see.</summary>
[Collection(ToolCommands.Name)]
[Tier(Tier.Full)]
public sealed partial class VerifyTests(ServedCluster served) : ClusterTest
{
    /// <summary>Acknowledged writes, in which every kind of lie shows.</summary>
    private const int Enough = 50;

    private List<string> Served => [.. served.Urls.Select(url => url.GetLeftPart(UriPartial.Authority))];

    [Fact]
    public async Task Verify_passes_on_a_healthy_cluster_and_removes_its_test_collection()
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
    public async Task Verify_reports_lost_acknowledged_writes_with_their_document_ids()
    {
        var output = await Finds(Tampering.LoseWrites, "is not among the changes");
        Assert.Matches("n1 .*document end", output);
    }

    [Fact]
    public async Task Verify_reports_stale_reads_with_their_document_ids() =>
        await Finds(Tampering.ServeStaleReads, "older than the position asked for", "staler than", "not current");

    [Fact]
    public async Task Verify_reports_applied_writes_that_were_answered_as_not_applied() =>
        await Finds(Tampering.DenyWrites, "certainly did not");

    [Fact, Tier(Tier.Extended)]
    public async Task Verify_fails_on_a_cluster_without_a_majority()
    {
        var cluster = await StartCluster(new() { Replicas = 2, RedisServers = 0, HasDefaultTimeouts = true });
        await (await cluster.Followers())[0].Kill();

        var (code, output) = await Verify([cluster.Nodes.Single(node => node.Runs).Url]);
        Assert.True(code == 1, output);
        Assert.Contains("NOT VERIFIED: ", output, StringComparison.Ordinal);
        Assert.Contains("only 0 acknowledged writes", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Verify_prints_a_one_line_error_if_nothing_listens_at_the_URL() =>
        await Refuses([$"http://127.0.0.1:{Ports.Free()}"], "Nobody listens");

    [Fact]
    public async Task Verify_prints_a_one_line_error_if_the_URL_is_not_a_RestReplicas_node()
    {
        await using var other = new WebServer(context => context.Response.OutputStream.WriteAsync("<html/>"u8.ToArray()).AsTask());
        await Refuses([other.Url], "RestReplicas");
    }

    [Fact]
    public async Task Verify_prints_a_one_line_error_if_a_node_does_not_respond()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        await Refuses([$"http://{silent.LocalEndpoint}"], "5 s");
    }

    [Fact, Tier(Tier.Extended)]
    public async Task Verify_prints_a_one_line_error_for_duplicate_nodes_or_nodes_of_different_clusters()
    {
        var one = Served[0];
        var other = (await StartCluster(new() { Replicas = 1, RedisServers = 0 })).Nodes[0].Url;
        await Refuses([one, other], "different clusters");
        await Refuses([one, one], "same node", "n1");
    }

    private static async Task Refuses(string[] urls, params string[] facts)
    {
        var (code, output) = await Verify(urls);
        Assert.True(code == 1 && !output.Contains('\n', StringComparison.Ordinal) && output.ContainsAll([.. urls, .. facts]), output);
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
