namespace RestReplicas.Tests.Api.Queries;

/// <summary>Queries in JSON as people write them who know MongoDB, Prisma or SQL.</summary>
public sealed class ForeignHabitTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>, IAsyncLifetime
{
    private const string Order = """{"status":"open","total":20,"paid":true,"tags":["vip"],"lines":[{"sku":"tea"}]}""";

    private readonly string _orders = $"/v1/orders{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    public async ValueTask InitializeAsync()
    {
        (await Node.Put($"{_orders}/a", Order)).Is(201);
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Theory]
    [InlineData("""{"$set":{"status":"paid"}}""", "would store $set as a field")]
    [InlineData("""{"status":"paid","$inc":{"total":1}}""", "would store $inc as a field")]
    [InlineData("""{"op":"increment","path":"/total","value":1}""", "A JSON Patch is an array")]
    public async Task A_patch_that_would_store_its_instructions_as_fields_is_refused(string patch, string advice)
    {
        var answer = await Node.Post($"{_orders}/_patch", $$"""{"all":true,"patch":{{patch}}}""");

        Assert.Equal("/patch", answer.IsProblem(400, "invalid-patch").AssertDetailContains(advice).Field("path"));
        Assert.Equal(Order, (await Node.Get($"{_orders}/a")).Text);
    }

    [Theory]
    [InlineData("""{"$type":"order"}""")]
    [InlineData("""{"op":"add","path":"docs/a.md"}""")]
    [InlineData("""[{"op":"add","path":"/$set","value":1}]""")]
    public async Task A_patch_can_store_fields_that_resemble_instructions(string patch) =>
        Assert.Equal("1", (await Node.Post($"{_orders}/_patch", $$"""{"all":true,"patch":{{patch}}}""")).Is(200).Field("patched"));

