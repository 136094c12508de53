using RestReplicas.Tests.Api.History;

namespace RestReplicas.Tests.Api.FirstMatches;

/// <summary>The document that <c>_update</c> chooses, or creates.</summary>
public sealed class ChosenMatchTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private readonly string _c = $"offers{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    [Fact]
    public async Task Concurrent_updates_never_skip_a_document_that_stays_the_first_match()
    {
        const string Purchase = """{"where":{"stock":{"$gt":0}},"sort":"price,-stock","update":{"$inc":{"stock":-1}}}""";
        (await Node.Put($"/v1/{_c}/cheap", """{"price":10,"stock":30}""")).Is(201);
        (await Node.Put($"/v1/{_c}/fair", """{"price":20,"stock":5000}""")).Is(201);
        (await Node.Put($"/v1/{_c}/dear", """{"price":99,"stock":5000}""")).Is(201);

        var purchases = await Task.WhenAll(Enumerable.Range(0, 60).Select(_ => Node.Update(_c, Purchase)));

        var counts = purchases.CountBy(purchase => purchase.Is(200).Field("id")!).Select(count => $"{count.Key} {count.Value}");
        Assert.Equal(["cheap 30", "fair 30"], counts.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_misspelt_sort_gets_the_hint_of_a_list()
    {
        await Node.Fill(_c, 2, UpdateRequests.Job(1));

        var updated = (await Node.Update(_c, UpdateRequests.Claim.Replace("priority", "priorty", StringComparison.Ordinal))).Is(200);

        Assert.Equal("None of the 2 documents examined has a field 'priorty'. They have 'priority'.", updated.Field("hint"));
        Assert.Null((await Node.Update(_c, UpdateRequests.Claim)).Is(200).Field("hint"));
    }

    [Fact]
    public async Task A_retry_gets_no_hint_about_the_sort_field_that_its_update_removed()
    {
        const string Take = """{"where":{},"sort":"priority","update":{"$unset":{"priority":""}}}""";
        await Node.Fill(_c, 1, UpdateRequests.Job(1));
        var first = (await Node.Update(_c, Take, key: _c)).Is(200);

        var retry = (await Node.Update(_c, Take, key: _c)).Is(200);

        Assert.Null(retry.Field("hint"));
        Assert.Equal(first.Text, retry.Text);
    }

    [Fact]
    public async Task A_retry_without_a_match_gets_no_hint_about_later_documents()
    {
        (await Node.Put($"/v1/{_c}/a", """{"state":"done","priority":1}""")).Is(201);
        (await Node.Update(_c, UpdateRequests.Claim, key: _c)).IsProblem(404, "not-found");
        (await Node.Put($"/v1/{_c}/a", """{"other":1}""")).Is(200);

        var retry = (await Node.Update(_c, UpdateRequests.Claim, key: _c)).IsProblem(404, "not-found");

        Assert.Null(retry.Field("hint"));
    }

    [Theory]
    [InlineData("a", 200)]
    [InlineData("b", 404)]
    public async Task A_retry_keeps_the_hint_about_its_filter(string storedId, int status)
    {
        const string Count = """{"where":{".id":{"$in":["a","x/y"]}},"update":{"$inc":{"n":1}}}""";
        (await Node.Put($"/v1/{_c}/{storedId}", "{}")).Is(201);
        var first = (await Node.Update(_c, Count, key: _c)).Is(status);

        var retry = (await Node.Update(_c, Count, key: _c)).Is(status);

        Assert.Equal("'x/y' cannot be an id, so it selects or excludes no document.", first.Field("hint"));
        Assert.Equal(first.Field("hint"), retry.Field("hint"));
    }

    [Fact, Tier(Tier.Full)]
    public async Task Only_an_array_that_could_match_stops_an_upsert_and_the_refusal_names_its_document()
    {
        (await Node.Put($"/v1/{_c}/_indexes/key?timeout=60000", """{"path":"login.id","unique":true}""")).Is(201);
        await Node.Fill(_c, 1500);
        (await Node.Put($"/v1/{_c}/a", """{"login":[]}""")).Is(201);
        (await Node.Put($"/v1/{_c}/b", """{"login":["none"]}""")).Is(201);

        (await Node.Update(_c, UpdateRequests.UpsertOf("""{"login.id":1}"""))).Is(201);

        (await Node.Put($"/v1/{_c}/c", """{"login":[{"id":2}]}""")).Is(201);
        (await Node.Update(_c, UpdateRequests.UpsertOf("""{"login.id":2}"""))).Is(400).AssertDetailContains("'c'");
    }
}
