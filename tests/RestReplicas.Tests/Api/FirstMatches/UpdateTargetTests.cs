using RestReplicas.Tests.Api.Constraints;
using RestReplicas.Tests.Api.History;
using RestReplicas.Tests.Api.Queries;
using static RestReplicas.Tests.Api.FirstMatches.UpdateRequests;

namespace RestReplicas.Tests.Api.FirstMatches;

/// <summary>An update changes the document and the elements that its request means.</summary>
public sealed class UpdateTargetTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private readonly string _c = $"c{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    private string Url => $"/v1/{_c}/a";

    [Theory, Tier(Tier.Full)]
    [InlineData("uses")]
    [InlineData(".version")]
    public async Task Workers_that_take_the_least_used_document_get_different_ones(string sort)
    {
        await Node.Fill(_c, 3000, """{"uses":0}""");
        var take = $$$$"""{"where":{},"sort":"{{{{sort}}}}","update":{"$inc":{"uses":1}}}""";

        await Parallel.ForAsync(0, 200, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (_, _) =>
            Assert.Equal(1, (await Node.Update(_c, take)).Is(200).Number("uses")));
    }

    [Fact, Tier(Tier.Full)]
    public async Task Many_workers_share_few_documents_and_none_starves()
    {
        await Node.Fill(_c, 3, """{"uses":0}""");

        await Parallel.ForAsync(0, 300, new ParallelOptions { MaxDegreeOfParallelism = 32 }, async (_, _) =>
            (await Node.Update(_c, """{"where":{},"sort":"uses","update":{"$inc":{"uses":1}}}""")).Is(200));

        Assert.Contains("\"uses\":300", (await Node.Get($"/v1/{_c}/_summary?sum=uses")).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("phones", """{"phones":["1","2"]}""", "phones[]")]
    [InlineData("cards.code", """{"cards":[{"code":"1"}]}""", "cards[].code")]
    public async Task An_upsert_whose_index_cannot_see_the_match_names_the_index_that_can(string path, string stored, string needed)
    {
        var upsert = UpsertOf($$"""{"{{path}}":"1"}""");
        (await Node.Put($"/v1/{_c}/_indexes/one", $$"""{"path":"{{path}}","unique":true}""")).Is(201);
        await Node.StoreUnchecked(_c, "a", stored);

        (await Node.Update(_c, upsert)).IsProblem(400, "invalid-request").AssertDetailContains($"'{needed}'");
        (await Node.Batch(OperationOf(_c, upsert))).Is(400);
        (await Node.Update(_c, UpsertOf($$"""{"{{path}}":"9"}"""))).Is(201);

        (await Node.Send("DELETE", $"/v1/{_c}/_indexes/one")).Is(204);
        (await Node.Put($"/v1/{_c}/_indexes/one", $$"""{"path":"{{needed}}","unique":true}""")).Is(201);
        Assert.Equal("a", (await Node.Update(_c, upsert)).Is(200).Field("id"));
    }

    [Fact]
    public async Task A_negated_condition_selects_the_document_and_the_other_one_the_element()
    {
        await Node.Put(Url, """{"choices":[{"dish":"soup","by":["ivo"]},{"dish":"pie","by":[]}]}""");

        (await Vote("ivo")).Is(404);
        (await Vote("una")).Is(200);

        Assert.Equal("""{"choices":[{"dish":"soup","by":["ivo"]},{"dish":"pie","by":["una"]}]}""", (await Node.Get(Url)).Text);

        Task<TestResponse> Vote(string by) => Node.Update(_c, $$$$"""
            {"where":{"choices.dish":"pie","choices.by":{"$ne":"{{{{by}}}}"}},"update":{"$push":{"choices.$.by":"{{{{by}}}}"}}}
            """);
    }

    [Fact]
    public async Task Array_filters_work_in_each_body_and_must_not_lead_to_one_value()
    {
        const string Body = """{"where":{".id":"a"},"update":{"$mul":{"n.$[big]":1.1}},"arrayFilters":[{"big":{"$gt":1}}]}""";
        await Node.Put(Url, """{"n":[1,10,100.00]}""");

        (await Node.Update(_c, Body)).Is(200);
        (await Node.Post($"/v1/{_c}/_patch", Body, ("Idempotency-Key", _c))).Is(200);
        (await Node.Post($"/v1/{_c}/_patch", Body.Replace("$gt", "$lt", StringComparison.Ordinal), ("Idempotency-Key", _c))).Is(422);
        (await Node.Batch(OperationOf(_c, Body))).Is(200);
        (await Node.Update(_c, """{"where":{},"update":{"$set":{"n.$[x]":0,"n.$[]":2}},"arrayFilters":[{"x":1}]}"""))
            .IsProblem(409, "patch-conflict").AssertDetailContains("the same value");

        Assert.Equal("""{"n":[1,13.31,133.10]}""", (await Node.Get(Url)).Text);
    }

    [Fact]
    public async Task The_advice_for_an_upsert_of_an_element_works()
    {
        const string Count = """{"where":{".id":"a","rows.item":"pen"},"update":{"$inc":{"rows.$.n":1}}""";
        (await Node.Update(_c, Count + ""","upsert":true}""")).Is(400).AssertDetailContains("Leave 'upsert' out", "$push", "$ne");

        (await Node.Update(_c, Count + "}")).Is(404);
        var push = UpsertOf("""{".id":"a","rows.item":{"$ne":"pen"}}""", """{"$push":{"rows":{"item":"pen","n":1}}}""");
        (await Node.Update(_c, push)).Is(201);
        (await Node.Update(_c, Count + "}")).Is(200);

        Assert.Equal("""{"rows":[{"item":"pen","n":2}]}""", (await Node.Get(Url)).Text);
    }

    [Fact]
    public async Task The_advice_for_an_upsert_by_an_element_works()
    {
        const string Login = """{"where":{"logins":{"$elemMatch":{"key":"k"}}},"update":{"$inc":{"n":1}}""";
        (await Node.DefineIndex(_c, """{"path":"logins[].key","unique":true}""")).Is(201);
        (await Node.Update(_c, Login + ""","upsert":true}""")).Is(400).AssertDetailContains("$elemMatch", "POST the document");

        (await Node.Update(_c, Login + "}")).Is(404);
        (await Node.Post($"/v1/{_c}", """{"logins":[{"key":"k"}]}""")).Is(201);

        Assert.Equal(1, (await Node.Update(_c, Login + "}")).Number("n"));
    }

    [Fact]
    public async Task The_manuals_forms_of_creating_and_marking_once_keep_the_version()
    {
        const string Mark = """{"where":{".id":"a","marks":{"$ne":"mailed"}},"update":{"$addToSet":{"marks":"mailed"}}}""";
        (await Node.DefineIndex(_c, UniqueName)).Is(201);
        (await Node.Put(Url, """{"name":"ann"}""", ("If-None-Match", "*"))).Is(201);
        var version = (await Node.Update(_c, Mark)).Is(200)["ETag"];

        (await Node.Put(Url, "{}", ("If-None-Match", "*"))).Is(412);
        Assert.Equal("a", (await Node.Post($"/v1/{_c}", """{"name":"ann"}""")).Is(409).Field("holder"));
        (await Node.Update(_c, Mark)).Is(404);

        Assert.Equal(version, (await Node.Get(Url))["ETag"]);
    }
}
