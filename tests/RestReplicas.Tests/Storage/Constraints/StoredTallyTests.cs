using RestReplicas.Documents.BulkChanges;

namespace RestReplicas.Tests.Storage.Constraints;

public sealed class StoredTallyTests
{
    /// <summary>Later releases read it from the outcomes of keys.</summary>
    [Fact]
    public void The_stored_format_of_a_bulk_requests_progress_and_its_unique_conflicts_never_changes()
    {
        const string Id = "\u007f240 1  2 3 a/one/b c/two/";
        var tally = new Tally(Skipped: 1, Invalid: 2, Conflicts: 3, [new("a", "one", "b"), new("c", "two", null)]);

        var parsed = StoredProgress.Parse(Id)!;

        Assert.Equal(Id, new StoredProgress(240, tally, Next: null).ToString());
        Assert.Equal(tally.Conflicting, parsed.Tally.Conflicting);
        Assert.Equal(new StoredProgress(240, tally with { Conflicting = parsed.Tally.Conflicting }, Next: null), parsed);
    }
}
