using RestReplicas.Api.Cluster;
using RestReplicas.Replication;

namespace RestReplicas.Tests.Api.Cluster;

[Tier(Tier.Full)]
public sealed class CompactionTests : FolderTest
{
    [Fact]
    public async Task The_leader_hands_over_and_no_second_voter_compacts_meanwhile()
    {
        await using var cluster = await WebCluster.Start(3, WebCluster.LongTimeouts);
        var leader = await cluster.Leader();
        var other = await cluster.Follower();
        var disk = leader.Status.Disk;
        Task compacting;
        using (var held = new HeldCopy(leader.Data))
        {
            compacting = Eventually.Holds(async () => (await Compact(leader)).Status == 200);
            await held.Reached;

            (await (await cluster.AnyLeader()).Put("/v1/things/a?timeout=60000", "{}")).Is(201);
            Assert.Equal("pause", (await Compact(other)).Is(409).Field("parameter"));
            (await Compact(leader)).Is(409).AssertDetailContains("busy");
            Assert.Equal("0", (await other.Get("/cluster")).Field("tolerates"));
        }

        await compacting;
        await Eventually.Holds(() => leader.Body("a") is not null);
        Assert.Equal(disk, leader.Status.Disk);
        Assert.EndsWith("gen-2", leader.Data.Generation, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_single_node_compacts_only_with_a_pause_and_with_room_and_keeps_its_history()
    {
        await using var node = await WebNode.StartAlone(Folder);
        (await node.Put("/v1/things/a", """{"n":1}""")).Is(201);
        var deletedAt = (await node.Send("DELETE", "/v1/things?n=1")).Is(200)["Replica-At"];
        for (var i = 0; i < 200; i++)
        {
            await node.Write("b"); // the WAL grows, and the data hardly does
        }

        (await Compact(node)).Is(409).AssertDetailContains("pause for about 2 seconds");
        (await node.Send("POST", "/cluster/compact/n2?pause=true")).Is(409).AssertDetailContains("This node is n1");
        node.Data.Copies.FreeBytes = () => 1000 - WalBytes();
        (await Compact(node, "?pause=true")).IsProblem(507, "storage-full").AssertDetailContains("Nothing was changed");
        Assert.EndsWith("gen-1", node.Data.Generation, StringComparison.Ordinal);

        var disk = WalBytes() + 100_000;
        node.Data.Copies.FreeBytes = () => node.Data.Generation.EndsWith('1') ? disk - WalBytes() : 1L << 40;
        (await Compact(node, "?pause=true")).Is(200);
        await node.Until(status => status.Leads);
        Assert.Equal("""{"n":1}""", (await node.Get($"/v1/things/a?.at={deletedAt}")).Is(200).Text);

        long WalBytes() => new FileInfo($"{node.Data.Database}-wal") is { Exists: true } wal ? wal.Length : 0;
    }

    [Theory]
    [InlineData("n1", true)]
    [InlineData("n2", false)]
    public void A_voter_with_space_does_not_rely_on_one_without(string name, bool isDispensable)
    {
        var nodes = Enumerable.Range(1, 3)
            .Select(number => new ClusterNode($"n{number}") { Voter = true, LagMs = 0, Draining = false, StorageLow = number == 1 });
        var cluster = new ClusterBody("id", name, "n3", LeaderUrl: null, Term: 1, Voters: 3, Quorum: true, Tolerates: 0, [.. nodes]);

        Assert.Equal(isDispensable, CompactionHandler.IsDispensable(cluster, name));
    }

    [Fact]
    public async Task A_node_whose_disk_fills_during_the_copy_goes_on_with_its_old_database()
    {
        await using var node = await WebNode.StartAlone(Folder);
        node.Data.Passed = step => Assert.True(step == "copied" ? throw new IOException("No space left", hresult: 28) : true);

        (await Compact(node, "?pause=true")).IsProblem(507, "storage-full").AssertDetailContains("goes on with the old one");

        (await node.Put("/v1/things/a?timeout=60000", "{}")).Is(201);
        Assert.Equal([Path.Combine(node.Data.Root, "gen-1")], Directory.EnumerateDirectories(node.Data.Root, "gen-*"));
    }

    [Theory]
    [InlineData("Forward", 201)]
    [InlineData("Redirect", 307)]
    public async Task A_compacting_follower_passes_current_reads_and_writes_to_whichever_node_leads(string onFollower, int writeStatus)
    {
        await using var cluster = await WebCluster.Start(
            3, WebNode.KeepsLeading, ("Reads:Current", "true"), ("Writes:OnFollower", onFollower));
        var leader = await cluster.Leader();
        var follower = await cluster.Follower();
        var successor = cluster.Nodes.Except([leader, follower]).Single();
        await follower.CatchesUpWith(leader);
        using var held = new HeldCopy(follower.Data);
        var compacting = Compact(follower, "?pause=true");
        await held.Reached;
        await AssertPassesOn(leader);

        await Eventually.Holds(async () =>
        {
            await leader.Node.Transfer(successor.Status.Name, Cancelled);
            return successor.Status.Leads;
        });
        await follower.Until(status => status.LeaderElsewhere == successor.Status.Address);
        await AssertPassesOn(successor);

        await cluster.Kill(successor.Name);

        // One status without a leader proves nothing: a poll may have timed out, while the next one still found the leader.
        await Eventually.Holds(async () => await follower.Put("/v1/things/c?timeout=100", "{}") is { Status: 503 } refusal
            && refusal.Field("type") == "no-leader"
            && refusal.Field("outcome") == "none");
        Assert.Equal("unknown", (await follower.Get("/v1/things")).Is(200)["Replica-Staleness"]);
        held.Dispose();
        (await compacting).Is(200);

        async Task AssertPassesOn(WebNode to)
        {
            // The first forwarded read has only a second to connect.
            await Eventually.Holds(async () => (await follower.Get("/v1/things?timeout=60000"))["Replica-Node"] == to.Name);
            await to.Write(to.Name);
            (await follower.Get($"/v1/things/{to.Name}?timeout=60000")).Is(200);
            (await follower.Put($"/v1/others/{to.Name}?timeout=60000", "{}")).Is(writeStatus);
        }
    }

    private static Task<TestResponse> Compact(WebNode node, string query = "") => node.Send("POST", $"/cluster/compact/{node.Name}{query}");
}
