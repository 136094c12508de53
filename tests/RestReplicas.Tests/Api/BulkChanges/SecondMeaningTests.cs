using RestReplicas.Tests.Api.History;
using RestReplicas.Tests.Api.Queries;

namespace RestReplicas.Tests.Api.BulkChanges;

/// <summary>A request is refused if a stored document shows that its filter has a second meaning.</summary>
public sealed class SecondMeaningTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>, IAsyncLifetime
{
    private const string AllIds = "100,20,3,ann~40example.org";

    private readonly string _c = $"cards{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    public async ValueTask InitializeAsync()
    {
        await Put("3", """{"owner":"ann","status":"open","email":"ann+shop@example.org","limit":500,"paid":true}""");
        await Put("20", """{"owner":"ann","status":"paid","email":"bo@example.org","limit":900,"paid":false}""");
        await Put("100", """{"owner":"bo","status":"void","lines":[{"sku":"Tea"}]}""");
        await Put("ann~40example.org", """{"owner":"cy","status":"void","all":false}""");
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Theory]
    [InlineData("status[ne]=open,paid", "status[nin]=open,paid", "20,3")]
    [InlineData(".id[ne]=3,20", ".id[nin]=3,20", "20,3")]
    [InlineData("status[in]=(open,paid,sent)", "status[in]=open,paid,sent", "100,ann~40example.org")]
    [InlineData("owner=ann&limit=500", "limit[eq]=500", "100,20,ann~40example.org")]
    public async Task The_advised_filter_deletes_what_was_meant(string filter, string advice, string left)
    {
        (await Delete(filter)).IsProblem(400, "invalid-request").AssertDetailContains(advice, "all=true");
        Assert.Equal(AllIds, await Ids());

        (await Delete(advice)).Is(200);
        Assert.Equal(left, await Ids());
    }

    [Theory]
    [InlineData("status[ne]=Open", "'3'", 4)]
    [InlineData("status[ne]=open%0D", "'3'", 4)]
    [InlineData("status[ne]=Open,Paid", "another spelling", 4)]
    [InlineData("email[ne]=ann+shop@example.org", "%2B", 4)]
    [InlineData("email[nin]=bo@example.org,ann+shop@example.org", "%2B", 3)]
    [InlineData(".id[lt]=20", "100 is below 20", 1)]
    [InlineData("owner=ann&limit=500", "'limit'", 2)]
    public async Task A_change_by_such_a_filter_needs_all(string filter, string fact, int confirmed)
    {
        (await Node.Merge($"/v1/{_c}?{filter}", """{"x":1}""")).IsProblem(400, "invalid-request").AssertDetailContains(fact);
        (await Delete(filter)).IsProblem(400, "invalid-request").AssertDetailContains(fact);
        Assert.Equal(AllIds, await Ids());

        Assert.Equal($"{confirmed}", (await Delete($"{filter}&all=true")).Is(200).Field("deleted"));
    }

    [Theory]
    [InlineData("""{"status":{"$ne":"Open"}}""")]
    [InlineData("""{"$nor":[{"status":"OPEN"}]}""")]
    [InlineData("""{"lines":{"$elemMatch":{"sku":{"$ne":"tea"}}}}""")]
    [InlineData("""{".id":{"$nin":["ann@example.org"]}}""")]
    [InlineData("""{".id":{"$gte":"20"}}""")]
    public async Task A_filter_in_JSON_is_judged_too(string where)
    {
        (await Node.PostQuery($"{_c}/_delete", $$"""{"where":{{where}}}""")).IsProblem(400, "invalid-request");

        Assert.Equal(AllIds, await Ids());
    }

    [Theory]
    [InlineData("status[ne]=sent,lost", 4)]
    [InlineData("status[ne]=%22open,paid%22", 4)]
    [InlineData("owner=bo&status[ne]=Open", 1)]
    [InlineData("owner=bo&limit=500", 1)]
    [InlineData(".id[lt]=020", 0)]
    [InlineData("limit[eq]=900&limit=1", 1)]
    public async Task Without_such_a_document_the_filter_is_accepted(string filter, int deleted) =>
        Assert.Equal($"{deleted}", (await Delete(filter)).Is(200).Field("deleted"));

    [Fact]
    public async Task A_patch_may_correct_the_spelling_of_the_value_that_it_excludes() =>
        Assert.Equal("2", (await Node.Merge($"/v1/{_c}?owner=ann&status[ne]=Open", """{"status":"Open"}""")).Is(200).Field("patched"));

    [Theory]
    [InlineData(900, 600)]
    [InlineData(111_000, 89_500)] // 100,500 ids precede it as strings
    public async Task A_document_beyond_the_first_step_is_found(int count, int kept)
    {
        var documents = Enumerable.Range(0, count).Select(i => i == kept ? """{"state":"Kept"}""" : """{"state":"old"}""");
        await Node.StoreNumbered(_c, documents);

        (await Delete("state[ne]=kept&timeout=60000")).IsProblem(400, "invalid-request").AssertDetailContains($"'{kept:D5}'");
    }

