using RestReplicas.Tests.Api.Constraints;
using static RestReplicas.Tests.Api.Constraints.ConstraintRequests;

namespace RestReplicas.Tests.Api.History;

/// <summary>An undo by name deletes what its request has created.</summary>
public sealed class CreationUndoTests(ConstraintNode fixture) : IClassFixture<ConstraintNode>
{
    private readonly string _c = $"c{Guid.NewGuid():N}";

    private WebNode Node => fixture.Node;

    [Fact]
    public async Task The_undo_of_a_split_gives_the_earlier_total_and_its_preview_says_so()
    {
        (await Node.PutN(_c, "a", 100)).Is(201);
        var split = await Node.Batch(PutOf(_c, "a", N(60)), PutOf(_c, "b", N(40)));

        var preview = await Node.UndoRequest(_c, split, "&preview=true");
        var undo = (await Node.UndoRequest(_c, split)).Is(200);

        Assert.Equal(("a", "1", """["b"]"""), (preview.JoinItemField("id"), preview.Field("deleted"), preview.Field("deletedIds")));
        Assert.Equal(("1", "1", "a=100"), (undo.Field("restored"), undo.Field("deleted"), await Node.Values(_c)));
        (await Node.UndoRequest(_c, undo)).Is(200);
        Assert.Equal("a=60 b=40", await Node.Values(_c));
    }

    [Theory]
    [InlineData("?n[gte]=0")]
    [InlineData("?all=true")]
    public async Task The_undo_of_a_restore_deletes_its_documents_again(string selection)
    {
        await Node.FillNumbered(_c, 450);
        var restore = await Node.UndoRequest(_c, await Node.Delete($"/v1/{_c}{selection}"));

        var undo = (await Node.UndoRequest(_c, restore)).Is(200);

        Assert.Equal(("0", "450", ""), (undo.Field("restored"), undo.Field("deleted"), await Node.Values(_c)));
    }

    [Fact]
    public async Task A_created_document_that_was_changed_since_stays_and_is_named()
    {
        var batch = await Node.Batch(PutOf(_c, "changed", N(1)), PutOf(_c, "gone", N(2)), PutOf(_c, "same", N(3)));
        (await Node.PutN(_c, "changed", 7)).Is(200);
        (await Node.Delete($"/v1/{_c}/gone")).Is(204);

        var undo = (await Node.UndoRequest(_c, batch)).IsIncomplete();

        Assert.Equal(("1", "changed", "changed=7"), (undo.Field("deleted"), undo.SkippedIds, await Node.Values(_c)));
    }

    [Theory]
    [InlineData("?n=1")]
    [InlineData("?all=true")]
    public async Task A_deleted_document_whose_id_was_used_and_deleted_again_is_named(string selection)
    {
        await Node.Batch(PutOf(_c, "a", N(1)), PutOf(_c, "b", N(1)));
        var deletion = await Node.Delete($"/v1/{_c}{selection}");
        (await Node.UndoRequest(_c, await Node.Batch(PutOf(_c, "a", N(2))))).Is(200);

        var undo = (await Node.UndoRequest(_c, deletion)).IsIncomplete();

        Assert.Equal(("a", "b=1"), (undo.SkippedIds, await Node.Values(_c)));
        (await Node.Restore(_c, deletion)).Is(200); // as the reason advises
        Assert.Equal("a=1 b=1", await Node.Values(_c));
    }

    [Fact]
    public async Task A_replaced_document_whose_earlier_version_is_erased_is_not_deleted()
    {
        (await Node.PutN(_c, "a", 1)).Is(201);
        var batch = await Node.Batch(PutOf(_c, "a", N(2)));
        (await Node.Delete($"/v1/{_c}/a/_versions")).Is(204);

        Assert.Null((await Node.UndoRequest(_c, batch)).Is(200).Field("deleted"));
        Assert.Equal("a=2", await Node.Values(_c));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("z")]
    public async Task The_unique_value_of_a_created_document_is_free_for_a_restored_one(string created)
    {
        (await Node.DefineIndex(_c)).Is(201);
        await Node.FillNumbered(_c, 450);
        var deletions = Enumerable.Range(0, 450).Select(number => DeleteOf(_c, $"d{number:D4}"));
        var batch = await Node.Batch([.. deletions, PutOf(_c, created, N(created == "a" ? 449 : 0))]);

        var preview = await Node.UndoRequest(_c, batch, "&preview=true&limit=1000");
        var undo = (await Node.UndoRequest(_c, batch)).Is(200);

        Assert.Equal(("450", "1", "0"), (preview.Field("count"), preview.Field("deleted"), preview.Field("conflicts")));
        Assert.Equal(("450", "1"), (undo.Field("restored"), undo.Field("deleted")));
    }

    [Fact]
    public async Task An_undo_deletes_only_in_its_collection_and_by_its_filter_and_a_period_deletes_nothing()
    {
        var batch = await Node.Batch(PutOf(_c, "a", N(1)), PutOf(_c, "b", N(2)), PutOf($"{_c}x", "a", N(1)));

        Assert.Null((await Node.Undo(_c, batch)).Is(200).Field("deleted"));
        (await Node.UndoRequest(_c, batch, "&n=1")).Is(200);

        Assert.Equal(("b=2", "a=1"), (await Node.Values(_c), await Node.Values($"{_c}x")));
    }

    [Fact]
    public async Task A_document_that_was_created_below_the_level_is_not_deleted()
    {
        await using var cluster = await HistoryRequests.StartCluster(1, WebNode.StaysAtLevel(ClusterLevel.AllVersions - 1));
        var node = await cluster.Leader();

        var undo = (await node.UndoRequest(_c, await node.Batch(PutOf(_c, "a", N(1))))).Is(200);

        Assert.Equal("a=1", await node.Values(_c));
        Assert.Contains("level 9", undo.Field("hint"), StringComparison.Ordinal);
    }
}
