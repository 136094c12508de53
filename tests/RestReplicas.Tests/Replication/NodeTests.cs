using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Replication;

[Tier(Tier.Full)]
public sealed class NodeTests : FolderTest
{
    private static readonly TimeSpan Limit = Eventually.Limit;

    [Fact]
    public async Task A_single_voter_bootstraps_its_cluster_and_accepts_writes()
    {
        await using var node = await WebNode.StartAlone(Folder);

        var result = await node.Write("a", """{"x":1}""");

        var applied = Assert.IsType<WriteResult.Applied>(result);
        Assert.Equal([ChangeResult.Created], Assert.IsType<Outcome.Done>(applied.Outcome).Results);
        Assert.Equal((1, 1), (applied.Acks, applied.Voters));
        Assert.Equal("""{"x":1}""", node.Body("a"));
        Assert.Equal(applied.Position, node.Status.Applied);
    }

    [Fact]
    public async Task A_write_is_accepted_at_the_replication_message_limit_and_refused_one_byte_above_it()
    {
        await using var node = await WebNode.Start("n1", Folder, WebNode.Voters(1), ("Documents:MaxBatchBytes", "1048576"), ("Replication:MessageBytes", "3000000"));
        var before = (await node.Until(status => status.Leads)).View.Last;
        var (empty, most) = (CommandCodec.Encode(WebNode.Put("a", new string('1', 1 << 20))).Length - (1 << 20), 3_000_000 - (1 << 20));

        var refused = await node.Write("a", new string('1', most - empty + 1));

        Assert.Equal(new WriteResult.TooLarge(most + 1, most), refused);
        Assert.Equal(before, node.Status.View.Last);
        Assert.IsType<WriteResult.Applied>(await node.Write("a", new string('1', most - empty)));
    }

    [Fact]
    public async Task A_node_whose_port_is_in_use_fails_to_start_and_releases_its_data_directory()
    {
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        var voters = new Dictionary<string, string> { ["n1"] = $"http://127.0.0.1:{((IPEndPoint)taken.LocalEndpoint).Port}" };

        await Assert.ThrowsAsync<IOException>(() => WebNode.Start("n1", Folder, voters));

        taken.Stop();
        await using var node = await WebNode.Start("n1", Folder, voters);
        await node.Until(status => status.Leads);
    }

    /// <summary>Keys that balancers made in that time are forgotten, and let later ones seem forgotten too.</summary>
    [Fact]
    public async Task If_log_timestamps_are_ahead_of_the_clock_the_node_warns_and_writes_through_a_balancer_still_succeed()
    {
        var voters = WebNode.Voters(1);
        foreach (var ahead in (TimeSpan[])[TimeSpan.FromHours(2.7), TimeSpan.FromHours(3)])
        {
            await using var fast = await WebNode.Start("n1", Folder, voters, ahead);
            await fast.Until(status => status.Leads);
            await Forward(fast, ahead);
            Assert.DoesNotContain(fast.Status.Warnings, warning => warning.Contains("ahead", StringComparison.Ordinal));
        }

        await using var node = await WebNode.Start("n1", Folder, voters);
        await node.Until(status => status.Warnings.Any(warning => warning.ContainsAll("3 hours ahead")));
        await Forward(node, TimeSpan.Zero);

        static async Task Forward(WebNode node, TimeSpan ahead) =>
            (await node.Post("/v1/things", "{}", ("Idempotency-Key", IdempotencyKey.ForRelay((DateTimeOffset.UtcNow + ahead).ToUnixTimeMilliseconds())))).Is(201);
    }

    [Fact]
    public async Task Three_nodes_bootstrap_a_cluster_and_replicate_a_write_to_every_node()
    {
        await using var cluster = await WebCluster.Start(3);
        var leader = await cluster.Leader();

        var result = await leader.Write("a", """{"x":1}""", Acks.All);

        var applied = Assert.IsType<WriteResult.Applied>(result);
        Assert.Equal((3, 3), (applied.Acks, applied.Voters));
        foreach (var node in cluster.Nodes)
        {
            Assert.True(await node.Node.WaitForApplied(applied.Position.Index, Limit, Cancelled));
            Assert.Equal("""{"x":1}""", node.Body("a"));
        }
    }