    [Theory]
    [InlineData("_find", """{"filter":{"total":1}}""", "The filter is named 'where'.")]
    [InlineData("_find", """{"filters":{"total":1}}""", "A filter in JSON is named 'where'.")]
    [InlineData("_find", """{"projection":{"total":1}}""", "in 'fields'")]
    [InlineData("_find", """{"skip":5}""", "'next' as 'cursor'")]
    [InlineData("_find", """{"count":true}""", "Prefer: count=exact")]
    [InlineData("_find", """{"group":"status"}""", "at _summary")]
    [InlineData("_find", """{"where":{"total[gt]":1}}""", """{"total": {"$gt": 10}}""")]
    [InlineData("_find", """{"where":{"lines[0].sku":"tea"}}""", "lines.0.sku")]
    [InlineData("_summary", """{"fields":"count"}""", "takes only these fields")]
    [InlineData("_patch", """{"$set":{}}""", "belong in 'update'")]
    [InlineData("_delete", """{"preview":true}""", "to _find")]
    public async Task A_field_of_another_API_is_refused_with_what_to_write(string route, string body, string advice)
    {
        var answer = (await Node.Post($"{_orders}/{route}", body)).IsProblem(400, "invalid-request").AssertDetailContains(advice);

        Assert.DoesNotContain("belong inside", answer.Field("detail"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("total[$gt]=1", "A comparison is written total[gt]=….")]
    [InlineData("status[$nin]=a,b", "status[nin]=….")]
    [InlineData("status[ieq]=OPEN", """{"where": {"status": {"$ieq": …}}}.""")]
    [InlineData("tags[$size]=1", """{"where": {"tags": {"$size": …}}}.""")]
    [InlineData("shirt[size]=1", "is written shirt.size.")]
    public async Task An_operator_of_JSON_filters_in_a_URL_is_refused_with_what_to_write(string query, string advice)
    {
        var answer = (await Node.Get($"{_orders}?{query}")).IsProblem(400, "invalid-request");

        Assert.EndsWith(advice, answer.Field("detail"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"total":{"gt":10}}""", "Operators begin with $")]
    [InlineData("""{"status":["open","paid"]}""", "use $in")]
    [InlineData("""{"OR":[{"status":"open"}]}""", "combined with $or")]
    [InlineData("""{"paid":1}""", "true or false in 'paid'")]
    [InlineData("""{"tags":["vip"],"total":"20"}""", "such as 20, without quotes")]
    public async Task A_filter_in_another_dialect_gets_a_hint(string where, string hint) =>
        AssertHint(hint, (await Node.Post($"{_orders}/_find", $$"""{"where":{{where}}}""")).Is(200));

    [Theory]
    [InlineData("DELETE", "to the collection's _delete")]
    [InlineData("PATCH", "to _patch")]
    public async Task A_change_with_its_filter_in_the_body_of_the_wrong_method_is_told_the_route(string method, string advice)
    {
        var answer = await Node.Send(method, _orders, WebNode.Content("""{"where":{"total":1}}""", "application/json"));

        answer.IsProblem(400, "invalid-request").AssertDetailContains(advice);
    }

    [Fact]
    public async Task A_filter_in_the_body_of_a_DELETE_is_found_in_any_case()
    {
        var body = WebNode.Content("""{"Where":{"paid":false}}""", "application/json");

        (await Node.Send("DELETE", $"{_orders}?total[gt]=0", body)).IsProblem(400, "invalid-request").AssertDetailContains("_delete");
    }

    [Fact]
    public async Task A_stored_date_with_an_impossible_month_does_not_excuse_a_cutoff_that_is_no_time()
    {
        (await Node.Put($"{_orders}/odd", """{"due":"2026-38-04"}""")).Is(201);

        (await Node.Post($"{_orders}/_delete", """{"where":{"due":{"$lt":"undefined"}}}""")).IsProblem(400, "invalid-request");
    }

    [Fact]
    public async Task A_condition_on_a_field_that_no_document_has_yet_is_confirmed_without_selecting_all()
    {
        const string Where = """{"status":"paid","deletedAt":null}""";
        (await Node.Put($"{_orders}/b", """{"status":"paid"}""")).Is(201);
        (await Node.Put($"{_orders}/_indexes/deleted", """{"path":"deletedAt"}""")).Is(201);

        var refusal = (await Node.Post($"{_orders}/_delete", $$"""{"where":{{Where}}}""")).IsProblem(400, "invalid-request");
        var confirmed = (await Node.Post($"{_orders}/_delete", $$"""{"where":{{Where}},"all":true}""")).Is(200);

        refusal.AssertDetailContains("No document has a field", "other conditions still apply");
        Assert.Equal("1", confirmed.Field("deleted"));
    }

    [Theory]
    [InlineData("""{"path":"lines.sku"}""", "index lines[].sku.")]
    [InlineData("""{"paths":["status","tags"]}""", "index tags[].")]
    [InlineData("""{"path":"total","unique":true,"filter":{"stauts":"open"}}""", "They have 'status'.")]
    [InlineData("""{"path":"total","unique":true,"where":"deletedAt=null"}""", """{"deletedAt": null}""")]
    public async Task An_index_that_leaves_out_what_was_meant_is_shown_with_a_hint(string definition, string hint)
    {
        (await Node.Put($"{_orders}/_indexes/only", definition)).Is(201);

        var answer = await Node.Get($"{_orders}/_indexes/only");

        AssertHint(hint, answer);
    }

    [Theory]
    [InlineData("lines[].sku")]
    [InlineData("lines.0.sku")]
    [InlineData("status")]
    public async Task An_index_whose_path_fits_the_documents_gets_no_hint(string path)
    {
        (await Node.Put($"{_orders}/_indexes/only", $$"""{"path":"{{path}}"}""")).Is(201);

        var answer = await Node.Get($"{_orders}/_indexes/only");

        Assert.False(answer.Json.TryGetProperty("hint", out _), answer.Text);
    }

    private static void AssertHint(string expected, TestResponse answer) =>
        Assert.Contains(expected, answer.Field("hint"), StringComparison.Ordinal);
}
