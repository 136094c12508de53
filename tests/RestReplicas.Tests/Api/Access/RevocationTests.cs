using Dapper;
using RestReplicas.Storage.Sqlite;
using static RestReplicas.Tests.Api.Access.RevocationRequests;

namespace RestReplicas.Tests.Api.Access;

[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public sealed class RevocationTests : FolderTest
{
    [Fact]
    public async Task A_revoked_key_loses_its_feeds_and_stays_refused_after_a_failover_and_a_restart_without_a_leader()
    {
        await using var cluster = await WebCluster.Start(3, [.. BothKeys, .. WebCluster.LongTimeouts, ("Writes:OnFollower", "Forward")]);
        var follower = await cluster.Follower();
        await follower.Until(status => status.View.Freshness is not null);
        using var feed = await follower.Open("/v1/_changes", Leaver, ("Accept", "text/event-stream"));

        await Eventually.Holds(async () => (await follower.Revoke()).Field("unconfirmed") == "[]");

        await AllRefuse();
        await feed.Content.ReadAsStringAsync(Cancelled).WaitAsync(Eventually.Limit, Cancelled);
        var first = (await cluster.Leader()).Name;
        await cluster.Kill(first);
        await cluster.AnyLeader();
        await AllRefuse();
        await cluster.Stop([.. cluster.Nodes.Select(node => node.Name)]);
        File.Delete(Path.Combine(cluster.Folder, first, "revoked-keys")); // the database alone must do
        await cluster.Start(first);
        await AllRefuse();

        async Task AllRefuse() => Assert.All(await Task.WhenAll(cluster.Nodes.Select(node => node.RefusesLeaver())), Assert.True);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_that_starts_empty_never_serves_a_revoked_key(bool needsSnapshot)
    {
        (string, string)[] shortLog = needsSnapshot ? [("Storage:LogWindowBytes", "65536"), ("Storage:LogBytes", "65536")] : [];
        await using var cluster = await WebCluster.Start(3, [.. BothKeys, WebNode.KeepsLeading, .. shortLog]);
        var leader = await cluster.Leader();
        var away = (await cluster.Follower()).Name;
        await cluster.Kill(away);
        Directory.Delete(Path.Combine(cluster.Folder, away), recursive: true);
        for (var i = 0; i < 30; i++)
        {
            await WriteLarge();
        }

        Assert.Contains(away, (await leader.Revoke()).Is(200).Field("unconfirmed"), StringComparison.Ordinal);
        var revokedAt = leader.Status.Applied.Index;
        await Eventually.Holds(async () => !needsSnapshot || await WriteLarge() > revokedAt);

        var node = await cluster.Start(away);
        await Eventually.Holds(async () =>
        {
            var status = (await node.Get("/v1/things/a?timeout=1", Leaver)).Status;
            Assert.True(status is 307 or 401 or 503, $"{status}");
            return status == 401;
        });
        await Eventually.Holds(async () => (await node.Get("/v1/things/a", Admin)).Status == 200);

        async Task<long> WriteLarge()
        {
            await leader.Write("a", $$"""{"text":"{{new string('x', 200_000)}}"}""");
            return leader.Status.View.Base;
        }
    }

    [Fact]
    public async Task A_node_that_has_never_caught_up_serves_no_data_after_a_restart_either()
    {
        await using var cluster = WebCluster.Empty(2, [.. BothKeys, .. WebCluster.LongTimeouts]);
        var mark = Path.Combine(cluster.Folder, "n1", "catching-up");
        await cluster.Start("n1");
        Assert.True(File.Exists(mark));
        await cluster.Start("n2");
        await Eventually.Holds(() => !File.Exists(mark));
        await cluster.Stop("n1", "n2");
        (await (await cluster.Start("n1")).Get("/v1", Admin)).Is(200);
        await cluster.Stop("n1");

        await File.WriteAllTextAsync(mark, "", Cancelled);
        var node = await cluster.Start("n1");

        (await node.Get("/v1?timeout=1", Admin)).Is(503);
        (await node.Get("/cluster/backup", Admin)).Is(503);
    }

    [Fact]
    public async Task The_list_of_one_follower_reaches_all_nodes_despite_a_bad_line()
    {
        await using var cluster = await WebCluster.Start(3, [.. BothKeys, WebNode.KeepsLeading]);
        var name = (await cluster.Follower()).Name;
        await cluster.Stop(name);

        var follower = await cluster.Start(name, WriteList(Folder, $"<<<<<<< HEAD\r\n{LeaverHash.ToUpperInvariant()} # leaver\r\n"));

        Assert.True(await follower.RefusesLeaver());
        await Task.WhenAll(cluster.Nodes.Select(node => Eventually.Holds(node.HasStoredLeaver)));
        await follower.Until(status => status.Warnings.Any(warning => warning.StartsWith("Line 1 of", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Only_other_keys_that_are_named_clearly_are_revoked()
    {
        var previous = Keys.Of("admin", "b");
        await using var node = await WebNode.StartAlone(Folder, [.. BothKeys, ("Access:Keys:admin:PreviousHash", Keys.Hash(previous))]);
        string[] unclear =
        [
            "", "null", "{}", """{"name":"nobody"}""", """{"name":"leaver","previous":true}""", """{"name":"leaver","previus":true}""",
            """{"hashes":["abc"]}""", """{"hashes":[null]}""",
        ];

        Assert.All(await Task.WhenAll(unclear.Select(body => node.Revoke(body))), answer => answer.Is(400));
        (await node.Revoke("""{"name":"admin"}""")).IsProblem(409, "refused").AssertDetailContains("its own key");
        (await node.Revoke("""{"name":"admin","previous":true}""")).Is(200);

        (await node.Get("/v1", ("X-Api-Key", previous))).Is(401);
        (await node.Get("/v1", Admin)).Is(200);
        (await node.Get("/v1", Leaver)).Is(200);
    }

    [Fact]
    public async Task A_changed_record_is_damage_and_does_not_bring_the_key_back()
    {
        await using var cluster = await WebCluster.Start(1, BothKeys);
        var database = cluster["n1"].Data.Database;
        (await (await cluster.Leader()).Revoke()).Is(200);
        await cluster.Stop("n1");
        using (var connection = SqliteConnections.OpenWriter(database, create: false))
        {
            await connection.ExecuteAsync("UPDATE revocations SET key = upper(key)");
        }

        var node = await cluster.Start("n1");

        Assert.Contains("revoked key", node.Status.Damage, StringComparison.Ordinal);
        Assert.True(await node.RefusesLeaver());
    }
}
