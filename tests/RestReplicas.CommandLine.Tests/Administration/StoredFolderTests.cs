using System.Formats.Tar;
using System.IO.Compression;

namespace RestReplicas.CommandLine.Tests.Administration;

/// <summary>Cluster folders of releases still work.</summary>
/// <remarks>
/// In folders.tar.gz, each release has run <c>cluster init n1=127.0.0.1:8081 --backups /mnt/backups --output shop</c> and
/// <c>key create orders --scopes read</c>, in December 2025. No cluster has ever used these keys. The authorities last for 20 years.
/// </remarks>
[Tier(Tier.Full)]
public sealed class StoredFolderTests : ClusterFolderTest
{
    [Theory]
    [InlineData("1.0.1785")]
    [InlineData("1.0.1931")]
    [InlineData("1.0.2555")]
    [InlineData("1.0.2776")]
    public async Task A_folder_of_a_release_is_renewed_and_its_node_runs_with_the_same_authority_and_keys(string release)
    {
        await Extract(release);
        var (authority, keys) = (Read("authority.pem"), Read("keys.json"));
        EditDescription(description =>
        {
            description["Nodes"]!["n1"]!["Address"] = Address();
            description["Settings"]!["Backups"]!["To"] = Directory.CreateDirectory(BackupLocation).FullName;
        });

        await Run("cluster renew");
        Directory.CreateDirectory(PathOf("n1/data"));
        await File.WriteAllTextAsync(PathOf("n1/data/start-empty"), "", Cancelled); // the node of an old folder expects backups
        Serve("n1");

        Assert.Equal("n1", (string?)(await WaitUntilWell())["leader"]);
        Assert.Equal((authority, keys), (Read("n1/authority.pem"), Read("n1/keys.json")));
        Assert.Contains("orders", await Run("key list"));
    }

    private async Task Extract(string release)
    {
        await using var packed = typeof(StoredFolderTests).Assembly.GetManifestResourceStream("folders.tar.gz")!;
        await using var files = new GZipStream(packed, CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(files, Folder, overwriteFiles: false, Cancelled);
        Directory.Move(Path.Combine(Folder, release, "shop"), Shop);
    }
}
