using System.IO.Compression;
using RestReplicas.Model.BulkChanges;
using RestReplicas.Tests.Api.History;
using static RestReplicas.Tests.Api.Constraints.ConstraintRequests;

namespace RestReplicas.Tests.Api.Constraints;

/// <summary>Patches by filter, restores and their previews obey the rules, and count what they leave out.</summary>
public sealed class ConstrainedBulkChangeTests(ConstraintNode fixture) : IClassFixture<ConstraintNode>
{
    private const string Increment = """[{"op":"increment","path":"/n","value":1}]""";

    private readonly string _c = $"c{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    private string All => $"/v1/{_c}?n[exists]=true";

    [Fact]
    public async Task When_a_patch_by_filter_would_create_duplicates_only_the_document_with_the_lowest_id_is_patched()
    {
        (await Node.DefineIndex(_c)).Is(201);
        await Node.FillNumbered(_c, 3);

        Assert.Equal("""{"patched":1,"unfit":2,"next":null}""", (await Node.Merge(All, N(7))).IsIncomplete().Counts);
        Assert.Equal("d0000=7 d0001=1 d0002=2", await Node.Values(_c));

        Assert.Equal("""{"patched":1,"unfit":2,"next":null}""", (await Node.Merge(All, N(2))).IsIncomplete().Counts);
        Assert.Equal("d0000=7 d0001=1 d0002=2", await Node.Values(_c));
    }

    [Fact]
    public async Task A_document_skipped_by_a_patch_by_filter_keeps_its_unique_value_reserved()
    {
        (await Node.DefineIndex(_c)).Is(201);
        await Node.FillNumbered(_c, 4);

        Assert.Equal("""{"patched":0,"unfit":3,"next":null}""", (await Node.Patch($"/v1/{_c}?n[lt]=3", Increment)).IsIncomplete().Counts);
    }

