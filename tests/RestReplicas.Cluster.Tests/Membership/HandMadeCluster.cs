namespace RestReplicas.Cluster.Tests.Membership;

/// <summary>
/// The procedures of "Add or remove a node" in docs/operate/manual-setup.md. Each changes only the settings of the node that it starts,
/// and asks no follower for its status. The nodes have the default timeouts, so any of them may lead at any time.
/// </summary>
/// <param name="machines">The nodes that the cluster may use. None runs yet.</param>
internal sealed class HandMadeCluster(TestCluster machines)
{
    private const string VotersPrefix = "Cluster__Voters__";

    /// <summary>A failover takes a second at most on an idle machine. The rest is for a busy one.</summary>
    private static readonly TimeSpan FailoverLimit = TimeSpan.FromSeconds(30);

    private readonly List<string> _written = [];

    public static ClusterShape Shape => new()
    {
        Replicas = 8,
        HasDefaultTimeouts = true,
        Settings = { ["Replication__ReplaceAfter"] = "00:00:01", [TestCluster.KeepSlowLeader] = "true" },
    };

    public List<ReplicaProcess> Voters { get; } = [];

    public IReadOnlyList<ReplicaProcess> Running => [.. machines.Nodes.Where(node => node.Runs)];

    public IReadOnlyList<ReplicaProcess> Stopped => [.. machines.Nodes.Where(node => !node.Runs)];

    /// <summary>The node n1, n2 and so on.</summary>
    public ReplicaProcess this[int number] => machines.Nodes[number - 1];

    public static string DataOf(ReplicaProcess node) => node.Settings["Node__DataDirectory"]!;

    public static string PeerUrlOf(ReplicaProcess node) => node.Settings["Node__PeerUrl"]!;

    public static void SetVoters(ReplicaProcess node, params IEnumerable<ReplicaProcess> voters)
    {
        foreach (var key in node.Settings.Keys.Where(key => key.StartsWith(VotersPrefix, StringComparison.Ordinal)).ToList())
        {
            node.Settings.Remove(key);
        }

        foreach (var voter in voters)
        {
            node.Settings[VotersPrefix + voter.Name] = PeerUrlOf(voter);
        }
    }

    public static void ChangeAddress(ReplicaProcess node)
    {
        node.Settings["Node__PeerUrl"] = $"http://127.0.0.1:{Ports.Free()}";
        node.Settings["Node__PeerListen"] = PeerUrlOf(node);
    }

    public static void EraseDisk(ReplicaProcess node) => Directory.Delete(DataOf(node), recursive: true);

    public static Task Kill(params IEnumerable<ReplicaProcess> nodes) => Task.WhenAll(nodes.Select(node => node.Kill()));

    /// <summary>Starts the nodes, and waits until they have caught up with a leader.</summary>
    public static Task Start(params IEnumerable<ReplicaProcess> nodes) => Task.WhenAll(nodes.Select(async node =>
    {
        node.Start();
        await node.WaitUntilLive();
        await Eventually.Holds(() => node.IsHealthy("/health/ready"), () => $"{node.Name} is ready");
    }));

    public static async Task Restart(ReplicaProcess node, IEnumerable<ReplicaProcess> voters)
    {
        await node.Process.Stop();
        SetVoters(node, voters);
        await Start(node);
    }

    public async Task Bootstrap(int voters)
    {
        await Task.WhenAll(machines.Redis.Select(redis => redis.Start()));
        Voters.AddRange(machines.Nodes.Take(voters));
        Voters.ForEach(node => SetVoters(node, Voters));
        await Start(Voters);
        await Write();
    }

    /// <summary>Bootstraps n1 alone, and adds n2 and n3 with its settings. Returns at the response to the last promotion.</summary>
    public async Task GrowFromOneToThree()
    {
        await Bootstrap(voters: 1);
        SetVoters(this[2], this[1]);
        SetVoters(this[3], this[1]);
        await Start(this[2], this[3]);
        await Promote(this[2]);
        await Promote(this[3]);
    }

