using RestReplicas.Tests.Api.History;

namespace RestReplicas.Tests.Api.Erasures;

public sealed class ErasureTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private const string Ann = "ann@example.org";
    private const string OfAnn = $$"""{"author":"{{Ann}}"}""";
    private const string Erasure = $$"""{"where":{{OfAnn}}}""";

    private static readonly (string, string) ByAnn = ("Replica-Actor", Ann);

    private readonly string _c = $"comments{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    [Fact, Tier(Tier.Full)]
    public async Task Nothing_remains_on_any_node_of_a_document_that_only_the_log_or_one_follower_had()
    {
        var withGaps = WebNode.StaysAtLevel(ClusterLevel.AllVersions - 1);
        await using var cluster = WebCluster.Empty(3, WebNode.KeepsLeading, withGaps, ("Storage:LogWindowBytes", "65536"));
        await cluster.Start("n1", ("History:Keep", "00:00:00"));
        await cluster.Start("n2", ("History:Keep", "00:00:00"));
        var keeper = await cluster.Start("n3");
        while (await cluster.Leader() == keeper)
        {
            await keeper.Send("POST", "/cluster/transfer");
        }

        var leader = await cluster.Leader();
        await CreateAndDelete(leader, "old");
        var old = leader.Status.Applied.Index;
        await Eventually.Holds(async () =>
        {
            await leader.Put("/v1/other/large", $$"""{"text":"{{new string('x', 30_000)}}"}""");
            return cluster.Nodes.All(node => node.Status.View.Base > old);
        });
        var since = await CreateAndDeleteBetweenRestorePoints(leader, keeper);
        string[] urls = [$"/v1/_changes?since={since}", $"/v1/_changes?since={since}&include=document", $"/v1/{_c}/old/_versions"];
        Assert.All(await Task.WhenAll(urls.Select(url => keeper.Get(url))), page => Assert.Matches(Ann, page.Text));

        (await leader.Post($"/v1/{_c}/_erase?timeout=60000", """{"where":{".id":{"$prefix":"o"},"author":{"$not":{"$gt":7}}}}"""))
            .IsProblem(400, "invalid-request").AssertDetailContains("'old' has a string");
        await cluster.Stop("n3");
        (await leader.Post($"/v1/{_c}/_erase", """{"where":{"author":"ann"},"preview":true}"""))
            .IsProblem(504, "unfinished").AssertDetailContains("n3 could not be searched");
        var partial = (await leader.Post($"/v1/{_c}/_erase", Erasure)).IsProblem(409, "unfinished", "unknown");
        Assert.Equal("""["n3"]""", partial.Field("unsearched"));
        partial.AssertDetailContains("n3", "repeat the request");
        await (await cluster.Start("n3")).CatchesUpWith(leader);
        var complete = (await leader.Post($"/v1/{_c}/_erase?timeout=60000", Erasure)).Is(200);

        Assert.Equal("""{"erased":1,"current":0,"unsearched":[],"next":null}""", complete.Text);
        foreach (var node in cluster.Nodes)
        {
            await node.CatchesUpWith(leader);
            Assert.All(await Task.WhenAll(urls.Select(url => node.Get(url))), page => Assert.DoesNotMatch(Ann, page.Is(200).Text));
        }
    }

    [Fact]
    [Tier(Tier.Extended)]
    public async Task A_learner_that_the_leader_has_dropped_is_named_as_unsearched()
    {
        await using var cluster = await WebCluster.Start(1);
        var leader = await cluster.Leader();
        await (await cluster.Start("n2")).CatchesUpWith(leader);
        await cluster.Stop("n2");
        await Eventually.Holds(() => leader.Status.View.Followers is [], () => "the leader drops n2", TimeSpan.FromMinutes(2));

        Assert.Equal("""["n2"]""", (await leader.Post($"/v1/{_c}/_erase", Erasure)).Field("unsearched"));
    }

    [Fact]
    public async Task Current_documents_and_the_history_of_others_stay()
    {
        await Put("edited", OfAnn, """{"author":"nobody"}""", "{}");
        await Put("current", "{}", OfAnn);
        await Put("other", """{"author":"bo"}""", "{}");

        var preview = await Erase($$"""{"where":{{OfAnn}},"preview":true}""");
        Assert.Equal(("0", """["current","edited"]"""), (preview.Field("erased"), preview.Field("ids")));
        Assert.Matches("All earlier versions", preview.Field("hint"));
        Assert.Matches(Ann, await Versions("edited"));

        Assert.Equal("""{"erased":2,"current":1,"unsearched":[],"next":null}""", (await Erase(Erasure)).Counts);
        Assert.Equal(("{}", OfAnn), (await Versions("edited"), await Versions("current")));
        Assert.Equal("""{},{"author":"bo"}""", await Versions("other"));
        var record = (await Node.Get("/cluster/history?event=access")).Text;
        var erasedIds = JsonElement.Parse(record).GetProperty("items").EnumerateArray()
            .Where(step => step.GetRawText().ContainsAll($"{_c}/_erase", "\"ids\":["))
            .SelectMany(step => step.GetProperty("ids").Deserialize<string[]>()!);
        Assert.Equal(["current", "edited"], erasedIds.ToHashSet()); // a slow search takes two steps
        Assert.DoesNotMatch(Ann, record);
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_documents_of_an_emptied_collection_are_erased_in_steps_and_a_previews_cursor_skips_none()
    {
        await Node.Fill(_c, 1300, OfAnn);
        var emptied = await Node.Send("DELETE", $"/v1/{_c}?all=true");
        var cursor = (await Erase($$"""{"where":{{OfAnn}},"preview":true}""")).Field("next");

        Assert.Matches("d1299", (await Erase($$"""{"where":{{OfAnn}},"preview":true,"cursor":"{{cursor}}"}""")).Field("ids"));
        (await Erase($$"""{"where":{{OfAnn}},"cursor":"{{cursor}}"}""")).IsProblem(400, "invalid-request");
        Assert.Equal("1300", (await Erase(Erasure)).Field("erased"));
        Assert.Equal("0", (await Node.UndoRequest(_c, emptied)).Field("restored"));
    }

    [Fact]
    public async Task A_repeated_erasure_is_not_refused_for_a_field_that_the_first_has_erased()
    {
        const string UnlessHeld = """{"where":{"hold":{"$ne":true}}}""";
        await Put("a", """{"hold":false}""");
        (await Node.Send("DELETE", $"/v1/{_c}?.id=a")).Is(200);

        Assert.Equal("1", (await Erase(UnlessHeld)).Field("erased"));
        Assert.Equal("0", (await Erase(UnlessHeld)).Field("erased"));
    }

    [Theory]
    [InlineData("""{"all":true}""", "needs a filter")]
    [InlineData("""{"where":{},"all":true}""", "needs a filter")]
    [InlineData("""{"where":{"autor":{"$ne":"bo"}}}""", "'autor'")]
    [InlineData("""{"filters":"autor[nin]=bo,cy"}""", "'autor'")]
    [InlineData("""{"where":{"author":{"$ne":7}}}""", "has a string")]
    [InlineData("""{"where":{"author":{"$prefix":""}}}""", "\"all\": true")]
    public async Task The_guard_also_protects_documents_that_are_all_deleted(string body, string fact)
    {
        await Node.Fill(_c, 1, OfAnn);
        (await Node.Send("DELETE", $"/v1/{_c}?.id=d0000")).Is(200);

        (await Erase(body)).IsProblem(400, "invalid-request").AssertDetailContains(fact);

        Assert.Equal(OfAnn, await Versions("d0000"));
    }

    private async Task CreateAndDelete(WebNode node, string id)
    {
        (await node.Put($"/v1/{_c}/{id}", OfAnn, ByAnn)).Is(201);
        (await node.Send("DELETE", $"/v1/{_c}/{id}", ByAnn)).Is(204);
    }

    /// <summary>Returns the position before the document.</summary>
    private async Task<Position> CreateAndDeleteBetweenRestorePoints(WebNode leader, WebNode keeper)
    {
        while (true)
        {
            await Task.WhenAll(Enumerable.Range(0, 110).Select(number => leader.Put($"/v1/other/{number}", "{}")));
            var before = leader.Status.Applied;
            await CreateAndDelete(leader, $"brief{before}");
            await keeper.CatchesUpWith(leader);
            if ((await keeper.Get($"/v1/{_c}/brief{before}/_versions")).JoinItemField("version") is "")
            {
                return before;
            }
        }
    }

    /// <summary>Writes in batches, whose versions are always kept.</summary>
    private async Task Put(string id, params string[] versions)
    {
        foreach (var json in versions)
        {
            var put = $$"""{"op":"put","collection":"{{_c}}","id":"{{id}}","document":{{json}}}""";
            (await Node.Post("/v1/_batch", $$"""{"operations":[{{put}}]}""")).Is(200);
        }
    }

    private Task<TestResponse> Erase(string body) => Node.Post($"/v1/{_c}/_erase?timeout=60000", body);

    private async Task<string> Versions(string id) => (await Node.Get($"/v1/{_c}/{id}/_versions")).JoinItemField("document");
}