    [Fact]
    public async Task A_follower_that_was_down_catches_up_from_the_log_on_the_leaders_disk()
    {
        await using var cluster = await WebCluster.Start(3, ("Replication:TailBytes", "65536"), ("Replication:BatchBytes", "8192"));
        var leader = await cluster.Leader();
        var away = cluster.Nodes.First(node => node != leader).Name;
        await cluster.Stop(away);
        var body = $$"""{"x":"{{new string('x', 1000)}}"}""";
        var writes = await Task.WhenAll(Enumerable.Range(0, 300).Select(i =>
            leader.Write($"d-{i}", body).AsTask()));
        Assert.All(writes, result => Assert.IsType<WriteResult.Applied>(result));

        var back = await cluster.Start(away);

        await back.Until(status => status.Applied.Index >= leader.Status.Applied.Index);
        Assert.All(Enumerable.Range(0, 300), i => Assert.Equal(body, back.Body($"d-{i}")));
    }

    [Fact]
    public async Task The_cluster_keeps_accepting_writes_when_the_disk_of_its_former_leader_fills_up()
    {
        await using var cluster = await WebCluster.Start(3);
        var leader = await cluster.Leader();
        var name = leader.Name;
        await cluster.Stop(leader.Name);
        var full = await cluster.Start(name, ("Storage:MaxDatabaseBytes", "200000"), ("Storage:Reserve", "0"));
        var body = $$"""{"x":"{{new string('x', 20000)}}"}""";

        for (var i = 0; i < 30; i++)
        {
            var writer = await cluster.AnyLeader();
            var result = await writer.Write($"d-{i}", body);
            Assert.True(i > 0 || result is WriteResult.Applied, $"{result}");
            if (i == 0)
            {
                // While there is room: entries that are saved may leave none to apply them.
                await Eventually.Holds(() => full.Body("d-0") == body);
            }
        }

        await full.Until(status => status.View.OutOfSpace);
        await Eventually.Holds(
            async () => await (await cluster.AnyLeader()).Node.Write(
                WebNode.Put("last", body), Acks.Majority, TimeSpan.FromSeconds(2), Cancelled) is WriteResult.Applied);
        Assert.Equal(body, full.Body("d-0"));
    }

    [Fact]
    public async Task Nodes_of_different_clusters_refuse_each_other_and_both_report_the_error()
    {
        var voters = WebNode.Voters(2);
        foreach (var (name, url) in voters)
        {
            await using var founder = await WebNode.Start(name, Folder, new Dictionary<string, string> { [name] = url });
            await founder.Until(status => status.Leads);
        }

        await using var first = await WebNode.Start("n1", Folder, voters);
        await using var second = await WebNode.Start("n2", Folder, voters);
        await first.Until(status => status.Leads);
        await second.Until(status => status.Leads);
        var header = new Header(new("n2"), second.Status.Disk, second.Status.View.Configuration!.Cluster, new(1));
        var request = new ReadIndexRequest(header with { MaxLevel = ClusterLevel.Newest });
        second.Peers.Send(new(new("n1"), 1, request), append => append, _ => { });

        await first.Until(status => status.LastError.ContainsAll("n2 ", "another cluster"));
        await second.Until(status => status.LastError.ContainsAll("n1 ", "another cluster"));
    }

    [Fact]
    public async Task A_stopped_node_releases_status_waiters_and_refuses_writes_and_linearizable_reads()
    {
        await using var cluster = await WebCluster.Start(3);
        var leader = await cluster.Leader();
        var node = leader.Node;
        var waiting = node.WaitForStatus(_ => false, Limit, Cancelled).AsTask();

        await cluster.Stop(leader.Name);

        Assert.True((await waiting).Draining);
        Assert.IsType<WriteResult.NotLeader>(await node.Write(WebNode.Put("a", "{}"), Acks.Majority, Limit, Cancelled));
        Assert.Null(await node.ConfirmRead(Limit, Cancelled));
    }

    [Fact]
    public async Task A_leader_without_a_majority_steps_down_and_refuses_writes_and_linearizable_reads()
    {
        await using var cluster = await WebCluster.Start(3, ("Replication:QuorumTimeout", "00:00:00.8"), ("Replication:ElectionSilence", "00:00:01"));
        var leader = await cluster.Leader();
        foreach (var other in cluster.Nodes.Where(node => node != leader).ToList())
        {
            await cluster.Stop(other.Name);
        }

        await leader.Until(status => status.View.Role != Role.Leader);

        Assert.IsType<WriteResult.NotLeader>(
            await leader.Write("a"));
        Assert.Null(await leader.Node.ConfirmRead(TimeSpan.FromMilliseconds(200), Cancelled));
    }
}
