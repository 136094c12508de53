using RestReplicas.Operations.Verification;

namespace RestReplicas.Harness.Clusters;

/// <summary>What a test wants to differ from three replicas and one Redis.</summary>
internal sealed record ClusterShape
{
    public int Replicas { get; init; } = 3;

    /// <summary>Independent servers; none: elections without a lease.</summary>
    public int RedisServers { get; init; } = 1;

    /// <summary>Links that can be cut. Costs a proxy on every hop, and a dead node is then not refused but silent.</summary>
    public bool HasProxies { get; init; }

    /// <summary>The time that the proxies add to a round trip between two nodes.</summary>
    public TimeSpan RoundTrip { get; init; }

    /// <summary>Disks that fail on command: see <see cref="DiskFaults"/>.</summary>
    public bool HasDiskFaults { get; init; }

    /// <summary>Each node listens for clients at a loopback address of its own, not at 127.0.0.1.</summary>
    public bool HasSeparateAddresses { get; init; }

    /// <summary>Ends with the cluster. With namespaces of its own, the proxies are not needed.</summary>
    public Testbed? Testbed { get; init; }

    /// <summary>
    /// The nodes have the timing that users get, so a busy machine may move the leader or fail a request at any time. Otherwise they have
    /// <see cref="TestCluster.LongTimeouts"/>.
    /// </summary>
    public bool HasDefaultTimeouts { get; init; }

    /// <summary>
    /// The leader stays through a stall of 14 s instead of 3 s. It needs Redis, without which the first election takes
    /// as long. So does one in the first 15 s, or after a leader that falls silent.
    /// </summary>
    public bool HasStableLeader { get; init; }

    /// <summary>Leaves <c>Replication:KeepSlowLeader</c> at its default despite long timeouts, so the leader may move.</summary>
    public bool ReplacesSlowLeader { get; init; }

    /// <summary>Words before the command of every replica: <c>prlimit --nofile=1024</c>.</summary>
    public IReadOnlyList<string> CommandPrefix { get; init; } = [];

    /// <summary>For every replica, over the defaults of appsettings.json: <c>Writes__OnFollower=Forward</c>.</summary>
    public Dictionary<string, string> Settings { get; init; } = [];
}

/// <summary>A cluster of real processes in a folder of its own, on free ports of 127.0.0.1.</summary>
internal sealed class TestCluster
{
    public const string KeepSlowLeader = "Replication__KeepSlowLeader";

    /// <summary>With these settings, a machine that is busy for seconds deposes no healthy leader, and fails no request.</summary>
    public static readonly IReadOnlyDictionary<string, string> LongTimeouts = new Dictionary<string, string>
    {
        ["Replication__QuorumTimeout"] = "00:00:03",
        ["Replication__ElectionSilence"] = "00:00:04",
        ["Replication__CampaignLimit"] = "00:00:03",
        ["Replication__SaveLimit"] = "00:00:30",
        ["Writes__TimeLimit"] = "00:00:50",
        ["Reads__TimeLimit"] = "00:00:50",
        ["Reads__CatchUp"] = "00:00:10",
        [KeepSlowLeader] = "true",
    };

    /// <summary>What a <see cref="ClusterShape.HasStableLeader"/> cluster has over <see cref="LongTimeouts"/>.</summary>
    private static readonly Dictionary<string, string> StableLeaderTimeouts = new()
    {
        ["Replication__QuorumTimeout"] = "00:00:14",
        ["Replication__ElectionSilence"] = "00:00:15",
        ["Lease__Ttl"] = "00:00:20",
    };

    private readonly string _folder = TemporaryFolders.CreateFolder().FullName;
    private readonly bool _hasDiskFaults;

