using RestReplicas.Tests.Api.History;
using RestReplicas.Tests.Api.Queries;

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
        (await Node.Put($"/v1/{_c}/a", """{"priority":1}""")).Is(201);

        var taken = (await Node.Update(_c, """{"where":{},"sort":"-priorty","update":{"$set":{"taken":true}}}""")).Is(200);

        Assert.Contains("They have 'priority'", taken.Field("hint"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_sort_by_a_name_in_another_style_is_refused_before_a_document_is_changed()
    {
        await Node.Fill(_c, 1, UpdateRequests.Job(1));

        var refusal = await Node.Update(_c, UpdateRequests.Claim.Replace("priority", "Priority", StringComparison.Ordinal));

        refusal.IsProblem(400, "invalid-request").AssertDetailContains("'Priority'", "They have 'priority'.");
        (await Node.Update(_c, UpdateRequests.Claim)).Is(200);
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

    [Fact, Tier(Tier.Full)]
    public async Task Only_an_array_that_could_match_stops_an_upsert_and_the_refusal_names_its_document()
    {
        (await Node.Put($"/v1/{_c}/_indexes/key?timeout=60000", """{"path":"login.id","unique":true}""")).Is(201);
        await Node.Fill(_c, 1500);
        (await Node.Put($"/v1/{_c}/a", """{"login":[]}""")).Is(201);
        (await Node.Put($"/v1/{_c}/b", """{"login":["none"]}""")).Is(201);

        (await Node.Update(_c, UpdateRequests.UpsertOf("""{"login.id":1}"""))).Is(201);

        await Node.StoreUnchecked(_c, "c", """{"login":[{"id":2}]}""");
        (await Node.Update(_c, UpdateRequests.UpsertOf("""{"login.id":2}"""))).Is(400).AssertDetailContains("'c'");
    }
}
