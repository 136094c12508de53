using static RestReplicas.Tests.Api.Constraints.ConstraintRequests;

namespace RestReplicas.Tests.Api.Constraints;

/// <summary>The writes that a unique index accepts and refuses.</summary>
public sealed class UniqueWriteTests(ConstraintNode fixture) : IClassFixture<ConstraintNode>
{
    private const string Night = """{"paths":["room","nights[]"],"unique":true,"where":"status[ne]=cancelled"}""";
    private const string Increment = """[{"op":"increment","path":"/n","value":1}]""";

    private readonly string _c = $"c{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    [Fact]
    public async Task Every_kind_of_write_gets_409_for_a_duplicate_unique_value()
    {
        (await Node.DefineIndex(_c)).Is(201);
        (await Node.PutN(_c, "a", 1)).Is(201);
        (await Node.PutN(_c, "b", 0)).Is(201);

        (await Node.PutN(_c, "c", 1)).IsUniqueConflictWith("a");
        (await Node.PutN(_c, "b", 1)).IsUniqueConflictWith("a");
        (await Node.Post($"/v1/{_c}", N(1))).IsUniqueConflictWith("a");
        (await Node.Merge($"/v1/{_c}/b", N(1))).IsUniqueConflictWith("a");
        (await Node.Patch($"/v1/{_c}/b", Increment)).IsUniqueConflictWith("a");
        var batch = (await Node.Batch(DeleteOf(_c, "b"), PutOf(_c, "c", N(7)), PutOf(_c, "d", N(1)))).IsUniqueConflictWith("a");

        Assert.Equal("2", batch.Field("operation"));
        Assert.Equal("a=1 b=0", await Node.Values(_c));
        (await Node.PutN(_c, "e", 7)).Is(201);
        (await Node.PutN($"{_c}-other", "c", 1)).Is(201);
    }

    [Fact]
    public async Task A_unique_value_can_be_reused_once_its_document_is_changed_or_deleted()
    {
        (await Node.DefineIndex(_c)).Is(201);
        (await Node.PutN(_c, "a", 1)).Is(201);
        (await Node.PutN(_c, "a", 1)).Is(200);
        (await Node.PutN(_c, "b", 1)).IsUniqueConflictWith("a");

        (await Node.PutN(_c, "a", 2)).Is(200);
        (await Node.PutN(_c, "b", 1)).Is(201);
        (await Node.Put($"/v1/{_c}/a", "{}")).Is(200);
        (await Node.PutN(_c, "c", 2)).Is(201);
        (await Node.Delete($"/v1/{_c}/b")).Is(204);
        (await Node.PutN(_c, "d", 1)).Is(201);
    }

    [Theory]
    [InlineData("""{"n":"1"}""", true)]
    [InlineData("""{"n":2}""", true)]
    [InlineData("""{"n":true}""", true)]
    [InlineData("""{"n":false}""", true)]
    [InlineData("{}", false)]
    [InlineData("""{"n":null}""", false)]
    [InlineData("""{"n":{"a":1}}""", false)]
    public async Task Only_strings_numbers_and_Booleans_conflict_in_a_unique_index(string document, bool hasValue)
    {
        (await Node.DefineIndex(_c)).Is(201);
        (await Node.PutN(_c, "one", 1)).Is(201);
        (await Node.Put($"/v1/{_c}/a", document)).Is(201);

        var second = await Node.Put($"/v1/{_c}/b", document);

        second.Is(hasValue ? 409 : 201);
        if (hasValue)
        {
            second.IsUniqueConflictWith("a");
        }
    }

