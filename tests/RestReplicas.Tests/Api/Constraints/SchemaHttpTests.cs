using RestReplicas.Replication.Pending;
using RestReplicas.Tests.Api.History;
using static RestReplicas.Tests.Api.Constraints.ConstraintRequests;

namespace RestReplicas.Tests.Api.Constraints;

/// <summary>The schema of a collection is stored, and every write obeys it.</summary>
public sealed class SchemaHttpTests(ConstraintNode fixture) : IClassFixture<ConstraintNode>
{
    private const string UpToTen = """{"properties":{"n":{"type":"integer","maximum":10}}}""";
    private const string Increment = """[{"op":"increment","path":"/n","value":1}]""";

    private readonly string _c = $"c{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    private string Url => $"/v1/{_c}/_schema";

    [Fact]
    public async Task A_schema_supports_GET_PUT_and_DELETE_with_ETags_and_conditional_headers()
    {
        (await Node.Get(Url)).IsProblem(404, "not-found").AssertDetailContains("schema");
        var created = (await Node.Put(Url, UpToTen, ("If-None-Match", "*"))).Is(201);
        var read = (await Node.Get(Url)).Is(200);
        Assert.Equal((Url, created["ETag"], UpToTen), (created["Location"], read["ETag"], read.Text));
        (await Node.Get(Url, ("If-None-Match", read["ETag"]!))).Is(304);
        Assert.Contains($$"""{"name":"{{_c}}","count":0}""", (await Node.Get("/v1")).Text, StringComparison.Ordinal);
        Assert.Equal("[]", (await Node.Get($"/v1/{_c}")).Field("items"));

        (await Node.Put(Url, "{}", ("If-None-Match", "*"))).IsProblem(412, "precondition-failed").AssertDetailContains("schema");
        var replaced = await Node.Send("PUT", Url, WebNode.Content("{}", "application/schema+json"), ("If-Match", read["ETag"]!));
        replaced.Is(200);
        (await Node.PutN(_c, "a", 11)).Is(201);

        (await Node.Delete(Url, ("If-Match", read["ETag"]!))).IsProblem(412, "precondition-failed");
        (await Node.Delete(Url, ("If-Match", replaced["ETag"]!))).Is(204);
        (await Node.Delete(Url)).IsProblem(404, "not-found").AssertDetailContains("schema");
    }

    [Fact]
    public async Task Every_kind_of_write_refuses_a_document_that_violates_the_schema()
    {
        (await Node.Put(Url, UpToTen)).Is(201);
        (await Node.PutN(_c, "a", 10)).Is(201);

        (await Node.PutN(_c, "a", 11)).Violates("#/n");
        (await Node.PutN(_c, "b?expires=1d", 11)).Violates("#/n");
        (await Node.PutN(_c, "b?acks=leader", 11)).Violates("#/n");
        (await Node.Post($"/v1/{_c}", N(11))).Violates("#/n");
        (await Node.Merge($"/v1/{_c}/a", N(11))).Violates("#/n");
        (await Node.Patch($"/v1/{_c}/a", Increment)).Violates("#/n");
        var ofPut = (await Node.Batch(PutOf($"{_c}-other", "a", N(11)), PutOf(_c, "b", N(11)), PutOf(_c, "c", N(1)))).Violates("#/n");
        var patch = $$"""{"op":"patch","collection":"{{_c}}","id":"a","patch":{{Increment}}}""";
        var ofPatch = (await Node.Batch(PutOf(_c, "b", N(1)), PutOf(_c, "c", N(1)), patch)).Violates("#/n");

        Assert.Equal(("1", "2"), (ofPut.Field("operation"), ofPatch.Field("operation")));
        Assert.Equal(("a=10", ""), (await Node.Values(_c), await Node.Values($"{_c}-other")));
    }

    [Fact]
    public async Task With_a_schema_a_put_asking_for_only_the_leaders_acknowledgement_gets_201_and_its_expiry_survives_a_patch()
    {
        (await Node.Put(Url, UpToTen)).Is(201);

        (await Node.PutN(_c, "a?expires=1d&acks=leader", 1)).Is(201);
        (await Node.Patch($"/v1/{_c}/a", Increment)).Is(200);

        Assert.NotNull((await Node.Get($"/v1/{_c}/a"))["Expires"]);
    }

    [Fact]
    public async Task A_failed_precondition_gets_412_before_the_schema_is_checked()
    {
        (await Node.Put(Url, UpToTen)).Is(201);

        (await Node.PutN(_c, "a", 11, ("If-Match", "*"))).IsProblem(412, "precondition-failed");
    }

