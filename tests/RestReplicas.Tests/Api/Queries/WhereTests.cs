using RestReplicas.Model.Filters;

namespace RestReplicas.Tests.Api.Queries;

/// <summary>
/// The limits, guards, hints and plans of filters in JSON. What they select is checked in <see cref="GeneratedQueryTests"/>.
/// </summary>
public sealed class WhereTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>, IAsyncLifetime
{
    private readonly string _orders = $"/v1/orders{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    public async ValueTask InitializeAsync()
    {
        await Put(
            "a", """{"mail":"ann@example.org","zip":10,"tags":["vip"],"lines":[{"sku":"tea","size":"S"},{"sku":"cup","size":"L"}]}""");
        await Put("b", """{"mail":"joann@example.org","zip":20,"tags":["new"],"lines":[{"sku":"tea","size":"L"}]}""");
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Theory]
    [InlineData("""{"$expr":{}}""", "/where/$expr", "$expr is not supported")]
    [InlineData("""{"$or":[{"a":1},{"a/b":{"$mod":[2,0]}}]}""", "/where/$or/1/a~1b/$mod", "$mod is not supported")]
    [InlineData("""{"$or":[]}""", "/where/$or", "at least one filter")]
    [InlineData("""{"a":{"$gt":[1]}}""", "/where/a/$gt", "takes a number")]
    [InlineData("""{"a":{"$gt":1,"b":1}}""", "/where/a/b", "either operators or fields")]
    [InlineData("""{"a":{"$regex":"a","$options":"m"}}""", "/where/a/$options", "to ignore case")]
    [InlineData("""{".id":7}""", "/where/.id", "compared with strings")]
    public async Task An_invalid_filter_is_refused_with_its_place(string where, string place, string detail)
    {
        var answer = (await Post("_find", where)).IsProblem(400, "invalid-request").AssertDetailContains(detail);

        Assert.Equal(place, answer.Field("path"));
    }