    [Theory]
    [InlineData("10", "10.0", 409)]
    [InlineData("10", "1e1", 409)]
    [InlineData("10", "\"10\"", 201)]
    [InlineData("9007199254740993", "9007199254740992", 201)]
    [InlineData("false", "false", 409)]
    [InlineData("\"\"", "\"\"", 409)]
    [InlineData("\"é\"", "\"\\u00e9\"", 409)]
    [InlineData("\"a\"", "\"A\"", 201)]
    [InlineData("\"2027-01-01T00:00:00Z\"", "\"2027-01-01T01:00:00.000+01:00\"", 409)]
    [InlineData("\"2027-01-01T00:00:00Z\"", "\"2027-01-01 01:00:00+01\"", 409)]
    [InlineData("\"2027-01-01T00:00:00Z\"", "\"2027-01-01T00:00:00\"", 201)]
    public async Task Unique_values_conflict_exactly_if_they_sort_as_equal(string first, string second, int status)
    {
        (await Node.DefineIndex(_c)).Is(201);
        (await Node.PutN(_c, "a", first)).Is(201);
        (await Node.PutN(_c, "b", second)).Is(status);
    }

    [Fact]
    public async Task A_unique_index_compares_long_strings_in_full()
    {
        var start = new string('x', 5000);
        (await Node.DefineIndex(_c)).Is(201);
        (await Node.PutN(_c, "a", $"\"{start}a\"")).Is(201);
        (await Node.PutN(_c, "b", $"\"{start}b\"")).Is(201);
        (await Node.PutN(_c, "c", $"\"{start}b\"")).IsUniqueConflictWith("b");
    }

    [Fact]
    public async Task A_case_insensitive_unique_index_ignores_the_case_of_all_letters_and_leaves_filters_case_sensitive()
    {
        (await Node.DefineIndex(_c, """{"path":"n","unique":true,"ignoreCase":true}""")).Is(201);
        (await Node.PutN(_c, "a", "\"Ärz@example.com\"")).Is(201);
        (await Node.PutN(_c, "b", "\"ÄRZ@EXAMPLE.COM\"")).IsUniqueConflictWith("a");
        (await Node.PutN(_c, "c", "\"ärz@example.com\"")).IsUniqueConflictWith("a");

        Assert.Equal("[]", (await Node.Get($"/v1/{_c}?n=ÄRZ@EXAMPLE.COM")).Is(200).Field("items"));
    }

    [Fact]
    public async Task A_partial_compound_unique_index_over_an_array_prevents_double_bookings()
    {
        (await Node.DefineIndex(_c, Night)).Is(201);
        (await Book("a", room: 1, "[1,2,2,3]")).Is(201);
        (await Book("b", room: 2, "[1,2,3]")).Is(201);
        (await Book("c", room: 1, "[4,5]")).Is(201);
        (await Book("d", room: 1, "[0,3]")).IsUniqueConflictWith("a");
        (await Book("d", room: 1, "[0]")).Is(201);

        (await Node.Merge($"/v1/{_c}/a", """{"status":"cancelled"}""")).Is(200);
        (await Book("d", room: 1, "[0,3]")).Is(200);
        (await Node.Merge($"/v1/{_c}/a", """{"status":"paid"}""")).IsUniqueConflictWith("d");

        (await Book("c", room: 1, "[4]")).Is(200);
        (await Book("e", room: 1, "[5]")).Is(201);
        (await Book("f", room: 1, "[4]")).IsUniqueConflictWith("c");

        Task<TestResponse> Book(string id, int room, string nights) =>
            Node.Put($"/v1/{_c}/{id}", $$"""{"room":{{room}},"nights":{{nights}}}""");
    }