    [Fact]
    public async Task A_schema_violation_response_lists_at_most_ten_errors_and_shortens_overlong_JSON_pointers()
    {
        (await Node.Put(Url, """{"additionalProperties":{"items":{"type":"string"},"additionalProperties":false}}""")).Is(201);

        (await Node.PutN(_c, "a", Numbers(0, 12))).Violates([.. Enumerable.Range(0, 10).Select(i => $"#/n/{i}")]);
        var ofLongName = (await Node.PutN(_c, "a", $$"""{"{{new string('x', 100_000)}}":1}""")).Violates("#/n");

        Assert.InRange(ofLongName.Bytes.Length, 1, 4000);
    }

    [Theory]
    [InlineData("date", "2027-02-28", "2027-02-29")]
    [InlineData("date-time", "2027-02-28T10:00:00Z", "2027-02-28T10:00:00")]
    [InlineData("email", "ann@example.com", "ann")]
    [InlineData("uuid", "123e4567-e89b-42d3-a456-426614174000", "123e4567")]
    [InlineData("ipv4", "anything", null)]
    public async Task The_formats_date_date_time_email_and_uuid_are_validated_and_others_are_ignored(
        string format, string fitting, string? unfitting)
    {
        (await Node.Put(Url, $$$"""{"additionalProperties":{"format":"{{{format}}}"}}""")).Is(201);

        (await Node.PutN(_c, "a", $"\"{fitting}\"")).Is(201);
        if (unfitting is not null)
        {
            (await Node.PutN(_c, "a", $"\"{unfitting}\"")).Violates("#/n");
        }
    }

    [Fact]
    public async Task JSON_Schema_draft_7_is_used_only_if_the_schema_declares_it()
    {
        const string Tuple = """ "properties":{"n":{"items":[{"type":"string"}]}} """;
        (await Node.Put(Url, $"{{{Tuple}}}")).IsProblem(400, "invalid-schema");

        (await Node.Put(Url, $$"""{"$schema":"http://json-schema.org/draft-07/schema#",{{Tuple}}}""")).Is(201);

        (await Node.PutN(_c, "a", "[1,2]")).Violates("#/n/0");
    }

    [Theory]
    [InlineData("""{"type":"int"}""", "#/type")]
    [InlineData("""{"$ref":"other.json"}""", "#/$ref")]
    [InlineData("""{"allOf":[{"$ref":"#"}]}""", "refers to itself")]
    [InlineData("""{"unevaluatedProperties":false}""", "unevaluatedProperties")]
    [InlineData("""{"unevaluatedItems":false}""", "unevaluatedItems")]
    [InlineData("""{"$dynamicRef":"#a"}""", "$dynamicRef")]
    [InlineData("""{"$anchor":"a"}""", "$anchor")]
    [InlineData("""{"items":{"$id":"item"}}""", "$id")]
    [InlineData("""{"pattern":"(a)\\1"}""", "pattern")]
    public async Task A_schema_that_cannot_be_enforced_is_refused_and_the_old_one_stays(string schema, string named)
    {
        (await Node.Put(Url, UpToTen)).Is(201);

        var refusal = (await Node.Put(Url, schema)).IsProblem(400, "invalid-schema");

        Assert.Contains(named, refusal.Field("detail"), StringComparison.Ordinal);
        Assert.Equal(UpToTen, (await Node.Get(Url)).Text);
    }

    [Theory]
    [InlineData("""{"requierd":["n"]}""", "Write required")]
    [InlineData("""{"properties":{"n":{"min_length":1}}}""", "Write minLength")]
    [InlineData("""{"schema":{"required":["n"]}}""", "the schema itself")]
    public async Task A_misspelt_keyword_is_refused_and_annotations_are_accepted(string schema, string advice)
    {
        (await Node.Put(Url, schema)).IsProblem(400, "invalid-schema").AssertDetailContains(advice);

        (await Node.Put(Url, """{"x-requierd":1,"note":"a","nullable":true,"example":1,"format":"uri"}""")).Is(201);
    }

