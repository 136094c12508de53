namespace RestReplicas.Cluster.Tests.Faults;

/// <summary>A leader whose machine is slow or full hands over by itself, and clients notice only that writes are quick again.</summary>
[Collection(TimeLimits.Name)] // beside others, the leader may lack something else
public sealed class DegradedLeaderTests : ClusterTest
{
    [Theory, Tier(Tier.Release)]
    [InlineData("disk", 50)]
    [InlineData("disk", 300)]
    [InlineData("processor", 80)]
    [InlineData("room", 128)]
    public async Task A_leader_with_a_slow_disk_slow_CPU_or_little_disk_space_transfers_leadership_under_load(string lacks, int amount)
    {
        var cluster = PrepareCluster(
            new() { HasDefaultTimeouts = true, HasDiskFaults = true, Settings = { ["Writes__TimeLimit"] = "00:00:50" } });
        cluster.Nodes[0].Settings["Storage__MaxDatabaseBytes"] = lacks == "room" ? $"{amount << 20}" : null;
        cluster.Nodes[0].Settings["Storage__Reserve"] = $"{32 << 20}"; // more than what is written until the next leader is chosen, as the default is
        await cluster.Start();
        if (lacks == "room")
        {
            await LetLead(cluster, cluster.Nodes[0]);
        }

        var sick = lacks == "room" ? cluster.Nodes[0] : await cluster.Leader();
        var follower = cluster.Nodes.First(node => node != sick);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(Cancelled);
        var writes = WriteThrough(follower, bytes: lacks == "room" ? 500_000 : 100, ends.Token);
        await Eventually.HoldFaultFor(TimeSpan.FromSeconds(1));
        var throttled = lacks == "processor" ? Throttle(sick, amount, ends.Token) : Task.CompletedTask;
        DiskFaults.DelaySyncs(sick, lacks == "disk" ? amount : 0);

        var since = Stopwatch.StartNew();
        await HandsOver(cluster, sick, lacks == "room" ? "nearly full" : $"for the {lacks} of {sick.Name}");
        await cluster.Leader(except: sick);
        TestContext.Current.TestOutputHelper?.WriteLine($"{since.Elapsed.TotalSeconds:0.0} s");
        await Eventually.HoldFaultFor(TimeSpan.FromSeconds(1));
        await ends.CancelAsync();
        await throttled;
        Assert.DoesNotContain(await writes, status => (int)status >= 300 && !(lacks == "room" && status == HttpStatusCode.InsufficientStorage));
        await Eventually.Holds(async () => await ProcessorDelay(sick) < 0.02); // followers go on measuring, so they recover
    }

    /// <summary>A round trip is far above the limit of the warning, 400 ms here, and far below QuorumTimeout.</summary>
    [Fact, Tier(Tier.Release)]
    public async Task A_leader_warns_while_its_network_is_slow()
    {
        var cluster = PrepareCluster(new()
        {
            HasDefaultTimeouts = true,
            RedisServers = 0,
            HasProxies = true,
            Settings =
            {
                ["Replication__Heartbeat"] = "00:00:00.5",
                ["Replication__QuorumTimeout"] = "00:00:03.5",
                ["Replication__ElectionSilence"] = "00:00:04",
            },
        });
        await cluster.Start();
        await cluster.Leader();

        SetDelay(TimeSpan.FromMilliseconds(500));
        await Eventually.Holds(WarnsOfNetwork);
        SetDelay(TimeSpan.Zero);
        await Eventually.Holds(async () => !await WarnsOfNetwork());

        // All links, because on a busy machine another node may come to lead.
        void SetDelay(TimeSpan delay)
        {
            foreach (var from in cluster.Nodes)
            {
                foreach (var to in cluster.Nodes)
                {
                    cluster.Network.Set(from.Name, to.Name, new(Delay: delay));
                }
            }
        }

        async Task<bool> WarnsOfNetwork()
        {
            var leader = await cluster.Leader();
            var picture = await leader.Http.GetStringAsync(new Uri("/cluster", UriKind.Relative), Cancelled);
            return picture.ContainsAll("The network is slow", "400 ms", "POST /cluster/transfer");
        }
    }

    private static async Task<double> ProcessorDelay(ReplicaProcess node) => double.Parse(
        (await node.Http.GetStringAsync(new Uri("/metrics", UriKind.Relative), Cancelled)).Split("restreplicas_delay_seconds{resource=\"processor\"} ")[1].Split('\n')[0], CultureInfo.InvariantCulture);

    /// <summary>
    /// Waits until the node has handed over for that reason. If a stall of a second has cost it the leadership first, it gets it back.
    /// </summary>
    private static Task HandsOver(TestCluster cluster, ReplicaProcess node, string reason)
    {
        var history = "";
        return Eventually.Holds(
            async () =>
            {
                var leader = await cluster.Leader(); // first, because a handover is in the history before the successor leads
                history = (await node.Http.Get("/cluster/history?event=transfer")).Text;
                var hasHandedOver = history.Contains(reason, StringComparison.Ordinal);
                if (!hasHandedOver && leader != node)
                {
                    await leader.Http.Ask("POST", $"/cluster/transfer?to={node.Name}");
                }

                return hasHandedOver;
            },
            () => $"{node.Name} hands over, and says \"{reason}\": {history}");
    }

    private static async Task LetLead(TestCluster cluster, ReplicaProcess node) => await Eventually.Holds(async () =>
    {
        using var answer = await (await cluster.Leader()).Http.PostAsync(new Uri($"/cluster/transfer?to={node.Name}", UriKind.Relative), null, Cancelled);
        return await node.Leads();
    });

    /// <summary>As a container that has used up its share of each tenth of a second.</summary>
    private static async Task Throttle(ReplicaProcess node, int milliseconds, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            node.Process.Freeze();
            await Task.Delay(milliseconds, CancellationToken.None);
            node.Process.Thaw();
            await Task.Delay(100 - milliseconds, CancellationToken.None);
        }
    }

    /// <summary>One write after the other, as a client does that follows redirects.</summary>
    private static async Task<List<HttpStatusCode>> WriteThrough(ReplicaProcess node, int bytes, CancellationToken end)
    {
        using var client = new HttpClient { BaseAddress = new Uri(node.Url) };
        List<HttpStatusCode> answers = [];
        while (!end.IsCancellationRequested)
        {
            answers.Add((await client.Ask("POST", "/v1/kept", $$"""{"text":"{{new string('a', bytes)}}"}""")).Status);
        }

        return answers;
    }
}