    [Theory]
    [InlineData("s=open", "\"open\"", "\"paid\"")]
    [InlineData("s[eq]=1", "1.0", "2")]
    [InlineData("s[ne]=gone", "null", "\"gone\"")]
    [InlineData("s[in]=a,b", "\"b\"", "\"c\"")]
    [InlineData("s=a&s=b", "\"a\"", "\"c\"")]
    [InlineData("s[exists]=true&s[ne]=a%26b", "1", "\"a&b\"")]
    [InlineData("s=2027-01-01T00:00:00Z", "\"2027-01-01T01:00:00+01\"", "\"2027-01-01T01:00:00Z\"")]
    public async Task A_partial_unique_index_covers_the_same_documents_as_a_list_request_with_the_same_filter(
        string where, string inside, string outside)
    {
        (await Node.DefineIndex(_c, $$"""{"path":"n","unique":true,"where":"{{where}}"}""")).Is(201);
        (await Node.Put($"/v1/{_c}/a", $$"""{"n":1,"s":{{inside}}}""")).Is(201);
        (await Node.Put($"/v1/{_c}/b", $$"""{"n":1,"s":{{outside}}}""")).Is(201);
        (await Node.Put($"/v1/{_c}/c", $$"""{"n":1,"s":{{inside}}}""")).IsUniqueConflictWith("a");

        Assert.Equal("a", History.HistoryRequests.JoinItemField(await Node.Get($"/v1/{_c}?{where}"), "id"));
    }

