using RestReplicas.Common;
using RestReplicas.Scheduling;
using RestReplicas.Tests.Api.Consistency;
using RestReplicas.Tests.Api.History;
using RestReplicas.Tests.Api.Queries;

namespace RestReplicas.Tests.Api.BulkChanges;

/// <summary>When the guard of bulk changes judges, and by which documents.</summary>
[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public sealed class GuardSampleTests : FolderTest
{
    private const string NotPro = """{"where":{"plan":{"$ne":"pro"}}}""";

    [Theory]
    [InlineData("""{"where":{"late":true,"stauts":{"$ne":"paid"}}}""")]
    [InlineData("""{"where":{"late":true,"status":{"$nin":[]}}}""")]
    [InlineData("""{"filters":"late=true&stauts[ne]=paid"}""")]
    public async Task A_mistake_gets_no_cursor_if_its_first_match_lies_beyond_the_first_page(string body)
    {
        var node = await StartWithSmallSample();

        // Without any match, only the verdict on an empty page can refuse the request.
        (await node.PostQuery("c/_delete", body)).IsProblem(400, "invalid-request");
        (await node.Put("/v1/c/z", """{"late":true,"status":"paid"}""")).Is(201);
        for (var attempt = 0; attempt < 2; attempt++)
        {
            (await node.PostQuery("c/_delete", body, ("Idempotency-Key", "k"))).IsProblem(400, "invalid-request");
        }

        (await node.Get("/v1/c/z")).Is(200);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("z")]
    public async Task A_field_of_only_the_oldest_or_the_newest_document_is_known(string id)
    {
        var node = await StartWithSmallSample();
        (await node.Put($"/v1/c/{id}", """{"plan":"pro"}""")).Is(201);

        Assert.Equal("500", (await node.PostQuery("c/_delete", NotPro)).Is(200).Field("deleted"));
    }

    [Fact]
    public async Task A_field_in_the_middle_is_known_by_the_matches_or_by_an_index()
    {
        const string OfMiddle = """{"where":{".id":{"$prefix":"d025"},"plan":{"$ne":"pro"}},"limit":1}""";
        var node = await StartWithSmallSample();
        (await node.Put("/v1/c/d0255", """{"plan":"free"}""")).Is(200);

        (await node.PostQuery("c/_delete", NotPro)).Is(400);
        Assert.Equal("1", (await node.PostQuery("c/_delete", OfMiddle)).Is(200).Field("deleted"));

        (await node.Put("/v1/c/_indexes/plan", """{"path":"plan"}""")).Is(201);
        await Eventually.Holds(async () => (await node.Get("/v1/c/_indexes/plan")).Field("state") == "ready");
        (await node.PostQuery("c/_delete", """{"where":{"plan":{"$ne":1}}}""")).Is(400).AssertDetailContains("'d0255' has a string");
        Assert.Equal("499", (await node.PostQuery("c/_delete", NotPro)).Is(200).Field("deleted"));
    }

    [Fact]
    public async Task A_busy_node_gives_no_verdict_unless_the_first_matches_decide()
    {
        const string Mistake = """{"where":{"values.a":{"$ne":1}},"limit":1}""";
        var node = Own(await LongTimeoutNode.Start(Folder));
        await node.Fill("c", 2000, $$"""{"plan":"free","values":[{{string.Join(',', Enumerable.Repeat(0, 2000))}}]}""");
        var seats = node.Services.GetRequiredService<Scheduler>().BriefQueries;

        using (await seats.Take(ClientId.OfKey("other"), seats.Seats, Cancelled))
        {
            (await node.PostQuery("c/_delete", Mistake)).Is(429);
            (await node.PostQuery("c/_delete", """{"where":{"values":{"$ne":5}},"limit":1}""")).Is(200);
        }

        (await node.PostQuery("c/_delete", Mistake)).Is(400).AssertDetailContains("1999 documents");
    }

    [Fact]
    public async Task A_change_that_removes_the_only_fitting_value_is_not_judged_again_by_the_next_leader()
    {
        const string First = """{"where":{"plan":{"$ne":"pro"}},"limit":1}""";
        await using var cluster = await WebCluster.Start(3);
        var leader = await cluster.Leader();
        await leader.Fill("c", 500, """{"plan":1}""");
        (await leader.Put("/v1/c/a", """{"plan":"free"}""")).Is(201);
        var first = (await leader.PostQuery("c/_delete", First, ("Idempotency-Key", "k"))).Is(200);

        await cluster.Kill(leader.Name);
        leader = await cluster.Leader();

        (await leader.PostQuery("c/_delete", First)).Is(400);
        Assert.Equal(first.Text, (await leader.PostQuery("c/_delete", First, ("Idempotency-Key", "k"))).Text);
        var rest = $$$"""{"where":{"plan":{"$ne":"pro"}},"cursor":"{{{first.Field("next")}}}"}""";
        Assert.Equal("500", (await leader.PostQuery("c/_delete", rest)).Is(200).Field("deleted"));
    }

    [Fact]
    public async Task A_forwarded_change_is_not_judged_again_after_a_failover_between_its_steps()
    {
        await using var cluster = await WebCluster.Start(3, ("Writes:OnFollower", "Forward"));
        var leader = await cluster.Leader();
        await leader.Fill("c", 4000, """{"plan":1}""");
        (await leader.Put("/v1/c/a", """{"plan":"free"}""")).Is(201);

        var deleting = (await cluster.Follower()).PostQuery("c/_delete", NotPro);
        await leader.Until(_ => deleting.IsCompleted || leader.Reader.Get("c", "a").Document is null);
        await cluster.Kill(leader.Name);

        Assert.Equal("""{"deleted":4001,"next":null}""", (await deleting).Text);
    }

    private async Task<WebNode> StartWithSmallSample()
    {
        var node = Own(await LongTimeoutNode.Start(Folder, ("Documents:MaxScan", "100"), ("Documents:MaxPageSize", "100")));
        await node.Fill("c", 500, """{"status":"paid"}""");
        return node;
    }
}
