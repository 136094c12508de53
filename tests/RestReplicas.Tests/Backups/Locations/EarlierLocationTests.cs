using System.Formats.Tar;
using System.IO.Compression;
using RestReplicas.Backups.Planning;
using RestReplicas.Backups.Restore;

namespace RestReplicas.Tests.Backups.Locations;

/// <summary>Locations that released versions wrote, without records, are restored and continued.</summary>
/// <remarks>
/// Each folder of locations.tar.gz has a location (<c>backups</c>) and the data of the node that wrote to it last (<c>n1</c>). Equal
/// backups are hard links. Single nodes of 1.0.1070 (6a089ff) and 1.0.1210 (a5aa2d1) wrote them with the key of
/// <see cref="BackupTest.WriteKey"/>. libfaketime set their clocks to March 2025, so all files are in the past. Only 1.0.1210 archives its
/// log.
/// <list type="bullet">
/// <item>The plain ones: soon after midnight on the 3rd, 4th and 5th, the node made a backup, and then got the document a, b or c.</item>
/// <item>
/// restored: at noon on the 5th, the same release restored the 4th: 1.0.1070 its backup, 1.0.1210 the log until noon. The new cluster made
/// a backup and got x. On the 6th it made a backup and got y.
/// </item>
/// <item>
/// created-again: a cluster got a and b on the 3rd, and made a backup. At noon, a new cluster got s to x, and made no backup that day.
/// </item>
/// </list>
/// </remarks>
[Tier(Tier.Full)]
public sealed class EarlierLocationTests : BackupTest
{
    /// <summary>The first of the two clusters in created-again.</summary>
    private const string FirstCluster = "b907aad59ac24fb1957f40d55a2c8e09";

    private string Site => Path.Combine(Folder, "site");

    private string Location => Path.Combine(Site, "backups");

    private string Restored => Path.Combine(Folder, "restored");

    /// <summary><c>recover</c> of 1.0.1210 gave these documents. It exited with 0 even where no log reaches the time.</summary>
    [Theory]
    [InlineData("1.0.1070", null, "a b", 0)]
    [InlineData("1.0.1070", "2025-03-04T12:00", "a", 3)]
    [InlineData("1.0.1070-restored", null, "a x", 0)]
    [InlineData("1.0.1070-restored", "2025-03-05T06:00", "a b", 3)]
    [InlineData("1.0.1070-restored", "2025-03-05T18:00", "a", 3)]
    [InlineData("1.0.1210", null, "a b c", 0)]
    [InlineData("1.0.1210", "2025-03-04T12:00", "a b", 0)]
    [InlineData("1.0.1210-restored", null, "a b x y", 0)]
    [InlineData("1.0.1210-restored", "2025-03-05T18:00", "a b x", 0)]
    [InlineData("1.0.1210-created-again", "2025-03-03T06:00", "a b", 0)]
    public async Task Backups_of_an_earlier_release_restore_to_the_same_documents_as_in_that_release(
        string location, string? at, string ids, int exitCode)
    {
        await Extract(location);
        Assert.Equal(exitCode, await Recover(at is null ? [] : ["--at", at]));
        Assert.Equal(ids, await RestoredIds());
    }

    /// <summary>1.0.1210 took the log of the restored cluster, which did not exist yet, gave "a b", and exited with 0.</summary>
    [Fact]
    public async Task A_point_in_time_before_a_restored_cluster_existed_is_restored_from_its_parent_cluster()
    {
        await Extract("1.0.1210-restored");
        Assert.Equal(0, await Recover("--at", "2025-03-05T06:00"));
        Assert.Equal("a b c", await RestoredIds());
    }

    /// <summary>1.0.1210 gave "a b u v w x", and exited with 0.</summary>
    [Theory]
    [InlineData]
    [InlineData("--at", "2025-03-03T12:30")]
    public async Task The_log_of_a_recreated_cluster_is_not_applied_to_the_backup_of_the_original_cluster(params string[] options)
    {
        await Extract("1.0.1210-created-again");
        var refusal = await Assert.ThrowsAsync<StartupException>(() => Recover(options));
        Assert.True(refusal.Message.ContainsAll(FirstCluster, "--line", "Nothing was changed."), refusal.Message);

        Assert.Equal(0, await Recover("--line", FirstCluster));
        Assert.Equal("a b", await RestoredIds());
    }

    [Theory]
    [InlineData("1.0.1070", "a b c z")]
    [InlineData("1.0.1070-restored", "a x y z")]
    [InlineData("1.0.1210", "a b c z")]
    [InlineData("1.0.1210-restored", "a b x y z")]
    public async Task An_upgraded_node_keeps_the_backups_of_an_earlier_release_restorable_and_adds_metadata_for_them(
        string location, string ids)
    {
        await Extract(location);
        var files = Files();
        var backups = files.Select(BackupName.Parse).OfType<BackupName>().ToHashSet();
        (string, string)[] settings = [("Backups:To", Location), ("Backups:KeyFile", WriteKey()), ("Backups:LogEvery", "00:00:00.2")];
        await using (var node = await WebNode.StartAlone(Site, settings))
        {
            await node.Write("z");
            var written = DateTime.UtcNow;
            await Eventually.Holds(() => node.Reporter.Describe().Backup?.RestorableUntil > written, Warnings);
            await Eventually.Holds(() => backups.IsProperSubsetOf(RecordedBackups()), Warnings);
            await Eventually.Holds(() => node.Reporter.Describe().Backup?.CheckedAt is not null, Warnings);
            await Eventually.Holds(() => Warnings() == "", Warnings);

            string Warnings() => string.Join('\n', WarningsOf(node));
        }

        Assert.Empty(files.Except(Files()));
        Assert.Equal(0, await Recover());
        Assert.Equal(ids, await RestoredIds());
    }

    private List<string> Files() =>
    [
        .. Directory.EnumerateFiles(Location, "*", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(Location, file).Replace(Path.DirectorySeparatorChar, '/')),
    ];

    private IEnumerable<BackupName> RecordedBackups() =>
        Files().Select(name => CatalogRecord.Parse(name)).OfType<BackupRecord>().Select(record => record.Name);

    private async Task Extract(string location)
    {
        await using var packed = typeof(EarlierLocationTests).Assembly.GetManifestResourceStream("locations.tar.gz")!;
        await using var files = new GZipStream(packed, CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(files, Folder, overwriteFiles: false, Cancelled);
        Directory.Move(Path.Combine(Folder, location), Site);
    }

    private Task<int> Recover(params string[] options)
    {
        string[] target = ["--data", Path.Combine(Restored, "n1"), "--name", "n1", "--force"];
        return ServerCommands.Recover(["--from", Location, $"--Backups:KeyFile={WriteKey()}", .. target, .. options]);
    }

    private async Task<string> RestoredIds()
    {
        await using var node = await WebNode.StartAlone(Restored);
        var items = (await node.Get("/v1/things")).Json.GetProperty("items").EnumerateArray();
        return string.Join(' ', items.Select(item => item.GetProperty("id").GetString()));
    }
}
