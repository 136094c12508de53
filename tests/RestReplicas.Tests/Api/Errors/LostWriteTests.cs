using RestReplicas.Tests.Api.Http;

namespace RestReplicas.Tests.Api.Errors;

/// <summary>Writes that no majority had, and that the next leader did not keep.</summary>
[Tier(Tier.Full)]
public sealed class LostWriteTests : FolderTest
{
    [Fact]
    public async Task Every_node_reports_the_position_of_a_rolled_back_write_as_lost()
    {
        await using var cluster = await WebCluster.Start(3, WebNode.KeepsLeading, ("Sessions:Cookie", "true"));
        var old = await cluster.Leader();
        var (name, others) = (old.Name, cluster.Nodes.Where(node => node != old).Select(node => node.Name).ToArray());
        await Task.WhenAll(others.Select(cluster.Kill));
        var accepted = (await old.Put("/v1/books/x?acks=leader", "{\"n\":1.0}")).Is(202);
        var position = accepted["Replica-Position"]!;
        Assert.Equal("pending", (await old.Get($"/v1/_positions/{position}")).Field("state"));
        await cluster.Kill(name);

        await Task.WhenAll(others.Select(other => cluster.Start(other)));
        var leader = await cluster.Leader();
        await leader.Put("/v1/books/y", "{}");
        var back = await cluster.Start(name);
        await cluster.Leader();
        foreach (var node in cluster.Nodes)
        {
            await node.CatchesUpWith(leader);
            var lost = (await node.Get($"/v1/books/x?minPosition={position}")).IsProblem(409, "write-lost");
            Assert.Equal(position, lost.Field("position"));
            Assert.Equal("lost", (await node.Get($"/v1/_positions/{position}")).Field("state"));

            // A browser would send its cookie again for ever.
            var without = (await node.Get("/v1/books/x", ("Cookie", SessionCookieTests.Cookie(accepted)))).IsProblem(404, "not-found");
            Assert.NotEqual(SessionCookieTests.Cookie(accepted), SessionCookieTests.Cookie(without));
        }

        var saved = (await back.Get("/cluster/rolled-back")).Is(200).Json;
        var item = Assert.Single(saved.GetProperty("items").EnumerateArray());
        Assert.Equal(position, item.GetProperty("position").GetString());
        Assert.Equal("{\"n\":1.0}", item.GetProperty("changes")[0].GetProperty("body").GetString());
        Assert.False(saved.GetProperty("more").GetBoolean());
        Assert.Empty((await leader.Get("/cluster/rolled-back")).Json.GetProperty("items").EnumerateArray());
    }

    [Fact]
    public async Task A_read_gets_409_write_lost_if_its_minPosition_is_beyond_the_last_entry_of_an_earlier_term()
    {
        Term before;
        await using (var earlier = await WebNode.StartAlone(Folder))
        {
            before = earlier.Node.Status.View.Term;
        }

        await using var node = await WebNode.StartAlone(Folder);
        (await node.Put("/v1/books/x", "{}")).Is(201);
        Assert.True(node.Node.Status.Applied.Term > before);

        (await node.Get($"/v1/books/x?minPosition={new Position(before, 1_000_000)}")).IsProblem(409, "write-lost");
    }
}
