namespace RestReplicas.CommandLine.Tests.LocalCluster;

/// <summary>The one command with <c>--clusters</c>.</summary>
[Tier(Tier.Full)]
public sealed class SeveralClustersTests : FolderTest
{
    /// <summary>Below those of other tests, for the second cluster's are 100 higher.</summary>
    private readonly int _port = 18_000 + Random.Shared.Next(90);

    [Fact, Tier(Tier.Extended)]
    public async Task Two_local_clusters_started_by_one_command_are_independent_but_know_each_others_address()
    {
        await using var local = Start("--clusters", "2", "--replicas", "1");
        await local.WaitForLine("Ctrl-C");
        using var http = new HttpClient();
        var (first, second) = (new Uri($"http://127.0.0.1:{_port}"), new Uri($"http://127.0.0.1:{_port + 100}"));
        Assert.Equal(HttpStatusCode.Created, await Put(http, second));
        Assert.Equal(HttpStatusCode.NotFound, (await http.Get($"{first}v1/orders/1?timeout=60000")).Status);
        Assert.True(Directory.Exists(Path.Combine(Folder, "n1")) && Directory.Exists(Path.Combine(Folder, "restreplicas-2", "n1")));
        await Eventually.Holds(
            async () => await Neighbours(http, first) == $$"""[{"name":"restreplicas-2","url":"http://127.0.0.1:{{_port + 100}}","leader":"n1","leaderUrl":"http://127.0.0.1:{{_port + 100}}"}]""",
            () => "the first cluster knows who leads the second");

        var process = local.Output.Single(l => l.StartsWith("│ restreplicas-2 ", StringComparison.Ordinal)).Split('│', StringSplitOptions.TrimEntries)[4];
        Assert.Equal(0, Posix.Kill(int.Parse(process, CultureInfo.InvariantCulture), Posix.SigKill));
        await local.WaitForLine("n1 of restreplicas-2 was ended by signal 9; no other runs.");
        await local.WaitForLine($" start n1 --data '{Folder}/restreplicas-2'");
        await using var again = new ChildProcess(Programs.DotNet, [Programs.Local, "start", "n1", "--data", $"{Folder}/restreplicas-2"]);
        await Eventually.Holds( // where it did not answer for seconds, the same line stands before its end, too
            () => local.Output.SkipWhile(l => !l.Contains("was ended by signal 9", StringComparison.Ordinal)).Contains($"n1 of restreplicas-2 leads (http://127.0.0.1:{_port + 100})."),
            () => string.Join('\n', local.Output));
        Assert.Equal(HttpStatusCode.OK, await Put(http, second));
        Assert.StartsWith("""[{"name":"restreplicas","url":""", await Neighbours(http, second), StringComparison.Ordinal);

        await local.Stop(Posix.SigInt);
    }

    [Fact]
    public async Task A_port_range_beyond_65535_exits_with_a_one_line_error() =>
        Assert.Matches("^.*--port 64400 .*65602.*$", await Cli.Output([.. Cli.Local, "--clusters", "3", "--port", "64400", "--data", Folder], code: 1));

    private ChildProcess Start(params string[] options) => new(
        Programs.DotNet, [Programs.Local, .. options, "--port", $"{_port}", "--data", Folder], Cli.WithoutWarmup());

    private static async Task<HttpStatusCode> Put(HttpClient http, Uri cluster) => (await http.Put($"{cluster}v1/orders/1?timeout=60000", "{}")).Status;

    private static async Task<string> Neighbours(HttpClient http, Uri cluster) => (await http.Get($"{cluster}cluster")).Json.GetProperty("neighbours").GetRawText();
}
