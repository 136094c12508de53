namespace RestReplicas.Cluster.Tests.Operations;

/// <summary>
/// Nodes of the previous release and of this one are one cluster, in any mixture, whoever leads. upgrade.bash builds that
/// release from the history, and runs these with the path of its RestReplicas.dll in RESTREPLICAS_EARLIER.
/// </summary>
[Collection(TimeLimits.Name)]
public sealed class UpgradeTests : ClusterTest
{
    /// <summary>The newest level in docs/reference/upgrade-notes.md, which an upgrade from any release must reach.</summary>
    private const int OfferedLevel = 9;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    /// <summary>How long the lease is watched after each restart, for a node that takes it from the leader.</summary>
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(2);

    private static string Earlier => Needs.EarlierRelease();

    /// <summary>The leader goes first, and the new release does not prove itself.</summary>
    [Fact, Tier(Tier.Release)]
    public async Task Nodes_can_be_downgraded_to_the_earlier_release_until_the_cluster_level_is_raised()
    {
        await using var load = await Upgrade.Start(PrepareCluster(new() { RedisServers = 3, HasStableLeader = true }));
        var leader = await load.Cluster.Leader();
        foreach (var program in (string[])[Programs.Replica, Earlier])
        {
            foreach (var node in load.Cluster.Nodes.OrderByDescending(node => node == leader))
            {
                await load.Replace(node, program);
            }
        }

        await load.End();
    }

    /// <summary>The leader goes last. The level rises, unless the earlier release has the newest level already.</summary>
    [Fact, Tier(Tier.Release)]
    public async Task After_an_upgrade_is_finished_the_earlier_release_starts_only_if_it_has_the_newest_level()
    {
        await using var load = await Upgrade.Start(PrepareCluster(new() { RedisServers = 1, HasStableLeader = true }));
        var cluster = load.Cluster;
        var status = (await Ask(await cluster.Leader(), "GET", "/cluster")).Json;
        var hasNewestLevel = status.GetProperty("level").GetInt32() == OfferedLevel;
        for (var upgraded = new HashSet<ReplicaProcess>(); upgraded.Count < cluster.Nodes.Count;)
        {
            Assert.NotEqual(HttpStatusCode.OK, (await Raise(cluster.Nodes[0])).Status);
            var leader = await cluster.Leader();
            var next = cluster.Nodes.Except(upgraded).OrderBy(node => node == leader).First();
            await load.Replace(next, Programs.Replica);
            upgraded.Add(next);
        }

        if (!hasNewestLevel)
        {
            await Eventually.Holds(async () => (await Raise(cluster.Nodes[0])).Status == HttpStatusCode.OK, () => "the level rises");
        }

        Assert.Contains($"level {OfferedLevel}", (await Raise(cluster.Nodes[0])).Text, StringComparison.Ordinal);
        var now = DateTimeOffset.UtcNow;
        foreach (var node in cluster.Nodes)
        {
            var then = await Ask(node, "GET", $"/v1?.at={now.AddSeconds(1):yyyy-MM-ddTHH:mm:ss.fffZ}");
            if (hasNewestLevel && JsonElement.Parse(then.Text).TryGetProperty("before", out var nearest))
            {
                then = await Ask(node, "GET", $"/v1?.at={nearest}"); // under load, level 8 does not store every state
            }

            Assert.True(then.Status == HttpStatusCode.OK, then.Text);
            Assert.Equal(OfferedLevel, (await Ask(node, "GET", "/cluster")).Json.GetProperty("level").GetInt32());
        }

        var extended = await Ask(await cluster.Leader(), "PUT", "/v1/users/ann@example.org", "{}");
        Assert.Equal(HttpStatusCode.Created, extended.Status);
        var back = (await cluster.Followers())[0];
        if (hasNewestLevel)
        {
            await load.Replace(back, Earlier);
        }
        else
        {
            await AssertEarlierReleaseRefusesToStart(back);
        }

        await load.End();
    }

    [Fact, Tier(Tier.Release)]
    public async Task No_alert_fires_during_an_upgrade_or_while_the_level_is_not_raised()
    {
        var cluster = PrepareCluster();
        var recording = new ScrapeRecording(cluster, Folder);
        foreach (var node in cluster.Nodes)
        {
            Install(node, Earlier);
        }

        await cluster.Start();
        foreach (var node in cluster.Nodes)
        {
            Install(node, Programs.Replica);
            await recording.RecordRestart(node);
            await recording.WaitForNoAlert();

            // Only a leader of this release counts the spare voters.
            var transfer = $"/cluster/transfer?to={node.Name}";
            await Eventually.Holds(async () => await node.Leads() || (await Ask(node, "POST", transfer)).IsSuccess);
            await recording.WaitForNoAlert();
        }

        await recording.AssertRestartsFireNoAlert();
    }