    [Fact]
    public async Task A_document_may_have_at_most_1000_distinct_values_in_a_unique_index()
    {
        (await Node.DefineIndex(_c, UniqueElementsOfN)).Is(201);
        (await Node.PutN(_c, "a", $"{Numbers(0, 1000)[..^1]},0,null]")).Is(201);

        var refusal = (await Node.PutN(_c, "b", Numbers(1000, 1001))).IsProblem(422, "too-many-values").AssertDetailContains("1000");

        Assert.Equal("one", refusal.Field("index"));
        (await Node.PutN(_c, "b", "[1000]")).Is(201);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_batch_may_write_at_most_10000_unique_values()
    {
        (await Node.DefineIndex(_c, UniqueElementsOfN)).Is(201);
        var puts = Enumerable.Range(0, 10).Select(i => PutOf(_c, $"d{i}", N(Numbers(i * 1000, 1000)))).ToList();

        var refusal = (await Node.Batch([.. puts, PutOf(_c, "last", N("[-1]"))])).IsProblem(422, "too-many-values");

        Assert.Equal("10", refusal.Field("operation"));
        (await Node.Batch(puts)).Is(200);
    }

    [Fact]
    public async Task Uniqueness_is_checked_against_the_final_state_of_a_batch()
    {
        (await Node.DefineIndex(_c)).Is(201);
        (await Node.Batch(PutOf(_c, "a", N(1)), PutOf(_c, "b", N(2)))).Is(200);

        (await Node.Batch(PutOf(_c, "a", N(2)), PutOf(_c, "b", N(1)))).Is(200);
        (await Node.Batch(PutOf(_c, "c", N(1)), DeleteOf(_c, "b"))).Is(200);
        var amongNew = (await Node.Batch(PutOf(_c, "x", N(9)), PutOf(_c, "y", N(9)))).IsUniqueConflictWith("x");
        var keptByHolder = (await Node.Batch(PutOf(_c, "x", N(2)), PutOf(_c, "a", N(2)))).IsUniqueConflictWith("a");

        Assert.Equal(("1", "0"), (amongNew.Field("operation"), keptByHolder.Field("operation")));
        (await Node.PutN(_c, "z", 1)).IsUniqueConflictWith("c");
        (await Node.PutN(_c, "z", 2)).IsUniqueConflictWith("a");
    }

    [Fact]
    public async Task A_write_refused_by_one_unique_index_reserves_no_value_in_another()
    {
        (await Node.DefineIndex(_c)).Is(201);
        (await Node.Put($"/v1/{_c}/_indexes/two", """{"path":"m","unique":true}""")).Is(201);
        (await Node.Put($"/v1/{_c}/a", """{"n":1,"m":2}""")).Is(201);

        (await Node.Put($"/v1/{_c}/b", """{"n":2,"m":2}""")).IsUniqueConflictWith("a", index: "two");
        (await Node.Put($"/v1/{_c}/c", """{"n":2,"m":1}""")).Is(201);
    }

    [Fact]
    public async Task Emptying_a_collection_frees_its_unique_values_and_keeps_its_constraints_and_indexes()
    {
        (await Node.DefineIndex(_c)).Is(201);
        (await Node.Put($"/v1/{_c}/_indexes/plain", """{"path":"m"}""")).Is(201);
        (await Node.Put($"/v1/{_c}/_schema", """{"required":["n"]}""")).Is(201);
        await Node.FillNumbered(_c, 3);

        (await Node.Delete($"/v1/{_c}?all=true")).Is(200);

        (await Node.PutN(_c, "a", 2)).Is(201);
        (await Node.PutN(_c, "d0002", 2)).IsUniqueConflictWith("a");
        (await Node.Put($"/v1/{_c}/b", "{}")).IsProblem(422, "schema-violation");
        (await Node.Get($"/v1/{_c}/_indexes/plain")).Is(200);
    }

    [Fact]
    public async Task A_retry_with_an_idempotency_key_replays_its_first_outcome_after_a_unique_value_is_freed_or_taken()
    {
        (await Node.DefineIndex(_c)).Is(201);
        (await Node.PutN(_c, "a", 1, ("Idempotency-Key", $"{_c}-a"))).Is(201);
        (await Node.PutN(_c, "b", 1, ("Idempotency-Key", $"{_c}-b"))).IsUniqueConflictWith("a");
        (await Node.Delete($"/v1/{_c}/a")).Is(204);

        var refused = (await Node.PutN(_c, "b", 1, ("Idempotency-Key", $"{_c}-b"))).IsUniqueConflictWith("a");
        (await Node.PutN(_c, "c", 1)).Is(201);
        var written = (await Node.PutN(_c, "a", 1, ("Idempotency-Key", $"{_c}-a"))).Is(201);

        Assert.Equal(("true", "true"), (refused["Idempotency-Replayed"], written["Idempotency-Replayed"]));
        Assert.Equal("c=1", await Node.Values(_c));
    }

    [Fact]
    public async Task A_write_asking_only_for_the_leaders_acknowledgement_still_waits_for_the_uniqueness_check()
    {
        (await Node.DefineIndex(_c)).Is(201);
        (await Node.PutN(_c, "a?acks=leader", 1)).Is(201);
        (await Node.PutN(_c, "b?acks=leader", 1)).IsUniqueConflictWith("a");
        var batch = BatchOf(PutOf($"{_c}-other", "a", "{}"), PutOf(_c, "b", N(1)));
        (await Node.Post("/v1/_batch?acks=leader", batch)).IsUniqueConflictWith("a");
        (await Node.PutN($"{_c}-other", "a?acks=leader", 1)).Is(202);

        (await Node.Delete($"/v1/{_c}/_indexes/one")).Is(204);
        (await Node.PutN(_c, "b?acks=leader", 1)).Is(202);
    }

    [Fact]
    public async Task Exactly_one_of_many_concurrent_writes_of_the_same_unique_value_succeeds()
    {
        (await Node.DefineIndex(_c)).Is(201);

        var answers = await Task.WhenAll(Enumerable.Range(0, 20).Select(i => Node.PutN(_c, $"d{i}", 1)));

        var winner = Assert.Single(answers, answer => answer.Status == 201).Field("id");
        Assert.All(answers.Where(answer => answer.Status != 201), answer => answer.IsUniqueConflictWith(winner));
    }

    [Fact]
    public async Task Concurrent_increments_get_409_when_the_next_value_would_duplicate_a_unique_value()
    {
        (await Node.DefineIndex(_c)).Is(201);
        (await Node.Batch(PutOf(_c, "counter", N(0)), PutOf(_c, "limit", N(11)))).Is(200);

        var answers = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => Node.Patch($"/v1/{_c}/counter", Increment)));

        Assert.Equal(10, answers.Count(answer => answer.Status == 200));
        Assert.All(answers.Where(answer => answer.Status != 200), answer => answer.IsUniqueConflictWith("limit"));
        Assert.Equal("counter=10 limit=11", await Node.Values(_c));
        (await Node.PutN(_c, "passed", 9)).Is(201);
    }
}
