using RestReplicas.Replication.Status;

namespace RestReplicas.Tests.Replication.Status;

public sealed class NodeWarningsTests
{
    [Fact]
    public void A_repeated_warning_is_logged_once_and_is_listed_until_it_is_cleared()
    {
        var log = new RecordingLogger();
        var warnings = new NodeWarnings(log);

        warnings.Set("disk", "The disk is full.");
        warnings.Set("disk", "The disk is full.");
        warnings.Set("clock", "The clock is wrong.");
        Assert.Equal(["The clock is wrong.", "The disk is full."], warnings.Messages);
        Assert.Single(log.Text.Split('\n'), line => line.Contains("full", StringComparison.Ordinal));

        warnings.Set("disk", null);
        Assert.Equal(["The clock is wrong."], warnings.Messages);
    }
}