    [Fact, Tier(Tier.Release)]
    public async Task No_bulk_change_is_applied_twice_during_an_upgrade_or_the_raise_to_level_9()
    {
        var seed = int.Parse(Environment.GetEnvironmentVariable("SEED") ?? "1", CultureInfo.InvariantCulture);
        TestContext.Current.TestOutputHelper?.WriteLine($"SEED={seed}");
        var cluster = PrepareCluster(new() { HasStableLeader = true });
        foreach (var node in cluster.Nodes)
        {
            Install(node, Earlier);
        }

        await cluster.Start();
        using var changes = new BulkChangeUpgrade(cluster, new Random(seed));
        var first = await cluster.Leader();
        var others = await cluster.Followers();

        await changes.During("the leader is upgraded", () => UpgradeWithNextLevel(cluster, first));
        await changes.TransferDuringChanges(from: others[0], to: first);
        await changes.TransferDuringChanges(from: first, to: others[0]);
        await UpgradeWithNextLevel(cluster, others[1]);
        await changes.During("the last node is upgraded while it leads", () => UpgradeWithNextLevel(cluster, others[0]));
        var leader = await cluster.Leader();
        Assert.Equal(8, (await Ask(leader, "GET", "/cluster")).Json.GetProperty("level").GetInt32());
        var raise = await changes.During("the level is raised", () => Eventually.Holds(async () => (await Raise(leader)).IsSuccess));

        Assert.InRange((await Ask(leader, "GET", "/cluster")).Json.GetProperty("level").GetInt32(), 9, int.MaxValue);
        Assert.True(raise.ArePartsFinished, "A cursor from before the raise has not continued its change.");
        await changes.RepeatAll();
    }

    /// <summary>Chooses the program of the node's next start. Earlier releases refuse to start with a setting that they lack.</summary>
    internal static void Install(ReplicaProcess node, string program)
    {
        node.Program = program;
        node.Settings[TestCluster.KeepSlowLeader] = "true";
        node.Settings["Lease__CallLimit"] = program == Earlier ? null : "00:00:00.9"; // a busy machine must not cause a warning about Redis
        node.Settings[RestReplicas.Tests.Common.NextLevel.Variable] = null; // as users run it
    }

    private static async Task UpgradeWithNextLevel(TestCluster cluster, ReplicaProcess node)
    {
        await node.Process.Stop();
        Install(node, Programs.Replica);
        node.Settings[RestReplicas.Tests.Common.NextLevel.Variable] = "1";
        node.Start();
        await node.WaitUntilLive();
        await cluster.AllReady();
    }

    /// <summary>Afterwards, the node runs this release again.</summary>
    private static async Task AssertEarlierReleaseRefusesToStart(ReplicaProcess node)
    {
        await node.Process.Stop();
        Install(node, Earlier);
        node.Start();
        Assert.NotEqual(0, await node.Process.WaitForExit());
        Install(node, Programs.Replica);
        node.Start();
        await node.WaitUntilLive();
    }

    private static Task<Reply> Raise(ReplicaProcess node) => Ask(node, "POST", "/cluster/level");

    private static async Task<Reply> Ask(ReplicaProcess node, string method, string path, string? json = null)
    {
        using var http = new HttpClient { BaseAddress = new(node.Url) };
        return await http.Ask(method, path, json);
    }

    /// <summary>A cluster that starts with the earlier release, and clients that know nothing of it.</summary>
    private sealed class Upgrade(TestCluster cluster, Workload load) : IAsyncDisposable
    {
        public TestCluster Cluster => cluster;

        public static async Task<Upgrade> Start(TestCluster cluster)
        {
            Needs.EarlierRelease();
            foreach (var node in cluster.Nodes)
            {
                Install(node, Earlier);
            }

            await cluster.Start();
            var load = await Workload.Start(cluster, clients: 0);
            load.AddClients(4, cluster.Nodes, repeats: true);
            await AssertLeaderKeepsLease(cluster, load);
            return new(cluster, load);
        }

        public async Task Replace(ReplicaProcess node, string program)
        {
            await node.Process.Stop();
            Install(node, program);
            node.Start();
            await node.WaitUntilLive();
            await cluster.AllReady();
            await AssertLeaderKeepsLease(cluster, load);

            // The leader repeats a refused frame as a POST, so clients would not notice that the streams of two releases differ.
            var output = cluster.Nodes.SelectMany(running => running.Process.Output);
            Assert.DoesNotContain(output, line => line.Contains("Closed the stream of", StringComparison.Ordinal));
        }

        /// <summary>No request has failed, nothing is lost, and all nodes have the same.</summary>
        public async Task End()
        {
            await load.StopAndVerify();
            Assert.Empty(load.Failures);
            Assert.DoesNotContain(Cluster.Nodes.SelectMany(node => node.Process.Output), BrokenDependencyTests.IsNewWarning);
        }

        public ValueTask DisposeAsync() => load.DisposeAsync();
    }

    /// <summary>Writes go on, and from when the leader holds the lease until this returns, nobody else has it on any server.</summary>
    private static async Task AssertLeaderKeepsLease(TestCluster cluster, Workload load)
    {
        var leader = await cluster.Leader();
        await Task.WhenAll(cluster.Redis.Select(r => r.LeaseHeldBy(leader.Name)));
        using var enough = new CancellationTokenSource(Calm);
        var holders = new ConcurrentDictionary<string, int>();
        var progress = load.WaitForProgress();
        await Task.WhenAll(cluster.Redis.Select(async redis =>
        {
            while (!enough.IsCancellationRequested)
            {
                holders.AddOrUpdate(await redis.LeaseHolder(), 1, (_, seen) => seen + 1);
                await Task.WhenAny(Task.Delay(Pause, enough.Token));
            }
        }));
        await progress;
        Assert.Equal([leader.Name], holders.Keys);
        Assert.True(await leader.Leads(), $"{leader.Name} leads no more");
        TestContext.Current.TestOutputHelper?.WriteLine($"{leader.Name} held the lease each of {holders[leader.Name]} times that it was looked at.");
    }
}