    /// <summary>Gives a node a vote. If a voter's setting names only that voter, it follows the advice of the refusal first.</summary>
    public async Task Promote(ReplicaProcess node)
    {
        await Eventually.Holds(async () =>
        {
            var reply = await AskForVote(node);
            if (Voters.Find(voter => reply.Text.Contains($"First restart {voter.Name} ", StringComparison.Ordinal)) is { } lone)
            {
                await Restart(lone, [.. Voters, node]);
            }

            return reply.IsSuccess;
        });
        Voters.Add(node);
    }

    public Task<Reply> AskForVote(ReplicaProcess node) => AskLeader("PUT", $"/cluster/voters/{node.Name}");

    /// <summary>Takes a node's vote, stops the node, and erases its disk.</summary>
    public async Task Remove(ReplicaProcess node)
    {
        await Eventually.Holds(async () =>
        {
            if (await node.Leads())
            {
                await AskLeader("POST", "/cluster/transfer");
            }

            var reply = await AskLeader("DELETE", $"/cluster/voters/{node.Name}");
            return reply.IsSuccess || reply.Text.Contains("is not a voter", StringComparison.Ordinal);
        });
        Voters.Remove(node);
        await node.Process.Stop();
        EraseDisk(node);
    }

    /// <summary>Starts a voter with an empty disk at a new address, and waits until it votes.</summary>
    public async Task ReplaceMachine(ReplicaProcess node)
    {
        await node.Kill();
        EraseDisk(node);
        ChangeAddress(node);
        await Start(node);
        await WaitForVotes();
    }

    /// <summary>Recovers the disk of one node. The other nodes begin with empty disks, and know only that node.</summary>
    public async Task Restore(ReplicaProcess node)
    {
        await AssertHasAllWrites(node);
        var all = Running;
        await Kill(all);
        await Cli.Output([Programs.DotNet, Programs.Replica, "recover", "--force"], environment: node.Settings);
        foreach (var other in all.Except([node]))
        {
            EraseDisk(other);
            SetVoters(other, node);
        }

        await Start(all);
        await WaitForVotes();
    }

    public Task<ReplicaProcess> Leader() => machines.Leader();

    public Task TransferTo(ReplicaProcess node) =>
        Eventually.Holds(async () => await node.Leads() || (await AskLeader("POST", $"/cluster/transfer?to={node.Name}")).IsSuccess);

    /// <summary>The nodes in the leader's status, by their names.</summary>
    public async Task<Dictionary<string, JsonElement>> Status()
    {
        var nodes = (await AskLeader("GET", "/cluster")).Json.GetProperty("nodes").EnumerateArray();
        return nodes.ToDictionary(node => node.GetProperty("name").GetString()!);
    }

    /// <summary>The running nodes take a write within seconds, and each of them has all writes.</summary>
    public async Task AssertWorks()
    {
        await Write().WaitAsync(FailoverLimit, Cancelled);
        await Task.WhenAll(Running.Select(AssertHasAllWrites));
    }

    private async Task AssertHasAllWrites(ReplicaProcess node)
    {
        var page = await Eventually.NotNull(
            async () => await node.Http.Get("/v1/writes?consistency=linearizable&limit=1000") is { IsSuccess: true } read ? read : null,
            () => $"{node.Name} serves a linearizable read");
        Assert.Equal(_written, page.Json.GetProperty("items").EnumerateArray().Select(item => item.GetProperty("id").GetString()!));
    }

    private async Task Write()
    {
        var id = $"w{_written.Count:0000}";
        using var response = await machines.Put($"/v1/writes/{id}", "{}");
        _written.Add(id);
    }

    /// <summary>A leader shows a vote before it is committed, so this ends with a write.</summary>
    private async Task WaitForVotes()
    {
        await Eventually.Holds(async () =>
        {
            var reached = (await Status()).Values.Where(node => node.GetProperty("reachable").GetBoolean());
            return reached.Count(node => node.GetProperty("voter").GetBoolean()) == Voters.Count;
        });
        await Write();
    }

    private async Task<Reply> AskLeader(string method, string path) => await (await Leader()).Http.Ask(method, path);
}
