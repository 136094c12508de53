using RestReplicas.Model.Lists;
using RestReplicas.Scheduling;
using RestReplicas.Tests.Api.Consistency;
using RestReplicas.Tests.Api.History;
using RestReplicas.Tests.Api.Queries;

namespace RestReplicas.Tests.Api.BulkChanges;

/// <summary>When the guard of bulk changes judges, and by which documents.</summary>
[Collection(WebClusters.Name)]
[Tier(Tier.Full)]
public sealed class GuardSearchTests : FolderTest
{
    private const string NotPro = """{"where":{"plan":{"$ne":"pro"}}}""";

    [Theory]
    [InlineData("""{"where":{"late":true,"stauts":{"$ne":"paid"}}}""")]
    [InlineData("""{"where":{"late":true,"status":{"$nin":[]}}}""")]
    [InlineData("""{"filters":"late=true&stauts[ne]=paid"}""")]
    public async Task A_mistake_gets_no_cursor_if_its_first_match_lies_beyond_the_first_page(string body)
    {
        var node = await StartWithSmallPages();

        Assert.Equal("0", (await node.PostQuery("c/_delete", body)).Is(200).Field("deleted"));
        (await node.Put("/v1/c/z", """{"late":true,"status":"paid"}""")).Is(201);
        for (var attempt = 0; attempt < 2; attempt++)
        {
            (await node.PostQuery("c/_delete", body, ("Idempotency-Key", "k"))).IsProblem(400, "invalid-request");
        }

        (await node.Get("/v1/c/z")).Is(200);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("d0255x")]
    [InlineData("z")]
    public async Task A_field_of_only_one_document_is_known(string id)
    {
        var node = await StartWithSmallPages();
        (await node.Put($"/v1/c/{id}", """{"plan":"pro"}""")).Is(201);

        (await node.PostQuery("c/_delete", """{"where":{"plan":{"$ne":1}}}""")).Is(400).AssertDetailContains($"'{id}' has a string");
        Assert.Equal("500", (await node.PostQuery("c/_delete", NotPro)).Is(200).Field("deleted"));
    }

    [Theory]
    [InlineData(true, "Open", 400)]
    [InlineData(false, "open", 200)]
    public async Task A_search_that_runs_out_of_time_changes_nothing_and_continues(bool byKey, string excluded, int status)
    {
        var node = Own(await LongTimeoutNode.Start(Folder, ("Documents:MaxScan", "100")));
        await node.Fill("c", 1500, """{"state":"done"}""");
        (await node.Put("/v1/c/z", """{"state":"open"}""")).Is(201);
        var target = $"/v1/c?state[ne]={excluded}&limit=1&timeout=9000";
        (string, string)[] key = byKey ? [("Idempotency-Key", "k")] : [];
        var queries = node.Services.GetRequiredService<QueryRunner>();
        queries.HelpersOf = SlowPages(queries.HelpersOf);

        var unfinished = byKey ? 504 : 409;
        var response = (await node.Send("DELETE", target, null, key)).Is(unfinished);
        while (response.Status == unfinished)
        {
            response.AssertDetailContains("changed 0 documents", "still searching");
            (await node.Get("/v1/c/d0000")).Is(200);
            response = await node.Send("DELETE", byKey ? target : $"{target}&cursor={response.Field("next")}", null, key);
        }

        response.Is(status);
        (await node.Get("/v1/c/d0000")).Is(status == 200 ? 404 : 200);

        static Func<ClientId, IScanHelpers> SlowPages(Func<ClientId, IScanHelpers> helpersOf) => client =>
        {
            Thread.Sleep(500);
            return helpersOf(client);
        };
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

    private async Task<WebNode> StartWithSmallPages()
    {
        var node = Own(await LongTimeoutNode.Start(Folder, ("Documents:MaxScan", "100"), ("Documents:MaxPageSize", "100")));
        await node.Fill("c", 500, """{"status":"paid"}""");
        return node;
    }
}
