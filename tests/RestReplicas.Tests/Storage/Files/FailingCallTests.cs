namespace RestReplicas.Tests.Storage.Files;

/// <summary>Fails each call of the C library in turn, for each of the <see cref="FileKinds"/>, and then loses the page cache.</summary>
public sealed class FailingCallTests : FolderTest
{
    private static readonly PreloadedLibrary Library = new("Disks/failing-calls.c");

    [Fact]
    [Tier(Tier.Extended)]
    public async Task A_file_is_whole_or_the_failure_is_reported_and_the_earlier_file_is_intact()
    {
        const string All = "close directory rename sync write";
        string[] command = [Programs.DotNet, typeof(FailingCallTests).Assembly.Location, FailingCallCampaign.Command, Folder];

        var output = await Cli.Output(command, environment: new Dictionary<string, string?> { ["LD_PRELOAD"] = await Library.Compiled });

        string[] small = ["node's file", "folder's file", "rolled-back writes", "log file", "archived log", "compaction", "restore"];
        string[] large = ["export", "backup command", "scheduled backup", "new node"];
        string[] expected =
        [
            .. small.Select(kind => $"{kind}: {All}"),
            .. large.Select(kind => $"{kind}: {All} write-back"),
            "keys file: close sync write",
            "encrypted backup: close sync write write-back",
            "snapshot: close directory sync write",
        ];
        Assert.All(expected, line => Assert.Contains(line, output, StringComparison.Ordinal));
    }
}
