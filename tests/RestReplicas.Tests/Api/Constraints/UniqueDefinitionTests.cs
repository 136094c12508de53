using static RestReplicas.Tests.Api.Constraints.ConstraintRequests;

namespace RestReplicas.Tests.Api.Constraints;

/// <summary>Unique indexes are defined, checked against the stored documents, and deleted.</summary>
public sealed class UniqueDefinitionTests(ConstraintNode fixture) : IClassFixture<ConstraintNode>
{
    /// <summary>More documents than two steps check.</summary>
    private const int Many = 450;

    private readonly string _c = $"c{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData("""{"path":"n","where":"s=1"}""", "", "unique")]
    [InlineData("""{"path":"n","ignoreCase":true,"unique":false}""", "", "unique")]
    [InlineData("""{"path":"n","unique":"true"}""", "/unique", "true or false")]
    [InlineData("""{"path":"n","uniqe":true}""", "", "unique")]
    [InlineData("""{"unique":true}""", "", "path")]
    [InlineData("""{"path":".id","unique":true}""", "", ".id")]
    [InlineData("""{"paths":["a[]","b[]"],"unique":true}""", "/paths", "[]")]
    [InlineData("""{"path":"n","unique":true,"where":{"s":1}}""", "/where", "string")]
    [InlineData("""{"path":"n","unique":true,"where":"s[gt]=1"}""", "/where", "eq, ne, in, exists")]
    [InlineData("""{"path":"n","unique":true,"where":"s!=gone"}""", "/where", "[ne]")]
    [InlineData("""{"path":"n","unique":true,"where":"s"}""", "/where", "[ne]")]
    [InlineData("""{"path":"n","unique":true,"where":".id=a"}""", "/where", "field of the document")]
    [InlineData("""{"path":"n","unique":true,"where":".valid=true"}""", "/where", "field of the document")]
    [InlineData("""{"path":"n","unique":true,"where":"s[]=1"}""", "/where", "without []")]
    [InlineData("""{"path":"n","unique":true,"where":"s=%ff"}""", "/where", "%25")]
    [InlineData("""{"path":"n","unique":true,"where":"s=5%"}""", "/where", "%25")]
    [InlineData("""{"path":"n","unique":true,"where":"[a,b]=1"}""", "/where", "one field")]
    public async Task An_invalid_unique_index_definition_gets_400_with_the_path_of_the_error(string definition, string path, string advice)
    {
        var refusal = (await Node.DefineIndex(_c, definition)).Is(400);

        Assert.Equal(path, refusal.Field("path"));
        Assert.Contains(advice, refusal.Field("detail"), StringComparison.Ordinal);
        (await Node.Index(_c)).Is(404);
    }

    [Fact]
    public async Task Reading_a_unique_index_returns_its_paths_its_filter_condition_and_its_case_sensitivity()
    {
        var created = (await Node.DefineIndex(_c, """{"paths":["a","b[]"],"unique":true,"ignoreCase":true,"where":"s[ne]=x"}""")).Is(201);

        var index = (await Node.Index(_c)).Is(200);

        Assert.Equal($"/v1/{_c}/_indexes/one", created["Location"]);
        Assert.Equal(("""["a","b[]"]""", "s[ne]=x"), (index.Field("paths"), index.Field("where")));
        Assert.Equal(("True", "True"), (index.Field("unique"), index.Field("ignoreCase")));
    }

    [Fact]
    public async Task An_equivalent_unique_index_definition_keeps_the_existing_version()
    {
        var first = (await Node.DefineIndex(_c, """{"path":"n","unique":true,"where":"a[ne]=1&b=x+y"}""")).Is(201);

        (await Node.DefineIndex(_c, """{"paths":["n"],"unique":true,"ignoreCase":null,"where":"b[eq]=x%20y&a[ne]=1"}""")).Is(200);

        Assert.Equal(first.Field("version"), (await Node.Index(_c)).Field("version"));
    }

    [Theory]
    [InlineData("""{"path":"login","unique":true}""", true)]
    [InlineData("""{"path":"email","unique":true,"where":"deletedAt=null"}""", true)]
    [InlineData("""{"path":"email","unique":true}""", false)]
    public async Task A_unique_index_for_which_no_stored_document_has_a_value_gets_a_hint(string definition, bool hasHint)
    {
        (await Node.Put($"/v1/{_c}/a", """{"email":"a@example.org","tags":["x"]}""")).Is(201);

        (await Node.DefineIndex(_c, definition)).Is(201);

        Assert.Equal(hasHint, (await Node.Index(_c)).Field("hint") is not null);
    }

    [Fact]
    public async Task A_unique_index_that_failed_on_duplicates_can_be_redefined()
    {
        (await Node.Put($"/v1/{_c}/a", """{"n":1}""")).Is(201);
        (await Node.Put($"/v1/{_c}/b", """{"n":1,"old":true}""")).Is(201);
        (await Node.DefineIndex(_c)).IsFailedUniqueIndex("""["a","b"]""");

        (await Node.DefineIndex(_c, """{"path":"n","unique":true,"where":"old[exists]=false"}""")).Is(201);

        (await Node.PutN(_c, "c", 1)).IsUniqueConflictWith("a");
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_batch_may_replace_or_delete_documents_with_at_most_30000_unique_values_in_total()
    {
        (await Node.DefineIndex(_c, ConstraintRequests.UniqueElementsOfN)).Is(201);
        for (var i = 0; i < 31; i++)
        {
            (await Node.PutN(_c, $"d{i}", ConstraintRequests.Numbers(i * 1000, 1000))).Is(201);
        }

        var changes = Enumerable.Range(0, 31)
            .Select(i => i % 2 == 0 ? ConstraintRequests.DeleteOf(_c, $"d{i}") : ConstraintRequests.PutOf(_c, $"d{i}", "{}"))
            .ToList();
        Assert.Equal("30", (await Node.Batch(changes)).IsProblem(422, "too-many-values").Field("operation"));
        (await Node.PutN(_c, "other", 0)).IsUniqueConflictWith("d0");

        (await Node.Batch(changes.Take(30))).Is(200);
        (await Node.PutN(_c, "other", "[0,1000]")).Is(201);
    }

    [Theory]
    [InlineData("""{"path":"m","unique":true}""")]
    [InlineData("""{"path":"n","unique":true,"ignoreCase":true}""")]
    [InlineData("""{"path":"n","unique":true,"where":"s=1"}""")]
    [InlineData("""{"path":"m"}""")]
    [InlineData("""{"paths":["n","m"]}""")]
    public async Task Redefining_an_existing_unique_index_differently_gets_409(string other)
    {
        (await Node.DefineIndex(_c)).Is(201);
        (await Node.PutN(_c, "a", 1)).Is(201);

        (await Node.DefineIndex(_c, other)).IsProblem(409, "refused").AssertDetailContains("another name");

        (await Node.PutN(_c, "b", 1)).IsUniqueConflictWith("a");
    }

    [Fact]
    public async Task A_plain_index_can_be_made_unique_but_a_unique_index_stays_unique()
    {
        (await Node.DefineIndex(_c, """{"path":"n"}""")).Is(201);
        (await Node.PutN(_c, "a", 1)).Is(201);
        (await Node.DefineIndex(_c)).Is(201);

        (await Node.DefineIndex(_c, """{"path":"n"}""")).Is(200);

        (await Node.PutN(_c, "b", 1)).IsUniqueConflictWith("a");
    }

    [Fact]
    public async Task Unique_indexes_count_toward_the_limit_of_16_indexes()
    {
        for (var i = 0; i < 16; i++)
        {
            (await Node.Put($"/v1/{_c}/_indexes/i{i}", $$"""{"path":"p{{i}}","unique":true}""")).Is(201);
        }

        (await Node.DefineIndex(_c)).IsProblem(409, "refused").AssertDetailContains("16");
        (await Node.Batch(PutOf(_c, "a", N(1)), PutOf(_c, "b", N(1)))).Is(200);
    }

    [Fact]
    public async Task Creating_a_unique_index_waits_until_it_covers_all_stored_documents()
    {
        await Node.FillNumbered(_c, Many);

        (await Node.DefineIndex(_c)).Is(201);

        foreach (var number in (int[])[0, 199, 200, Many - 1])
        {
            (await Node.PutN(_c, "new", number)).IsUniqueConflictWith($"d{number:D4}");
        }
    }

    [Theory]
    [InlineData(2)]
    [InlineData(Many)]
    public async Task Creating_a_unique_index_fails_on_a_duplicate_and_succeeds_when_retried_after_the_fix(int documents)
    {
        const string Ids = """["d0001","last"]""";
        await Node.FillNumbered(_c, documents);
        (await Node.PutN(_c, "last", 1)).Is(201);

        (await Node.DefineIndex(_c)).IsFailedUniqueIndex(Ids);

        var failed = await Node.Index(_c);
        Assert.Equal(("failed", Ids), (failed.Field("state"), failed.Field("ids")));
        (await Node.PutN(_c, "early?acks=leader", 0)).Is(202);
        (await Node.Delete($"/v1/{_c}/early")).Is(204);
        (await Node.DefineIndex(_c)).IsFailedUniqueIndex(Ids);

        (await Node.Batch(DeleteOf(_c, "d0001"), PutOf(_c, "d0000", N(-1)))).Is(200);
        (await Node.DefineIndex(_c)).Is(201);
        (await Node.PutN(_c, "new", 1)).IsUniqueConflictWith("last");
        (await Node.PutN(_c, "new", 0)).Is(201);
    }

    [Fact]
    public async Task Creating_a_unique_index_fails_if_a_stored_document_has_over_1000_values()
    {
        (await Node.PutN(_c, "a", Numbers(0, 1001))).Is(201);

        (await Node.DefineIndex(_c, UniqueElementsOfN)).IsFailedUniqueIndex("""["a"]""").AssertDetailContains("1000");
    }

    [Fact]
    public async Task A_unique_index_definition_replayed_by_idempotency_key_reports_the_current_state_of_the_index()
    {
        var key = ("Idempotency-Key", _c);
        await Node.FillWith(_c, 2, _ => N(1));
        (await Node.DefineIndex(_c, UniqueN, key)).IsFailedUniqueIndex("""["d0000","d0001"]""");
        (await Node.Delete($"/v1/{_c}/d0001")).Is(204);

        var stillFailed = (await Node.DefineIndex(_c, UniqueN, key)).IsFailedUniqueIndex("""["d0000","d0001"]""");
        (await Node.DefineIndex(_c)).Is(201);
        var ready = (await Node.DefineIndex(_c, UniqueN, key)).Is(201);
        (await Node.Delete($"/v1/{_c}/_indexes/one")).Is(204);
        var deleted = (await Node.DefineIndex(_c, UniqueN, key)).Is(404);

        Assert.All([stillFailed, ready, deleted], answer => Assert.Equal("true", answer["Idempotency-Replayed"]));
        (await Node.Index(_c)).Is(404);
    }

    [Fact]
    public async Task A_unique_index_that_is_still_being_checked_reports_progress_and_already_refuses_duplicates()
    {
        await Node.FillNumbered(_c, 400);
        await WithoutSteps(async () =>
        {
            var accepted = await Node.DefineWithoutWaiting(_c);
            var index = await Node.Index(_c);
            Assert.Equal(($"/v1/{_c}/_indexes/one", null), (accepted["Location"], accepted["ETag"]));
            Assert.Equal(("checking", "0.5"), (index.Field("state"), index.Field("progress")));

            (await Node.PutN(_c, "a", 0)).IsUniqueConflictWith("d0000");
            (await Node.PutN(_c, "a", -1)).Is(201);
            (await Node.PutN(_c, "d0399", -1)).IsUniqueConflictWith("a");
            (await Node.PutN(_c, "d0399", -2)).Is(200);
        });

        Assert.InRange((await Node.DefineIndex(_c)).Status, 200, 201);
        (await Node.PutN(_c, "b", -2)).IsUniqueConflictWith("d0399");
        (await Node.PutN(_c, "b", 399)).Is(201);
    }

    [Fact]
    public async Task A_write_that_duplicates_a_not_yet_checked_document_makes_the_new_unique_index_fail()
    {
        await Node.FillNumbered(_c, Many);
        await WithoutSteps(async () =>
        {
            await Node.DefineWithoutWaiting(_c);
            (await Node.PutN(_c, "a", 300)).Is(201);
        });

        await Eventually.Holds(async () => (await Node.Index(_c)).Field("state") == "failed");
        Assert.Equal("""["a","d0300"]""", (await Node.Index(_c)).Field("ids"));
    }

    [Fact]
    public async Task The_stored_values_of_a_deleted_unique_index_cause_no_conflicts_and_are_cleaned_up()
    {
        await Node.FillWith(_c, 3, i => N(Numbers(i * 400, 400)));
        var version = (await Node.DefineIndex(_c, UniqueElementsOfN)).Is(201).Field("version")!;
        await WithoutSteps(async () =>
        {
            (await Node.Delete($"/v1/{_c}/_indexes/one")).Is(204);
            (await Node.Delete($"/v1/{_c}/d0000")).Is(204);
            (await Node.DefineIndex(_c, UniqueElementsOfN)).Is(201);
            (await Node.PutN(_c, "a", "[0]")).Is(201);
            Assert.Equal(1200, Node.CountUniqueEntries(version));
        });

        await Eventually.Holds(() => Node.CountUniqueEntries(version) == 0);
        (await Node.PutN(_c, "b", "[400]")).IsUniqueConflictWith("d0001");
    }

    [Fact]
    public async Task The_stored_values_of_a_failed_unique_index_are_cleaned_up()
    {
        await Node.FillWith(_c, Many, i => N(i % 400));

        var version = (await Node.DefineIndex(_c)).IsFailedUniqueIndex("""["d0000","d0400"]""").Field("position")!;

        await Eventually.Holds(() => Node.CountUniqueEntries(version) == 0);
    }

    private async Task WithoutSteps(Func<Task> action)
    {
        await Node.UniqueCheckService().StopAsync(Cancelled);
        try
        {
            await action();
        }
        finally
        {
            await Node.UniqueCheckService().StartAsync(CancellationToken.None);
        }
    }
}
