using RestReplicas.Documents.Selections;

namespace RestReplicas.Tests.Documents.Selections;

public sealed class StoredProgressTests
{
    [Theory]
    [InlineData(int.MaxValue, 0, null, "\u007f2147483647 0 ")]
    [InlineData(240, 12, "b478", "\u007f240 12 b478")]
    public void Progress_has_the_form_that_released_versions_store(int maxDocuments, int skipped, string? next, string id)
    {
        var progress = new StoredProgress(maxDocuments, Tally.None with { Skipped = skipped }, next);
        Assert.Equal(id, progress.ToString());
        Assert.Equal(progress, StoredProgress.Parse(id));
    }

    [Fact]
    public void The_id_of_a_document_is_no_progress() => Assert.Null(StoredProgress.Parse("240"));
}
