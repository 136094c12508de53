using RestReplicas.Replication.Status;

namespace RestReplicas.Tests.Replication.Status;

public sealed class NodeWarningsTests
{
    [Fact]
    public void A_repeated_warning_is_logged_once_and_is_listed_until_it_is_cleared()
    {
        var log = new RecordingLogger();
        var warnings = new NodeWarnings(log);

        warnings.Set(Topics.Disk, new("The disk is full.", "Free some space."));
        warnings.Set(Topics.Disk, new("The disk is full.", "Free some space."));
        warnings.Set(Topics.Clocks, new("The clock is wrong."));
        Assert.Equal(["The clock is wrong.", "The disk is full. Free some space."], warnings.Messages);

        warnings.Set(Topics.Disk, null);
        Assert.Equal(["The clock is wrong."], warnings.Messages);
        Assert.Equal(
            ["[disk] The disk is full. Free some space.", "[clocks] The clock is wrong.", "[disk] The warning has ended"],
            log.Text.Split('\n', StringSplitOptions.TrimEntries));
    }

    [Fact]
    public void A_note_is_a_finding_but_no_warning()
    {
        var warnings = new NodeWarnings(new RecordingLogger());

        warnings.Set(Topics.StorageInMemory, new("It is in memory.", "Use a disk.", Severity.Note));

        var finding = Assert.Single(warnings.Findings);
        Assert.Equal(("storage", "note", "It is in memory. Use a disk."), (finding.Check, finding.State, finding.Detail));
        Assert.Empty(warnings.Messages);
    }
}