    [Fact]
    public async Task A_patch_by_filter_skips_documents_that_would_violate_the_schema_and_reports_their_number()
    {
        await Node.FillNumbered(_c, 3);
        (await Node.Put($"/v1/{_c}/_schema", """{"properties":{"n":{"maximum":2}}}""")).Is(201);

        Assert.Equal("""{"patched":2,"unfit":1,"next":null}""", (await Node.Patch(All, Increment)).IsIncomplete().Counts);
        Assert.Equal("d0000=1 d0001=2 d0002=2", await Node.Values(_c));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_patch_by_filter_succeeds_even_if_its_documents_together_hold_more_unique_index_values_than_fit_in_one_log_entry()
    {
        await Node.FillWith(_c, 11, i => N(Numbers(i * 1000, 1000)));
        (await Node.DefineIndex(_c, UniqueElementsOfN)).Is(201);

        Assert.Equal("""{"patched":11,"unfit":0,"next":null}""", (await Node.Merge(All, """{"m":1}""")).Text);
        var tooMany = await Node.Patch($"/v1/{_c}?.id=d0000", """[{"op":"add","path":"/n/-","value":-1}]""");
        Assert.Equal("""{"patched":0,"unfit":1,"next":null}""", tooMany.IsIncomplete().Counts);
    }

    [Fact]
    public async Task A_restore_and_its_preview_list_the_documents_whose_unique_values_other_documents_now_hold()
    {
        const string Conflicting = """[{"id":"d0001","index":"one","holder":"new"}]""";
        (await Node.DefineIndex(_c)).Is(201);
        await Node.FillNumbered(_c, 3);
        var mistake = (await Node.Delete($"/v1/{_c}?all=true")).Is(200);
        (await Node.PutN(_c, "new", 1)).Is(201);

        var preview = await Node.Restore(_c, mistake, "&preview=true");
        var restore = await Node.Restore(_c, mistake);

        Assert.Equal(
            ("d0000,d0002", "1", Conflicting), (preview.JoinItemField("id"), preview.Field("conflicts"), preview.Field("conflicting")));
        Assert.Equal(
            $$"""{"restored":2,"skipped":0,"conflicts":1,"conflicting":{{Conflicting}},"invalid":0,"incomplete":true,"next":null}""",
            restore.IsIncomplete().Counts);
        (await Node.PutN(_c, "other", 2)).IsUniqueConflictWith("d0002");

        (await Node.Delete($"/v1/{_c}/new")).Is(204);
        Assert.Equal("1", (await Node.Restore(_c, mistake)).Field("restored"));
    }

    [Fact]
    public async Task A_restore_preview_can_be_compressed()
    {
        await Node.FillWith(_c, 100, _ => N($"\"{new string('x', 100)}\""));
        var mistake = (await Node.Delete($"/v1/{_c}?all=true")).Is(200);

        var preview = (await Node.Restore(_c, mistake, "&preview=true", ("Accept-Encoding", "gzip"))).Is(200);

        await using var unpacked = new GZipStream(new MemoryStream(preview.Bytes), CompressionMode.Decompress);
        using var page = await JsonDocument.ParseAsync(unpacked, cancellationToken: TestContext.Current.CancellationToken);
        Assert.Equal(100, page.RootElement.GetProperty("items").GetArrayLength());
        Assert.Equal("[]", page.RootElement.GetProperty("conflicting").GetRawText());
    }

    [Fact]
    public async Task An_undo_skips_a_document_whose_former_unique_value_another_document_now_holds()
    {
        (await Node.DefineIndex(_c)).Is(201);
        await Node.FillWith(_c, 2, i => N(i * 10));
        var mistake = (await Node.Patch(All, Increment)).Is(200);
        (await Node.PutN(_c, "new", 10)).Is(201);

        var undo = (await Node.Undo(_c, mistake)).IsIncomplete();

        Assert.Equal("""[{"id":"d0001","index":"one","holder":"new"}]""", undo.Field("conflicting"));
        Assert.Equal("d0000=0 d0001=11 new=10", await Node.Values(_c));
    }

    [Fact]
    public async Task A_restore_reports_duplicates_among_the_restored_documents_if_a_unique_index_was_added_later()
    {
        await Node.FillWith(_c, 202, i => i == 1 ? N(Numbers(1000, 1001)) : N($"[{(i == 3 ? 2 : i % 201)}]"));
        var mistake = (await Node.Delete($"/v1/{_c}?all=true")).Is(200);
        (await Node.DefineIndex(_c, UniqueElementsOfN)).Is(201);

        var preview = (await Node.Restore(_c, mistake, "&preview=true&limit=1000")).Is(200);
        var restore = (await Node.Restore(_c, mistake)).IsIncomplete();

        Assert.Equal(["d0001 ", "d0003 d0002", "d0201 d0000"], Conflicts(restore));
        Assert.Equal(Conflicts(restore), Conflicts(preview));
        Assert.Equal(("199", "199"), (restore.Field("restored"), preview.Field("count")));
    }

    [Fact]
    public async Task A_restore_brings_back_documents_that_violate_the_schema_and_reports_their_number()
    {
        await Node.FillNumbered(_c, 4);
        var mistake = (await Node.Delete($"/v1/{_c}?all=true")).Is(200);
        (await Node.DefineIndex(_c)).Is(201);
        (await Node.PutN(_c, "new", 3)).Is(201);
        (await Node.Put($"/v1/{_c}/_schema", """{"properties":{"n":{"maximum":0}}}""")).Is(201);

        var preview = (await Node.Restore(_c, mistake, "&preview=true")).Is(200);
        var restore = (await Node.Restore(_c, mistake)).IsIncomplete();

        Assert.Equal(("2", "2", "1"), (preview.Field("invalid"), restore.Field("invalid"), restore.Field("conflicts")));
        Assert.Equal("d0000=0 d0001=1 d0002=2 new=3", await Node.Values(_c));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_restore_retried_with_its_idempotency_key_counts_the_same_conflicts_after_a_value_is_freed()
    {
        var key = ("Idempotency-Key", _c);
        (await Node.DefineIndex(_c)).Is(201);
        await Node.FillNumbered(_c, 450);
        var mistake = (await Node.Delete($"/v1/{_c}?all=true")).Is(200);
        (await Node.Batch(Enumerable.Range(0, 150).Select(i => PutOf(_c, $"new{i}", N(i * 3))))).Is(200);

        var first = (await Node.Restore(_c, mistake, "", key)).IsIncomplete();
        (await Node.Delete($"/v1/{_c}/new0")).Is(204);
        var again = (await Node.Restore(_c, mistake, "", key)).IsIncomplete();

        Assert.Equal(("300", "150"), (first.Field("restored"), first.Field("conflicts")));
        Assert.Equal(Enumerable.Range(0, 100).Select(i => $"d{i * 3:D4} new{i}"), Conflicts(first));
        Assert.Equal(("300", "150"), (again.Field("restored"), again.Field("conflicts")));
        (await Node.Get($"/v1/{_c}/d0000")).Is(404);
    }

    /// <summary>The first attempt ends after one step, as when its leader fails.</summary>
    [Fact]
    public async Task A_resumed_restore_also_counts_the_conflicts_of_the_interrupted_attempt()
    {
        await Node.FillWith(_c, 650, i => N(i < 200 || i % 100 == 50 ? -1 : i)); // the first 200 make a step that changes nothing
        var mistake = (await Node.Delete($"/v1/{_c}?all=true")).Is(200);
        (await Node.DefineIndex(_c)).Is(201);
        (await Node.PutN(_c, "new", -1)).Is(201);
        (await Node.Put($"/v1/{_c}/_schema", """{"properties":{"n":{"minimum":210}}}""")).Is(201);
        var steps = 0;

        var interrupted = await Node.RestoreWithKey(_c, mistake["Replica-At"]!, until: null, reserve: _ => steps++ == 0);
        var completed = await Node.RestoreWithKey(_c, mistake["Replica-At"]!, until: null, reserve: _ => true);

        Assert.InRange(interrupted.Counts.Changed, 1, 200);
        Assert.Equal(new BulkCounts(Changed: 446, Skipped: 0, Kept: 0, Invalid: 10, Conflicts: 204), completed.Counts);
        Assert.True(completed.IsFinished);
    }

    [Fact]
    public async Task A_paged_restore_reports_each_conflict_only_once()
    {
        (await Node.DefineIndex(_c)).Is(201);
        await Node.FillNumbered(_c, 7);
        var mistake = (await Node.Delete($"/v1/{_c}?all=true")).Is(200);
        (await Node.Batch(PutOf(_c, "x", N(0)), PutOf(_c, "y", N(3)), PutOf(_c, "z", N(6)))).Is(200);

        foreach (var mode in (string[])["&preview=true", ""])
        {
            var conflicts = new List<string>();
            for (var cursor = ""; cursor is not null;)
            {
                var page = (await Node.Restore(_c, mistake, $"{mode}&limit=2{cursor}")).Is(200);
                conflicts.AddRange(Conflicts(page));
                cursor = page.Field("next") is { } next ? $"&cursor={next}" : null;
            }

            Assert.Equal(["d0000 x", "d0003 y", "d0006 z"], conflicts);
        }
    }

    [Fact]
    public async Task A_restore_recreates_plain_indexes_but_no_unique_index_or_schema()
    {
        (await Node.DefineIndex(_c)).Is(201);
        (await Node.Put($"/v1/{_c}/_indexes/plain", """{"paths":["a","b[]"]}""")).Is(201);
        (await Node.Put($"/v1/{_c}/_indexes/reused", """{"path":"c"}""")).Is(201);
        (await Node.Put($"/v1/{_c}/_schema", "{}")).Is(201);
        await Node.FillNumbered(_c, 1);
        var mistake = (await Node.Delete($"/v1/{_c}?all=true")).Is(200);
        (await Node.Delete($"/v1/{_c}/_indexes/one")).Is(204);
        (await Node.Delete($"/v1/{_c}/_indexes/plain")).Is(204);
        (await Node.Delete($"/v1/{_c}/_indexes/reused")).Is(204);
        (await Node.Delete($"/v1/{_c}/_schema")).Is(204);
        (await Node.Put($"/v1/{_c}/_indexes/reused", """{"path":"d","unique":true}""")).Is(201);

        var restore = (await Node.Restore(_c, mistake)).Is(200);

        var indexes = (await Node.Get($"/v1/{_c}/_indexes")).Json.GetProperty("indexes").EnumerateArray();
        Assert.Equal(("1", null), (restore.Field("restored"), restore.Field("next")));
        Assert.Equal(["""["a","b[]"]""", """["d"]"""], indexes.Select(index => index.GetProperty("paths").ToString()));
        (await Node.Get($"/v1/{_c}/_schema")).Is(404);
    }

    /// <summary>Returns the id and the holder of each conflict.</summary>
    private static List<string> Conflicts(TestResponse answer) =>
    [
        .. answer.Json.GetProperty("conflicting").EnumerateArray().Select(one => $"{one.GetProperty("id")} {one.GetProperty("holder")}"),
    ];
}