    [Theory]
    [InlineData("status[ne]=open,paid", "status[nin]=open,paid")]
    [InlineData("status[in]=[open,paid,sent]", "status[in]=open,paid,sent")]
    [InlineData("email[ne]=ann+shop@example.org", "%2B")]
    [InlineData("paid[ne]=True", "paid[ne]=true")]
    [InlineData("paid[nin]=0", "paid[nin]=false")]
    public async Task A_read_by_such_a_filter_is_refused(string filter, string advice)
    {
        (await Node.GetQuery($"{_c}?{filter}")).IsProblem(400, "invalid-request").AssertDetailContains(advice);
        (await Node.GetQuery($"{_c}/_summary?{filter}")).IsProblem(400, "invalid-request").AssertDetailContains(advice);
    }

    [Fact]
    public async Task A_read_compares_ids_as_strings() =>
        Assert.Equal("100", (await Node.GetQuery($"{_c}?.id[lt]=20")).JoinItemField("id"));

    [Fact]
    public async Task All_beside_a_filter_never_empties_the_collection_and_never_hides_a_condition()
    {
        (await Delete("owner=ann&all=true&keep=indexes")).IsProblem(400, "invalid-request");
        (await Delete("all=true&limit=1")).IsProblem(400, "invalid-request");
        (await Delete("owner=cy&all=true")).IsProblem(400, "invalid-request").AssertDetailContains("all[eq]=true");

        Assert.Equal("2", (await Delete("owner=ann&all=true")).Is(200).Field("deleted"));
        Assert.Equal("100,ann~40example.org", await Ids());
    }

    [Fact]
    public async Task The_cursor_of_a_list_does_not_skip_the_guard()
    {
        const string Where = """ "where":{"stauts":{"$ne":"paid"}} """;
        var cursor = (await Node.PostQuery($"{_c}/_find", $$"""{{{Where}},"limit":1}""")).Is(200).Field("next");

        (await Node.PostQuery($"{_c}/_delete", $$"""{{{Where}},"cursor":"{{cursor}}"}""")).Is(400).AssertDetailContains("'stauts'");

        Assert.Equal(AllIds, await Ids());
    }

    [Theory]
    [InlineData(".at", "Replica-At")]
    [InlineData(".request", "Replica-Request")]
    public async Task The_cursor_of_a_preview_continues_only_the_preview(string parameter, string header)
    {
        var restore = $"/v1/{_c}/_restore?{parameter}={(await Delete("status[exists]=true")).Is(200)[header]}";
        var cursor = (await Node.Send("POST", $"{restore}&preview=true&limit=1&all=true&status[ne]=x")).Is(200).Field("next");
        var continued = $"{restore}&status[ne]=x&cursor={cursor}";

        (await Node.Send("POST", continued)).IsProblem(400, "invalid-request").AssertDetailContains("preview");

        Assert.Equal("20,3,ann~40example.org", (await Node.Send("POST", $"{continued}&preview=true")).JoinItemField("id"));
        Assert.Equal("", await Ids());
    }

    [Theory]
    [InlineData("", "&limit=100", 2)]
    [InlineData("&limit=100", "", 2)]
    [InlineData("&limit=1", "&limit=1", 1)]
    [InlineData("&limit=1", "&limit=100", 2)]
    [InlineData("&limit=1", "", 2)]
    public async Task A_retry_with_another_limit_changes_no_document_again(string first, string second, int patched)
    {
        (await Increment(first)).Is(200);

        var retry = (await Increment(second)).Is(200);

        var sums = (await Node.GetQuery($"{_c}/_summary?sum=credit")).PageItems();
        Assert.Equal(($"{patched}", patched), (retry.Field("patched"), sums.SumOfTotals("credit")));

        Task<TestResponse> Increment(string limit) => Node.Send(
            "PATCH", $"/v1/{_c}?status=void{limit}", WebNode.Content("""{"$inc":{"credit":1}}"""), ("Idempotency-Key", _c));
    }

    [Theory]
    [InlineData("all=true")]
    [InlineData("status=void&all=true")]
    public async Task A_list_refuses_the_parameter_that_confirms_a_deletion(string query)
    {
        await Put("notice", """{"all":true}""");

        (await Node.Get($"/v1/{_c}?{query}")).IsProblem(400, "invalid-request").AssertDetailContains("all[eq]=true");

        Assert.Equal("notice", (await Node.Get($"/v1/{_c}?all[eq]=true")).JoinItemField("id"));
    }

    private async Task Put(string id, string json) => (await Node.Put($"/v1/{_c}/{id}", json)).Is(201);

    private Task<TestResponse> Delete(string query) => Node.Send("DELETE", $"/v1/{_c}?{query}");

    private async Task<string> Ids() => (await Node.Get($"/v1/{_c}")).JoinItemField("id");
}