    public TestCluster(ClusterShape shape)
    {
        if (shape.HasSeparateAddresses)
        {
            Needs.Linux("listen on several loopback addresses");
        }

        (Testbed, _hasDiskFaults) = (shape.Testbed, shape.HasDiskFaults);
        HasLongTimeouts = !shape.HasDefaultTimeouts || shape.HasStableLeader;
        var timing = shape.HasStableLeader ? LongTimeouts.Concat(StableLeaderTimeouts) : LongTimeouts;
        timing = timing.Where(setting => setting.Key != KeepSlowLeader || !shape.ReplacesSlowLeader);
        var ports = new Queue<int>(Ports.Free((shape.Replicas * 2) + shape.RedisServers));
        Redis = [.. Enumerable.Range(0, shape.RedisServers)
            .Select(_ => new RedisProcess(Spaces?.HostAddress ?? "127.0.0.1", ports.Dequeue(), _folder))];
        var members = Enumerable.Range(1, shape.Replicas)
            .Select(i => (Name: $"n{i}", Port: ports.Dequeue(), PeerPort: ports.Dequeue()))
            .ToList();
        Nodes =
        [
            .. members.Select((m, i) => new ReplicaProcess(
                m.Name,
                Spaces is null ? Local(m.Port, shape.HasSeparateAddresses ? i + 2 : 1) : In(i, Namespaces.PublicPort),
                Path.Combine(_folder, m.Name + ".log"))
            {
                CommandPrefix = [.. Spaces?.CommandPrefix(i) ?? [], .. shape.CommandPrefix],
            }),
        ];
        Network.RoundTrip = shape.RoundTrip;
        var peers = members.Select((m, i) => (m.Name, Url: Spaces is not null ? In(i, Namespaces.PeerPort)
            : Local(shape.HasProxies ? Network.AddProxy(m.Name, m.PeerPort) : m.PeerPort))).ToDictionary(p => p.Name, p => p.Url);
        foreach (var (node, member) in Nodes.Zip(members))
        {
            node.Settings["Node__Name"] = member.Name;
            node.Settings["Node__PublicUrl"] = node.Url;
            node.Settings["Node__PeerUrl"] = peers[member.Name];
            node.Settings["Node__PeerListen"] = Spaces is null ? Local(member.PeerPort) : peers[member.Name];
            node.Settings["Node__DataDirectory"] = Testbed?.Disks?[Nodes.ToList().IndexOf(node)].Data ?? Path.Combine(_folder, member.Name);
            node.Settings["Node__Rehearse"] = "false"; // a second of a processor for every start, of which there are many
            node.Settings["DOTNET_EnableWriteXorExecute"] = "0"; // an eighth of what is left of it: hardening of the runtime, which is not what is tested
            if (Spaces is not null)
            {
                node.Settings["Cluster__Secret"] = "only for these tests"; // the peers' listeners are not on loopback
                node.Settings["Access__Anonymous"] = "true";
            }

            foreach (var (name, url) in peers)
            {
                node.Settings[$"Cluster__Voters__{name}"] = url;
            }

            for (var i = 0; i < Redis.Count; i++)
            {
                node.Settings[$"Lease__Redis__{i}"] = Redis[i].Address;
            }

            foreach (var (key, value) in HasLongTimeouts ? timing.Concat(shape.Settings) : shape.Settings)
            {
                node.Settings[key] = value;
            }

            var hasKeys = shape.Settings.Keys.Any(key => key.StartsWith("Access__Keys", StringComparison.Ordinal));
            if (hasKeys && !shape.Settings.ContainsKey("Cluster__SecretFile"))
            {
                node.Settings.TryAdd("Cluster__Secret", "only for these tests");
            }
        }
    }

    public Testbed? Testbed { get; }

    public bool HasLongTimeouts { get; }

    public IReadOnlyList<ReplicaProcess> Nodes { get; }

    private Namespaces? Spaces => Testbed?.Spaces;

    /// <summary>As the checks know them.</summary>
    public IReadOnlyList<Target> Targets => [.. Nodes.Select(n => new Target(n.Name, n.Http))];

    public IReadOnlyList<RedisProcess> Redis { get; }

    /// <summary>Between the replicas, if the shape says so; by their names.</summary>
    public Network Network { get; } = new();

    /// <summary>All of it, until it has a leader and every node is up to date.</summary>
    public Task Start() => Start(Redis);

    /// <param name="redis">The servers that are up.</param>
    public async Task Start(IEnumerable<RedisProcess> redis)
    {
        await Task.WhenAll(_hasDiskFaults ? Nodes.Select(DiskFaults.Prepare) : []);
        await Task.WhenAll(redis.Select(r => r.Start()));
        foreach (var node in Nodes)
        {
            node.Start();
        }

        await Task.WhenAll(Nodes.Select(n => n.WaitUntilLive()));
        await Leader();
        await AllReady();
    }

