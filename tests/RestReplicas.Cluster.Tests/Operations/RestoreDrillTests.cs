namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>The worst day: nothing is left but the place of the backups, the settings and the key.</summary>
public sealed class RestoreDrillTests(CephServer ceph) : ClusterTest, IClassFixture<CephServer>
{
    private const string AllVote = "\"voters\":3";
    private const string IsRestorable = "\"restorableUntil\":\"";

    /// <summary>What a disaster may cost.</summary>
    private static readonly TimeSpan Loss = TimeSpan.FromSeconds(20);

    private readonly ConcurrentQueue<(string Path, string? Version, string Body, DateTime At)> _written = [];

    [Theory, Tier(Tier.Extended)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_documented_restore_after_losing_all_nodes_recovers_all_but_the_last_seconds_of_writes(bool isBucket)
    {
        var folder = TemporaryFolders.CreateFolder().FullName;
        var key = Path.Combine(folder, "backup.key");
        await File.WriteAllTextAsync(key, "correct horse battery staple\n", Cancelled);
        IReadOnlyList<(string, string)> place = isBucket ? ceph.Settings("drill") : [("Backups:To", Directory.CreateDirectory(Path.Combine(folder, "backups")).FullName)];
        var settings = place.Append(("Backups:KeyFile", key)).ToDictionary(s => s.Item1.Replace(":", "__", StringComparison.Ordinal), s => s.Item2);
        settings["AWS_USE_FIPS_ENDPOINT"] = settings["AWS_USE_DUALSTACK_ENDPOINT"] = "true"; // a machine may ask for them, and only Amazon has them
        var cluster = await StartCluster(
            new() { RedisServers = 0, ReplacesSlowLeader = true, Settings = settings });
        await Load(cluster, () => Task.Delay(TimeSpan.FromSeconds(5), Cancelled));

        // No time before the first backup can be opened.
        await Eventually.Holds(async () =>
            (await cluster.Nodes[0].Http.GetStringAsync("/cluster", Cancelled)).Contains(IsRestorable, StringComparison.Ordinal));
        (await cluster.Put("/v1/drill/brief?expires=30s", "{}")).Dispose();
        var (moment, digest) = (await Pause(), await Digest(await cluster.Leader()));

        var clients = Load(cluster, async () =>
        {
            (await cluster.Leader()).Process.Freeze();
            await Task.Delay(Loss, Cancelled);
            cluster.Nodes.Single(node => node.Process.Frozen).Process.Thaw();
            var leader = await cluster.Leader();
            await leader.Kill();
            leader.Start();
            var count = _written.Count;
            await Eventually.Holds(() => _written.Count > count);
            await Task.Delay(Loss, Cancelled);
            await Task.WhenAll(cluster.Nodes.Select(node => node.Kill()));
        });
        await Eventually.Holds(() => cluster.Nodes.All(node => !node.Runs));
        var end = DateTime.UtcNow;
        foreach (var node in cluster.Nodes)
        {
            Directory.Delete(node.Settings["Node__DataDirectory"]!, recursive: true);
        }

        await RunInShell(Commands(cluster, folder), settings);
        foreach (var node in cluster.Nodes)
        {
            node.Start();
            await node.WaitUntilLive();
        }

        await clients;
        await Eventually.Holds(async () =>
            (await cluster.Nodes[0].Http.GetStringAsync("/cluster", Cancelled)).Contains(AllVote, StringComparison.Ordinal));
        await cluster.AllReady();
        var kept = _written.Where(document => document.At < end - Loss).ToList();
        Assert.True(kept.Max(document => document.At) > moment, "there were writes after the first load");
        foreach (var (path, version, body, _) in kept)
        {
            using var answer = await cluster.Nodes[1].Http.GetAsync($"{path}?consistency=linearizable", Cancelled);
            Assert.Equal((version, body), (answer.Headers.ETag?.Tag, await answer.Content.ReadAsStringAsync(Cancelled)));
        }

        await using (var opened = new ChildProcess(Programs.DotNet, [Programs.Local, "open", "--from", place[0].Item2, "--at", $"{moment:O}"], settings.ToDictionary(s => s.Key, s => (string?)s.Value)))
        {
            await opened.WaitForLine("shows the state");
            var ready = opened.Output.Single(line => line.Contains("shows the state", StringComparison.Ordinal)); // warnings may follow it
            using var http = new HttpClient { BaseAddress = new(ready.Split(' ')[0]) };
            var apiKey = opened.Output.Single(line => line.StartsWith("API key: ", StringComparison.Ordinal)).Split(' ')[^1];
            http.DefaultRequestHeaders.Add("X-Api-Key", apiKey);
            Assert.Equal(digest, await Digest(http));
            Assert.Equal("{}", await http.GetStringAsync("/v1/drill/brief", Cancelled)); // it has expired since
        }

        Directory.Delete(folder, recursive: true);
    }

    /// <summary>Four clients write while something happens, and then each until its last write is done.</summary>
    private async Task Load(TestCluster cluster, Func<Task> happens)
    {
        using var end = new CancellationTokenSource();
        var clients = Enumerable.Range(0, 4).Select(async _ =>
        {
            while (!end.IsCancellationRequested)
            {
                var (path, body) = ($"/v1/drill/{Guid.NewGuid()}", $$"""{"text":"{{new string('ö', Random.Shared.Next(100))}}"}""");
                using var answer = await cluster.Put(path, body);
                _written.Enqueue((path, answer.Headers.ETag?.Tag, body, DateTime.UtcNow));
                await Task.Delay(20, Cancelled);
            }
        }).ToList();
        await happens();
        await end.CancelAsync();
        await Task.WhenAll(clients);
    }

    /// <summary>Returns a time that is after all earlier writes, and before all later ones.</summary>
    private static async Task<DateTime> Pause()
    {
        await Task.Delay(TimeSpan.FromSeconds(1), Cancelled);
        var now = DateTime.UtcNow;
        await Task.Delay(TimeSpan.FromSeconds(1), Cancelled);
        return now;
    }

    private static Task<string?> Digest(ReplicaProcess node) => Digest(node.Http);

    private static async Task<string?> Digest(HttpClient http)
    {
        using var page = JsonDocument.Parse(await http.GetStringAsync("/cluster", Cancelled));
        return page.RootElement.GetProperty("nodes").EnumerateArray().First(node => node.GetProperty("role").GetString() == "leader").GetProperty("digest").GetProperty("sum").GetString();
    }

    /// <summary>What stands in the manual, for this machine: before the nodes are started.</summary>
    private static List<string> Commands(TestCluster cluster, string folder)
    {
        var node = cluster.Nodes[0];
        File.WriteAllText(
            Path.Combine(folder, "appsettings.json"),
            JsonSerializer.Serialize(new { Cluster = new { Voters = cluster.Nodes.ToDictionary(n => n.Name, n => n.Settings["Node__PeerUrl"]) } }));
        var manual = File.ReadAllText(Path.Combine(Programs.Repository, "docs/operate/manual-setup.md"));
        var block = manual.Split("### When all disks are lost")[1].Split("```sh\n")[1].Split("\n```")[0]
            .Replace("/etc/restreplicas", folder, StringComparison.Ordinal)
            .Replace("restreplicas recover", $"{Programs.DotNet} {Programs.Local} recover", StringComparison.Ordinal)
            .Replace("s3://bucket/prefix", node.Settings["Backups__To"], StringComparison.Ordinal)
            .Replace("/var/lib/restreplicas", node.Settings["Node__DataDirectory"], StringComparison.Ordinal)
            .Split('\n').ToList();
        var start = block.FindIndex(line => line.StartsWith("systemctl start", StringComparison.Ordinal));
        Assert.Equal((2, 3), (start, block.Count));
        return block[..start];
    }

    private static async Task RunInShell(IEnumerable<string> commands, IReadOnlyDictionary<string, string> settings)
    {
        await using var shell = new ChildProcess("/bin/bash", ["-e", "-c", string.Join('\n', commands)], settings.ToDictionary(s => s.Key, s => (string?)s.Value));
        var code = await shell.WaitForExit();
        var output = string.Join('\n', shell.Output);
        Assert.True(code == 0, output);
    }
}
