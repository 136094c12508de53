namespace RestReplicas.CommandLine.Tests.LocalCluster;

/// <summary>The one command: what it starts, says and leaves behind.</summary>
[Tier(Tier.Full)]
public sealed class LocalTests : FolderTest
{
    private readonly int _port = Ports.FreeForLocal();

    [Fact]
    public async Task The_local_cluster_starts_three_replicas_reports_leader_changes_and_stops_on_Ctrl_C()
    {
        await using var local = Start();
        await local.WaitForLine("Ctrl-C");
        var children = ProcessTable.Descendants(local.Id);
        Assert.Equal(3, children.Count);

        using var http = new HttpClient();
        var created = await http.Put($"http://127.0.0.1:{_port + 1}/v1/books/is:edda?timeout=60000", """{"title":"Edda"}""");
        Assert.Equal(HttpStatusCode.Created, created.Status);

        var leader = Leader(local);
        Assert.Equal(0, Posix.Kill(ProcessOf(local, leader), Posix.SigKill));
        await local.WaitForLine($"{leader} was ended by signal 9; the others go on.");
        await local.WaitForLine($" start {leader} --data "); // how to start it again
        await Eventually.Holds(() => Leader(local) != leader, () => $"another leader is announced:\n{string.Join('\n', local.Output)}");
        Assert.StartsWith($"{leader} ", await StartAgain(leader, code: 0), StringComparison.Ordinal);
        Assert.Equal(0, Posix.Kill(Assert.Single(ProcessTable.Descendants(local.Id).Except(children)), Posix.SigKill));
        await Eventually.Holds(() => local.Output.Count(l => l.StartsWith($"{leader} was ended by signal 9", StringComparison.Ordinal)) == 2); // its second end, too
        var other = leader == "n3" ? "n2" : "n3";
        Assert.Equal(0, Posix.Kill(ProcessOf(local, other), Posix.SigKill));
        await local.WaitForLine($"{other} was ended by signal 9; the others need 1 more to write.");
        await StartAgain(other, code: 0);
        await StartAgain(leader, code: 0);
        Assert.Contains($"{Folder}/n4", await StartAgain("n4", code: 1), StringComparison.Ordinal);
        children = ProcessTable.Descendants(local.Id);
        Assert.Equal(3, children.Count);

        await local.Stop(Posix.SigInt);
        Assert.DoesNotContain(children, ProcessTable.Runs);
        Assert.Contains($" {Folder}: ", await StartAgain(leader, code: 1), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_local_cluster_adds_the_users_hosts_and_origins_to_those_of_this_machine()
    {
        const string Host = "host.docker.internal";
        const string Shop = "http://shop.test:3000";
        const string Foreign = "https://other.test";
        var variables = new Dictionary<string, string?> { ["Access__Hosts__0"] = Host, ["Access__Origins__0"] = Shop };
        await using var local = Start(["--replicas", "1", "--redis", "none"], variables);
        await local.WaitForLine("Ctrl-C");
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{_port}") };
        string[] origins = [Shop, "http://localhost:3000", "https://localhost:7001", "https://127.0.0.1:5173", "https://[::1]"];

        foreach (var header in origins.Select(origin => ("Origin", origin)).Concat([("Host", Host), ("Host", "localhost")]))
        {
            (await http.Ask("GET", "/v1/books", null, header)).Succeeded();
        }

        Assert.Contains("Access__Hosts__1=other.test", (await http.Ask("GET", "/v1/books", null, ("Host", "other.test:80"))).Text);
        var preflight = await http.Ask("OPTIONS", "/v1/books/a", null, ("Origin", Foreign), ("Access-Control-Request-Method", "PUT"));
        Assert.Contains($"Access__Origins__1={Foreign}", preflight.Text);
        await local.Stop();
        Assert.Single(File.ReadLines(Path.Combine(Folder, "n1.log")), line => line.ContainsAll(Foreign, "Access__Origins__1"));
    }

    [Fact, Tier(Tier.Extended)]
    public async Task Killing_the_local_cluster_ends_all_replicas_and_keeps_the_data_unless_it_is_restarted_with_the_fresh_option()
    {
        var mine = Directory.CreateDirectory(Path.Combine(Folder, "n9")).FullName; // named like a replica's, but not one
        await using (var first = Start())
        {
            Assert.Equal(HttpStatusCode.NotFound, await ReadAndWrite(first));
            var replicas = ProcessTable.Descendants(first.Id);
            Assert.Equal(3, replicas.Count);
            await first.Kill();
            await Eventually.Holds(() => !replicas.Any(ProcessTable.Runs), () => "all replicas are gone");
        }

        await using (var second = Start())
        {
            Assert.Equal(HttpStatusCode.OK, await ReadAndWrite(second));
            await second.Stop(Posix.SigTerm);
        }

        await using var third = Start(["--fresh"]);
        Assert.Equal(HttpStatusCode.NotFound, await ReadAndWrite(third));
        Assert.True(Directory.Exists(mine));

        async Task<HttpStatusCode> ReadAndWrite(ChildProcess local)
        {
            await local.WaitForLine("Ctrl-C");
            using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{_port}") };
            using var read = await http.GetAsync("/v1/books/edda?consistency=linearizable&timeout=60000", Cancelled);
            (await http.Put("/v1/books/edda?timeout=60000", """{"title":"Edda"}""")).Succeeded();
            return read.StatusCode;
        }
    }

    [Fact, Tier(Tier.Extended)]
    public async Task The_bundled_Redis_compatible_server_grants_the_leader_lease_to_one_node_at_a_time_across_a_failover()
    {
        await using var local = Start();
        await local.WaitForLine("Ctrl-C");
        Assert.Single(local.Output, l => l.StartsWith("Redis: Garnet", StringComparison.Ordinal));
        var redis = local.Output.Single(l => l.StartsWith("Redis: ", StringComparison.Ordinal)).TrimEnd('.').Split(' ')[^1];
        await LeaseContenders.Contend(int.Parse(redis, CultureInfo.InvariantCulture));
        var first = await HolderOfTheLease(local);

        Assert.Equal(0, Posix.Kill(ProcessOf(local, first), Posix.SigKill));
        await Eventually.Holds(() => Leader(local) != first, () => $"another leader is announced:\n{string.Join('\n', local.Output)}");
        Assert.NotEqual(first, await HolderOfTheLease(local));

        await local.Stop(Posix.SigInt);
        Assert.Equal("Stopping.", local.Output[^1]);
    }

    [Fact]
    public async Task The_local_cluster_ignores_the_HTTP_proxy_variable_and_stops_cleanly_after_a_replica_has_died()
    {
        using var silentProxy = new TcpListener(IPAddress.Loopback, 0);
        silentProxy.Start();
        var environment = new Dictionary<string, string?> { ["http_proxy"] = $"http://{silentProxy.LocalEndpoint}", ["no_proxy"] = "" };
        await using var local = Start(["--replicas", "1", "--redis", "none"], environment);
        await local.WaitForLine("Ctrl-C");

        Assert.Equal(0, Posix.Kill(ProcessOf(local, "n1"), Posix.SigKill));
        await local.WaitForLine("n1 was ended by signal 9");
        await local.Stop(Posix.SigInt);
        Assert.Equal("Stopping.", local.Output[^1]);
    }

    [Fact]
    public async Task A_port_in_use_exits_with_a_one_line_error()
    {
        using var taken = new TcpListener(IPAddress.Loopback, _port + 1001);
        taken.Start();
        await Refuses($"{_port + 1001}", "n2", "--port");
    }

    [Fact]
    public async Task A_data_folder_of_a_different_cluster_size_exits_with_a_one_line_error()
    {
        Directory.CreateDirectory(Path.Combine(Folder, "n1"));
        await File.WriteAllTextAsync(Path.Combine(Folder, "replicas"), "5", Cancelled);
        await Refuses(Folder, "--replicas 5", "--fresh", "--data");
    }

    [Fact]
    public async Task An_invalid_setting_stops_the_local_cluster_with_the_error_of_the_replica()
    {
        await using var local = Start(["--redis", "none"], new() { ["Cluster__Secret"] = "short" });
        Assert.Equal(1, await local.WaitForExit());
        Assert.Single(local.Output, l => l.Contains(" does not start: ", StringComparison.Ordinal) && l.Contains("Secret", StringComparison.Ordinal));
        Assert.Empty(ProcessTable.Descendants(local.Id));
    }

    [Theory]
    [InlineData("--replicas ten", "--replicas .*1 to 9.*'ten'")]
    [InlineData("--clusters 0", "--clusters .*1 to 9.*'0'")]
    [InlineData("--port 70000", "--port .*1 to 64526.*'70000'")]
    [InlineData("--redis nowhere", "--redis .*host:port, auto or none.*'nowhere'")]
    [InlineData("--redis redis://:secret@localhost:6379", "--redis .*no URL and no password")]
    [InlineData("--colour red", "'--colour'")]
    [InlineData("--replica 5", "'--replica'.* --replicas")]
    [InlineData("bakcup --from", "'bakcup'.* backup")]
    [InlineData("--data --fresh", "--data needs a value")]
    [InlineData("import a.csv --id --dry-run", "--id needs a value")]
    [InlineData("--data d recover", "'recover' first")]
    [InlineData("verify", "'--nodes'")]
    [InlineData("verify --nodes n1:8081", "--nodes .*http://127.0.0.1:8081.*'n1:8081'")]
    [InlineData("verify --nodes http://n1 --seconds 0", "--seconds .*1 to 86400.*'0'")]
    public async Task An_invalid_option_exits_with_a_one_line_error(string words, string facts) =>
        Assert.Matches($"{facts}.* --help ", Assert.Single((await Cli.Output([.. Cli.Local, .. words.Split(' ')], code: 1)).Split('\n')));

    /// <returns>What the command says.</returns>
    private async Task<string> StartAgain(string replica, int code) =>
        Assert.Single((await Cli.Output([.. Cli.Local, "start", replica, "--data", Folder], code)).Split('\n'));

    private async Task Refuses(params string[] facts)
    {
        await using var local = Start();
        Assert.Equal(1, await local.WaitForExit());
        Assert.True(Assert.Single(local.Output).ContainsAll(facts), local.Output[0]);
    }

    /// <summary>Without warmups, which are most of what a start takes.</summary>
    private ChildProcess Start(string[]? options = null, Dictionary<string, string?>? environment = null) =>
        new(Programs.DotNet, [Programs.Local, "--port", $"{_port}", "--data", Folder, .. options ?? []], Cli.WithoutWarmup(environment));

    /// <summary>The one that was announced last.</summary>
    private static string Leader(ChildProcess local) => local.Output.Last(l => l.Contains(" leads (", StringComparison.Ordinal))[..2];

    /// <summary>By the table that it printed at the start.</summary>
    private static int ProcessOf(ChildProcess local, string replica) => int.Parse(
        local.Output.Single(l => l.StartsWith($"│ {replica} ", StringComparison.Ordinal)).Split('│', StringSplitOptions.TrimEntries)[4],
        CultureInfo.InvariantCulture);

    /// <summary>As the leader itself says at /cluster, as soon as it does.</summary>
    private async Task<string> HolderOfTheLease(ChildProcess local)
    {
        using var http = new HttpClient();
        return await Eventually.NotNull(
            async () =>
            {
                var leader = Leader(local);
                using var picture = JsonDocument.Parse(await http.GetStringAsync($"http://127.0.0.1:{_port + leader[1] - '1'}/cluster", Cancelled));
                var holders = picture.RootElement.GetProperty("nodes").EnumerateArray()
                    .Where(n => n.GetProperty("lease").GetString() == "held")
                    .Select(n => n.GetProperty("name").GetString());
                return holders.SequenceEqual([leader]) ? leader : null;
            },
            () => "the leader, and nobody else, holds the lease");
    }
}