    [Theory]
    [InlineData("^[[:alnum:]]$", "a]", "[A-Za-z0-9]")]
    [InlineData("^[_[:^digit:]]$", "_]", "POSIX")]
    [InlineData("^b{,}$", "b{,}", "without a minimum")]
    [InlineData("^[a-z]{,3}$", "a{,3}", "{0,3}")]
    public async Task A_pattern_of_another_dialect_is_refused_unless_its_schema_is_stored(string pattern, string match, string advice)
    {
        var schema = JsonSerializer.Serialize(new { properties = new { n = new { pattern } } });

        (await Node.Put(Url, schema)).IsProblem(400, "invalid-schema").AssertDetailContains(pattern, advice);

        var stored = new ConstraintChange.PutSchema(_c, Condition: null, Encoding.UTF8.GetBytes(schema));
        await Node.Node.Write(new Command(Key: null, [stored]), Acks.Majority, Eventually.Limit, Cancelled);
        (await Node.Put(Url, schema)).Is(200);
        (await Node.PutN(_c, "a", "\"b\"")).IsProblem(422, "schema-violation");
        (await Node.PutN(_c, "a", $"\"{match}\"")).Is(201);
    }

    [Theory]
    [InlineData("[A-Za-z0-9]{0,3}")]
    [InlineData(@"a\{,3}[{,3}]")]
    [InlineData(@"[\[:alnum:][[:]")]
    public async Task A_pattern_that_only_resembles_another_dialect_is_accepted(string pattern) =>
        (await Node.Put(Url, JsonSerializer.Serialize(new { pattern }))).Is(201);

    [Fact]
    public async Task Filtering_by_schema_validity_selects_the_documents_that_violate_the_schema_in_lists_aggregations_and_patches()
    {
        await Node.FillWith(_c, 4, i => N(9 + i));
        Assert.Equal("", (await ReadWhole("?.valid=false")).JoinItemField("id"));
        var hint = await Eventually.NotNull(async () => (await ReadWhole("?.valid=false")).Field("hint"), () => "there is no hint");
        Assert.Contains("no schema", hint, StringComparison.Ordinal);
        (await Node.Put(Url, UpToTen)).Is(201);
        (await Node.Put($"/v1/{_c}/_indexes/by-n", """{"path":"n"}""")).Is(201);

        Assert.Equal("d0002,d0003", (await ReadWhole("?.valid=false")).JoinItemField("id"));
        Assert.Equal("d0001,d0000", (await ReadWhole("?.valid=true&sort=-n")).JoinItemField("id"));
        Assert.Equal("d0002", (await ReadWhole("?.valid=false&n[lt]=12&fields=m")).JoinItemField("id"));
        Assert.Equal("2", (await ReadWhole("?.valid=false", ("Prefer", "count=exact"))).Field("count"));
        Assert.Equal("2", (await ReadWhole("/_summary?.valid=false")).JoinItemField("count"));
        Assert.Equal("""{"n":23}""", (await ReadWhole("/_summary?.valid=false&sum=n")).JoinItemField("sum"));

        var migration = (await Node.Merge($"/v1/{_c}?.valid=false", N(0))).Is(200);
        Assert.Equal("""{"patched":2,"unfit":0,"next":null}""", migration.Text);
        Assert.Equal("d0000=9 d0001=10 d0002=0 d0003=0", await Node.Values(_c));
        Assert.Equal("d0002,d0003", (await ReadWhole($"?.valid=false&.at={migration["Replica-At"]}")).JoinItemField("id"));
    }

    [Fact]
    public async Task A_document_that_violates_the_schema_can_be_deleted_but_a_patch_that_leaves_it_invalid_gets_422()
    {
        await Node.FillWith(_c, 3, i => N(10 + i));
        (await Node.Put(Url, UpToTen)).Is(201);

        (await Node.Merge($"/v1/{_c}/d0001", """{"m":1}""")).Violates("#/n");
        (await Node.Delete($"/v1/{_c}/d0001")).Is(204);
        Assert.Equal("1", (await Node.Delete($"/v1/{_c}?.valid=false")).Is(200).Field("deleted"));

        Assert.Equal("d0000=10", await Node.Values(_c));
    }

    [Theory]
    [InlineData(".valid=no")]
    [InlineData(".valid[ne]=true")]
    [InlineData("sort=.valid")]
    public async Task The_schema_validity_filter_gets_400_if_used_with_a_non_Boolean_value_with_an_operator_or_as_a_sort_field(
        string query) =>
        (await Node.Get($"/v1/{_c}?{query}")).IsProblem(400, "invalid-request");

    [Fact, Tier(Tier.Full)]
    public async Task A_document_whose_schema_validation_takes_too_long_gets_413()
    {
        (await Node.Put(Url, """{"properties":{"n":{"pattern":"a.{5000}b"}}}""")).Is(201);

        (await Node.PutN(_c, "a", $"\"{new string('a', 200_000)}\"")).IsProblem(413, "too-large").AssertDetailContains("schema");
    }

