using RestReplicas.Documents.BulkChanges;

namespace RestReplicas.Tests.Documents.BulkChanges;

public sealed class StoredProgressTests
{
    [Theory]
    [InlineData(int.MaxValue, 0, null, "\u007f2147483647 0 ")]
    [InlineData(240, 12, "b478", "\u007f240 12 b478")]
    public void Bulk_request_progress_round_trips_in_the_format_that_released_versions_store(
        int maxDocuments, int skipped, string? next, string id)
    {
        var progress = new StoredProgress(maxDocuments, Tally.None with { Skipped = skipped }, next);
        Assert.Equal(id, progress.ToString());
        Assert.Equal(progress, StoredProgress.Parse(id));
    }

    [Fact]
    public void A_document_id_is_not_parsed_as_bulk_request_progress() => Assert.Null(StoredProgress.Parse("240"));
}
