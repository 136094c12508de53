using RestReplicas.Configuration.Loading;
using RestReplicas.Tests.Api.Queries;
using static RestReplicas.Tests.Api.Constraints.ConstraintRequests;

namespace RestReplicas.Tests.Api.Constraints;

/// <summary>POST <c>_validate</c> tries a schema on the stored documents.</summary>
public sealed class ValidationTests(ValidationTests.SmallPages fixture) : IClassFixture<ValidationTests.SmallPages>
{
    private const string UpToTen = """{"properties":{"n":{"maximum":10}}}""";

    private readonly string _collection = $"c{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    private string Url => $"/v1/{_collection}";

    [Fact]
    public async Task An_invalid_document_is_reported_with_the_errors_of_a_write_and_the_schema_is_not_stored()
    {
        await Node.FillNumbered(_collection, 12);

        var page = (await Validate(UpToTen)).Is(200);

        (await Node.Put($"{Url}/_schema", UpToTen)).Is(201);
        var errors = (await Node.PutN(_collection, "d0011", 11)).Violates("#/n").Field("errors");
        Assert.Equal($$"""{"checked":12,"invalid":1,"examples":[{"id":"d0011","errors":{{errors}}}],"next":null}""", page.Text);
        Assert.Equal("0", (await Validate("{}")).Field("invalid"));
    }

    [Fact]
    public async Task Pages_count_each_document_once_and_their_cursor_requires_the_same_schema()
    {
        await Node.FillNumbered(_collection, 1000);
        (await Node.PutN(_collection, "last", 11)).Is(201);

        (await Validate(UpToTen)).IsProblem(422, "needs-index").AssertDetailContains("Prefer: partial");
        var first = (await Node.Post($"{Url}/_validate", $$"""{"schema":{{UpToTen}}}""", QuerySteps.InParts)).Is(200);
        var second = (await Validate(UpToTen, first.Field("next"))).Is(200);

        Assert.Equal(("1000", "989"), (first.Field("checked"), first.Field("invalid")));
        Assert.Equal(10, first.Json.GetProperty("examples").GetArrayLength());
        Assert.Equal(("1", "1", null), (second.Field("checked"), second.Field("invalid"), second.Field("next")));
        Assert.Equal("cursor", (await Validate("{}", first.Field("next"))).IsProblem(400, "invalid-request").Field("parameter"));
    }

    [Fact, Tier(Tier.Full)]
    public async Task Documents_that_are_too_costly_to_check_are_invalid_and_end_the_page_early()
    {
        await Node.FillNumbered(_collection, 1000);
        var doubling = Enumerable.Range(0, 40)
            .Select(i => $$""" "{{i}}":{"allOf":[{"$ref":"#/$defs/{{i + 1}}"},{"$ref":"#/$defs/{{i + 1}}"}]} """);

        var schema = $$"""{"$defs":{"40":{"type":"object"},{{string.Join(',', doubling)}}},"$ref":"#/$defs/0"}""";
        var page = (await Node.Post($"{Url}/_validate?timeout=3000", $$"""{"schema":{{schema}}}""", QuerySteps.InParts)).Is(200);

        Assert.NotNull(page.Field("next"));
        Assert.Equal(page.Field("checked"), page.Field("invalid"));
        Assert.Contains("too much work", page.Field("examples"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_the_documents_that_match_the_filter_are_checked()
    {
        await Node.FillNumbered(_collection, 20);

        var page = await Node.Post($"{Url}/_validate", $$"""{"where":{"n":{"$gt":8} },"filters":"n[lt]=14","schema":{{UpToTen}}}""");

        Assert.Equal(("5", "3"), (page.Is(200).Field("checked"), page.Field("invalid")));
    }

    [Fact]
    public async Task A_schema_gets_its_hint_even_without_documents() => Assert.Equal(
        """{"checked":0,"invalid":0,"examples":[],"next":null,"hint":"These keywords have no effect: nullable."}""",
        (await Validate("""{"nullable":true}""")).Is(200).Text);

    [Fact]
    public async Task A_misspelt_field_or_collection_gets_a_hint()
    {
        await Node.FillNumbered(_collection, 2);

        var ofField = await Node.Post($"{Url}/_validate", """{"schema":{},"where":{"N":1}}""");
        var ofCollection = await Node.Post($"{Url}s/_validate", """{"schema":{}}""");

        Assert.Contains("has a field 'N'", ofField.Field("hint"), StringComparison.Ordinal);
        Assert.Contains($"'{_collection}'", ofCollection.Field("hint"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(64, 200, 201)]
    [InlineData(65, 400, 400)]
    public async Task A_schema_may_be_as_deep_as_in_a_PUT(int levels, int ofValidation, int ofPut)
    {
        var schema = Enumerable.Range(1, levels - 1).Aggregate("{}", (inner, _) => $$"""{"items":{{inner}}}""");

        (await Validate(schema)).Is(ofValidation);
        (await Node.Put($"{Url}/_schema", schema)).Is(ofPut);
    }

    [Theory]
    [InlineData("", "invalid-request", """{"schema": """)]
    [InlineData("{}", "invalid-request", "no 'schema'")]
    [InlineData("""{"schema":"{}"}""", "invalid-request", "a JSON Schema")]
    [InlineData("""{"required":["n"]}""", "invalid-request", "inside 'schema'")]
    [InlineData("""{"schema":{"minimum":"1"}}""", "invalid-schema", "#/minimum")]
    public async Task A_body_without_a_valid_schema_gets_400_with_advice(string body, string type, string advice) =>
        (await Node.Post($"{Url}/_validate?consistency=linearizable", body)).IsProblem(400, type).AssertDetailContains(advice);

    [Fact]
    public async Task The_name_of_the_route_with_a_capital_is_still_an_id()
    {
        (await Node.PutN(_collection, "_Validate", 1)).Is(201);

        Assert.Equal(N(1), (await Node.Get($"{Url}/_Validate")).Text);
        Assert.Equal("POST", (await Node.Get($"{Url}/_validate")).Is(405)["Allow"]);
    }

    private Task<TestResponse> Validate(string schema, string? cursor = null) =>
        Node.Post($"{Url}/_validate", $$"""{"schema":{{schema}},"cursor":{{JsonSerializer.Serialize(cursor)}}}""");

    public sealed class SmallPages : WebNodeFixture
    {
        protected override (string Key, string Value)[] Settings => [History.HistoryRequests.LongReadTimeout, ("Documents:MaxScan", "1000")];
    }
}