    [Fact]
    public async Task Large_documents_and_batches_are_validated_against_the_schema()
    {
        (await Node.Put(Url, """{"properties":{"n":{"items":{"maximum":49999}}}}""")).Is(201);

        (await Node.PutN(_c, "a", Numbers(0, 50_000))).Is(201);
        (await Node.PutN(_c, "a", Numbers(1, 50_000))).Violates("#/n/49999");
        var batch = await Node.Batch(Enumerable.Range(0, 100).Select(i => PutOf(_c, $"d{i}", N($"[{49_901 + i}]"))));

        Assert.Equal("99", batch.Violates("#/n/0").Field("operation"));
    }

    [Theory]
    [InlineData(0, 99)]
    [InlineData(70, 99)]
    [InlineData(99, 99)]
    public async Task A_batch_that_is_checked_in_parts_reports_its_first_violation(int first, int second)
    {
        (await Node.Put(Url, UpToTen)).Is(201);

        var refused = await Send(i => i == first || i == second ? 11 : 10);

        Assert.Equal($"{first}", refused.Violates("#/n").Field("operation"));
        (await Send(_ => 10)).Is(200);
        (await Node.Get($"/v1/{_c}/d99")).Is(200);

        Task<TestResponse> Send(Func<int, int> valueOf) =>
            Node.Batch(Enumerable.Range(0, 100).Select(i => PutOf(_c, $"d{i}", N($"{new string(' ', 4000)}{valueOf(i)}"))));
    }

    [Fact]
    public async Task A_retry_with_an_idempotency_key_replays_its_first_outcome_after_the_schema_changes()
    {
        (await Node.PutN(_c, "a", 11, ("Idempotency-Key", $"{_c}-a"))).Is(201);
        (await Node.Put(Url, UpToTen, ("Idempotency-Key", _c))).Is(201);
        (await Node.PutN(_c, "b", 11, ("Idempotency-Key", $"{_c}-b"))).Violates("#/n");

        var written = (await Node.PutN(_c, "a", 11, ("Idempotency-Key", $"{_c}-a"))).Is(201);
        (await Node.Delete(Url)).Is(204);
        var refused = (await Node.PutN(_c, "b", 11, ("Idempotency-Key", $"{_c}-b"))).Violates("#/n");
        var defined = (await Node.Put(Url, UpToTen, ("Idempotency-Key", _c))).Is(201);

        Assert.All([written, refused, defined], answer => Assert.Equal("true", answer["Idempotency-Replayed"]));
        (await Node.Get(Url)).Is(404);
    }

    [Fact]
    public async Task Concurrent_increments_stop_at_the_maximum_in_the_schema()
    {
        (await Node.Put(Url, UpToTen)).Is(201);
        (await Node.PutN(_c, "counter", 0)).Is(201);

        var answers = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => Node.Patch($"/v1/{_c}/counter", Increment)));

        Assert.Equal(10, answers.Count(answer => answer.Status == 200));
        Assert.All(answers.Where(answer => answer.Status != 200), answer => answer.Violates("#/n"));
        Assert.Equal("counter=10", await Node.Values(_c));
    }

    [Fact]
    public async Task A_document_id_that_differs_from_the_schema_route_only_in_letter_case_is_allowed()
    {
        var url = $"/v1/{_c}/_Schema";
        (await Node.Put(Url, UpToTen)).Is(201);

        (await Node.Put(url, N(11))).Violates("#/n");
        (await Node.Put(url, N(1))).Is(201);
        (await Node.Patch(url, Increment)).Is(200);
        Assert.Equal(N(2), (await Node.Get(url)).Text);
        (await Node.Delete(url)).Is(204);

        Assert.Equal(UpToTen, (await Node.Get(Url)).Text);
    }

    [Fact]
    public async Task The_name_of_the_schema_route_is_refused_as_a_document_id_and_as_an_index_name()
    {
        (await Node.Put(Url, UpToTen)).Is(201);

        TestResponse[] answers =
        [
            await Node.Batch(PutOf(_c, "_schema", "{}")),
            await Node.Merge(Url, "{}"),
            await Node.Put($"/v1/{_c}/_indexes/_schema", UniqueN),
            await Node.Delete($"/v1/{_c}/_indexes/_schema"),
        ];

        Assert.All(answers, answer => Assert.InRange(answer.Status, 400, 405));
        Assert.Equal(UpToTen, (await Node.Get(Url)).Text);
    }

    private Task<TestResponse> ReadWhole(string query, params (string, string)[] headers) =>
        Node.ReadAsSinglePage($"/v1/{_c}{query}", headers);
}