    [Theory]
    [InlineData(0, 200)]
    [InlineData(1, 400)]
    public async Task A_filter_is_taken_up_to_each_limit_and_refused_beyond_it(int beyond, int status)
    {
        var conditions = Enumerable.Range(0, FilterRules.OfQuery.MaxConditions + beyond).Select(i => $$"""{"f{{i}}":1}""");
        var values = Enumerable.Range(0, FilterRules.MaxValues + beyond);
        var nested = Enumerable.Range(0, FilterRules.OfQuery.MaxDepth + beyond)
            .Aggregate("""{"a":1}""", (inner, _) => $$"""{"$nor":[{{inner}}]}""");

        (await Post("_find", $$"""{"$or":[{{string.Join(',', conditions)}}]}""")).Is(status);
        (await Post("_find", $$$"""{"zip":{"$in":[{{{string.Join(',', values)}}}]}}""")).Is(status);
        (await Post("_find", nested)).Is(status);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_filter_that_takes_too_much_work_for_one_document_is_refused_with_advice_that_works()
    {
        await Put("long", $$"""{"text":"{{new string('x', 900_000)}}"}""");
        var searches = string.Join(',', Enumerable.Range(0, 900).Select(i => $$$"""{"text":{"$like":"y{{{i}}}"}}"""));

        (await Post("_find", $$"""{"$or":[{{searches}}]}""")).IsProblem(400, "invalid-request").AssertDetailContains("'long'");
        (await Post("_delete", $$"""{"$or":[{{searches}}]}""")).IsProblem(400, "invalid-request").AssertDetailContains("'long'");
        Assert.Equal("", IdsOf(await Post("_find", $$"""{".id":{"$ne":"long"},"$or":[{{searches}}]}""")));
    }

    [Theory]
    [InlineData("""{"mial":null}""", "They have 'mail'")]
    [InlineData("""{"$nor":[{"mial":"x"}]}""", "They have 'mail'")]
    [InlineData("""{"_id":{"$nin":["a"]}}""", "\".id\"")]
    [InlineData("""{"lines":{"$elemMatch":{"skuu":{"$ne":"tea"}}}}""", "They have 'lines.sku'")]
    [InlineData("""{".id":{"$nin":[]}}""", "empty $nin")]
    [InlineData("""{"$or":[{"zip":10},{}]}""", "empty alternative")]
    [InlineData("""{"mail":{"$prefix":""}}""", "empty $prefix")]
    [InlineData("""{"mail":{"$regex":""}}""", "empty pattern")]
    [InlineData("""{"mail":{"$regex":".*.*"}}""", "empty pattern")]
    [InlineData("""{"mail":{"$regex":"^(?:)"}}""", "empty pattern")]
    [InlineData("""{"mail":{"$regex":"spam|"}}""", "empty pattern")]
    [InlineData("""{"mail":{"$gte":""}}""", "empty string")]
    [InlineData("""{"lines":{"$elemMatch":{}}}""", "empty $elemMatch")]
    [InlineData("""{"$nor":[{"mail":["a","b"]}]}""", "use $nin")]
    [InlineData("""{"$nor":[{"mail":{"$eq":["a","b"]}}]}""", "use $nin")]
    [InlineData("""{"mail":{"$not":{"$eq":["a","b"]}}}""", "use $nin")]
    [InlineData("""{"mail":{"$nin":[["a","b"],"c"]}}""", "a flat list")]
    [InlineData("""{"mail":{"$ne":["a","b"]}}""", "use $nin")]
    public async Task A_deletion_that_matches_everything_by_mistake_needs_all(string where, string detail)
    {
        (await Post("_delete", where)).IsProblem(400, "invalid-request").AssertDetailContains(detail);
        Assert.Equal("a,b", IdsOf(await Node.Get(_orders)));

        Assert.Equal("2", (await Post("_delete", where, ""","all":true""")).Is(200).Field("deleted"));
    }

    /// <summary>JavaScript sends null for each undefined in an array.</summary>
    [Theory]
    [InlineData("""{".id":{"$nin":[null,null]}}""")]
    [InlineData("""{".version":{"$ne":null}}""")]
    public async Task Null_is_refused_as_a_value_of_metadata_that_every_document_has(string where)
    {
        (await Post("_delete", where)).Is(400).AssertDetailContains("compared with strings");

        Assert.Equal("a,b", IdsOf(await Node.Get(_orders)));
    }

    [Theory]
    [InlineData("^$")]
    [InlineData("^[a-z@.]*$")]
    [InlineData("ann.*")]
    public async Task A_pattern_that_excludes_some_texts_needs_no_confirmation(string pattern)
    {
        await Put("blank", """{"mail":""}""");

        Assert.NotEqual("0", (await Post("_delete", $$$"""{"mail":{"$regex":"{{{pattern}}}"}}""")).Is(200).Field("deleted"));
    }

    [Fact]
    public async Task A_cursor_does_not_confirm_a_deletion_that_matches_everything()
    {
        const string Where = """{".id":{"$nin":[]}}""";
        var cursor = (await Post("_find", Where, ""","limit":1""")).Is(200).Field("next");

        (await Post("_delete", Where, $",\"cursor\":\"{cursor}\"")).IsProblem(400, "invalid-request").AssertDetailContains("empty $nin");
    }

    [Fact]
    public async Task The_deepest_filter_of_a_unique_index_can_be_read_back()
    {
        var deepest = Enumerable.Range(0, FilterRules.OfUniqueIndex.MaxDepth)
            .Aggregate("""{"a":{"$in":[[]]}}""", (inner, _) => $$$"""{"a":{"$all":[{"$elemMatch":{{{inner}}}}]}}""");

        (await Define(deepest)).Is(201);
        (await Define($$"""{"$nor":[{{deepest}}]}""")).IsProblem(400, "invalid-document").AssertDetailContains("8 levels");

        var listed = (await Node.Get($"{_orders}/_indexes")).Is(200).Json.GetProperty("indexes")[0];
        Assert.Equal(deepest, listed.GetProperty("filter").ToString());

        Task<TestResponse> Define(string filter) =>
            Node.Put($"{_orders}/_indexes/deep", $$"""{"path":"mail","unique":true,"filter":{{filter}}}""");
    }

    [Fact]
    public async Task A_deletion_with_ne_spares_an_array_that_has_the_excluded_time_with_another_offset()
    {
        await Put("booked", """{"at":["2026-12-22T01:00:00+01:00"]}""");

        var answer = await Node.Send("DELETE", $"{_orders}?at[ne]=2026-12-22T00:00:00Z");

        Assert.Equal(("2", "booked"), (answer.Is(200).Field("deleted"), IdsOf(await Node.Get(_orders))));
    }

    [Fact]
    public async Task A_range_takes_a_space_in_a_time_for_a_T()
    {
        await Put("spaced", """{"at":"2026-12-22 18:00:00+01"}""");
        await Put("standard", """{"at":"2026-12-22T18:00:00+01"}""");

        Assert.Equal("", IdsOf(await Node.Get($"{_orders}?at[lt]=2026-12-22T00:00:00")));
        Assert.Equal("spaced,standard", IdsOf(await Node.Get($"{_orders}?at[gte]=2026-12-22T00:00:00")));
    }

    [Fact]
    public async Task Too_many_exclusions_in_a_URL_are_refused_with_the_limit_and_nin()
    {
        var exclusions = string.Join('&', Enumerable.Range(0, 17).Select(i => $".id[ne]=d{i}"));

        var answer = (await Node.Get($"{_orders}?{exclusions}")).IsProblem(400, "invalid-request").AssertDetailContains("16", "$nin");

        Assert.DoesNotContain("is written", answer.Field("detail"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"zip":"10"}""", "such as 10, without quotes")]
    [InlineData("""{"mail":"Ann@example.org"}""", "$ieq")]
    [InlineData("""{"lines.skuu":"tea"}""", "They have 'lines.sku'")]
    [InlineData("""{"_id":"a"}""", "\".id\"")]
    public async Task A_filter_without_matches_gets_a_hint(string where, string hint) =>
        Assert.Contains(hint, (await Post("_find", where)).Is(200).Field("hint"), StringComparison.Ordinal);

    [Theory]
    [InlineData("""{"$or":[{"zip":10},{"mail":"joann@example.org"}]}""", "a,b", "zip,mail")]
    [InlineData("""{"$or":[{".id":"a"},{"zip":20}]}""", "a,b", "zip")]
    [InlineData("""{"mail":{"$ieq":"ANN@example.org"}}""", "a", "mail")]
    [InlineData("""{"mail":{"$regex":"^jo"}}""", "b", "mail")]
    [InlineData("""{"lines.sku":"cup"}""", "a", "lines[].sku")]
    [InlineData("""{"lines":{"$elemMatch":{"sku":"tea","size":"L"}}}""", "b", "lines[].sku+lines[].size")]
    public async Task With_indexes_a_filter_reads_only_the_documents_that_match(string where, string ids, string indexes)
    {
        for (var i = 0; i < 30; i++)
        {
            await Put($"other{i}", """{"mail":"other@example.org","zip":30,"lines":[{"sku":"pot","size":"L"}]}""");
        }

        foreach (var (paths, i) in indexes.Split(',').Select((index, i) => (index.Split('+'), i)))
        {
            (await Node.Put($"{_orders}/_indexes/i{i}", JsonSerializer.Serialize(new { paths }))).Is(201);
            await WaitUntilReady($"i{i}");
        }

        var answer = await Post("_find", where);

        Assert.Equal(ids, IdsOf(answer));
        Assert.Contains($"\"{ids.Split(',').Length} documents read, index", answer["Server-Timing"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"path":"lines.sku","unique":true}""", "'lines[].sku'")]
    [InlineData("""{"path":"tags","unique":true}""", "'tags[]'")]
    [InlineData("""{"path":"/mail","unique":true}""", "written with dots: mail")]
    [InlineData("""{"path":"mail","unique":true,"where":"status='active'"}""", "status=active")]
    [InlineData("""{"path":"mail","unique":true,"where":"zip>=1"}""", """{"zip": {"$gte": 1}}""")]
    [InlineData("""{"path":"mail","unique":true,"where":"deleted=False"}""", "deleted=false")]
    public async Task A_unique_index_that_would_enforce_nothing_is_refused(string definition, string advice) =>
        (await Node.Put($"{_orders}/_indexes/only", definition)).IsProblem(400, "invalid-request").AssertDetailContains(advice);

    [Fact]
    public async Task A_unique_index_with_a_filter_for_null_keeps_a_document_whose_field_is_set_to_null()
    {
        (await Node.Put($"{_orders}/_indexes/mail", """{"path":"mail","unique":true,"filter":{"deletedAt":null}}""")).Is(201);
        await Put("gone", """{"mail":"ann@example.org","deletedAt":"2026-12-22"}""");

        (await Node.Put($"{_orders}/gone", """{"mail":"ann@example.org","deletedAt":null}""")).IsProblem(409, "not-unique");
        Assert.Equal("""{"deletedAt":null}""", (await Node.Get($"{_orders}/_indexes/mail")).Field("filter"));
    }

    private static string IdsOf(TestResponse page) =>
        string.Join(',', page.Is(200).Json.GetProperty("items").EnumerateArray().Select(item => item.GetProperty("id").GetString()));

    private async Task Put(string id, string document) => (await Node.Put($"{_orders}/{id}", document)).Is(201);

    private Task<TestResponse> Post(string route, string where, string more = "") =>
        Node.Post($"{_orders}/{route}", $$"""{"where":{{where}}{{more}}}""");

    private async Task WaitUntilReady(string index)
    {
        while ((await Node.Get($"{_orders}/_indexes/{index}")).Field("state") != "ready")
        {
            await Task.Delay(10, TestContext.Current.CancellationToken);
        }
    }
}