    /// <summary>The node that leads now, as soon as one does.</summary>
    public Task<ReplicaProcess> Leader(params ReplicaProcess[] except) => Eventually.NotNull(
        async () =>
        {
            foreach (var node in Nodes.Except(except))
            {
                if (await node.Leads())
                {
                    return node;
                }
            }

            return null;
        },
        () => "a leader");

    /// <summary>
    /// Writes a document as a client does that cannot go without: again, with the same key, until the leader says that it is there. Another one
    /// may lead by then.
    /// </summary>
    /// <returns>The leader's answer.</returns>
    public Task<HttpResponseMessage> Put(string path, string json, params ReplicaProcess[] except)
    {
        var (key, last) = ($"{Guid.NewGuid()}", "");
        return Eventually.NotNull(
            async () =>
            {
                try
                {
                    var reply = await (await Leader(except)).Http.Ask("PUT", path, json, ("Idempotency-Key", key));
                    last = $"{(int)reply.Status} {reply.Text}";
                    Assert.True(reply.IsSuccess || (int)reply.Status is 307 or 429 or 503 or 504, last);
                    return reply.IsSuccess ? reply.Response : null;
                }
                catch (HttpRequestException error)
                {
                    last = error.Message;
                    return null;
                }
            },
            () => $"{path} is written: {last}");
    }

    /// <summary>Until every node answers a read of that document: who has a write on disk need not have applied it yet, and answers 404.</summary>
    public Task WaitForDocumentOnAllNodes(string path) => Eventually.Holds(
        async () => (await Task.WhenAll(Nodes.Select(n => n.IsHealthy(path)))).All(there => there),
        () => $"every node has {path}");

    /// <summary>Waits until the current leader holds the lease on that server.</summary>
    public Task LeaderHoldsLease(RedisProcess redis)
    {
        var (holder, leader) = ("", "");
        return Eventually.Holds(
            async () => (holder = await redis.LeaseHolder()) == (leader = (await Leader()).Name),
            () => $"{leader}, which leads, holds the lease on {redis.Address}, not '{holder}'");
    }

    /// <summary>Cuts the node's links to all others, both ways. Clients still reach it.</summary>
    public void Isolate(ReplicaProcess node) => Nodes.Except([node]).ToList().ForEach(other => Network.CutBothWays(node.Name, other.Name));

    public async Task<IReadOnlyList<ReplicaProcess>> Followers() => [.. Nodes.Except([await Leader()])];

    public Task AllReady() => Eventually.Holds(
        async () => (await Task.WhenAll(Nodes.Select(n => n.IsHealthy("/health/ready")))).All(r => r),
        () => "all nodes ready");

    /// <summary>Every node votes, under the disk that it has now.</summary>
    public Task WaitUntilAllAreVoters() => Eventually.Holds(
        async () => (await (await Leader()).Http.Get("/cluster")).Json.GetProperty("nodes").EnumerateArray().All(n => n.GetProperty("voter").GetBoolean()),
        () => "every node votes");

    public async Task End(bool showLogs)
    {
        await Network.DisposeAsync(); // first: it asks the nodes who calls
        foreach (var node in Nodes)
        {
            await node.DisposeAsync();
        }

        foreach (var redis in Redis)
        {
            await redis.DisposeAsync();
        }

        KeepLogs(showLogs);
        TemporaryFolders.Delete(_folder);
        if (Testbed is not null)
        {
            await Testbed.DisposeAsync();
        }
    }

    /// <summary>All of them, where CI or a developer finds them; to be shown, their ends with the test's result.</summary>
    private void KeepLogs(bool show)
    {
        var test = TestContext.Current.Test?.TestDisplayName ?? Path.GetFileName(_folder);
        var kept = Path.Combine(Programs.Repository, "artifacts", "cluster-tests", string.Concat(test.Where(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '.')));
        Directory.CreateDirectory(kept);
        foreach (var log in Directory.EnumerateFiles(_folder, "*.log"))
        {
            var copy = Path.Combine(kept, Path.GetFileName(log));
            File.Copy(log, copy, overwrite: true);
            if (show)
            {
                TestContext.Current.TestOutputHelper?.WriteLine($"--- the end of {copy}\n{string.Join('\n', File.ReadLines(copy).TakeLast(40))}");
            }
        }
    }

    private string In(int member, int port) => string.Create(CultureInfo.InvariantCulture, $"http://{Spaces!.Address(member)}:{port}");

    private static string Local(int port, int host = 1) => string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.{host}:{port}");
}
