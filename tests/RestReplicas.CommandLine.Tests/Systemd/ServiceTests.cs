using RestReplicas.Operations.Systemd;

namespace RestReplicas.CommandLine.Tests.Systemd;

[Tier(Tier.Full)]
public sealed class ServiceTests : FolderTest
{
    [Fact]
    public async Task Systemd_accepts_the_service_unit_file()
    {
        // It also checks that the program exists, and here it need not be installed.
        var unit = await File.ReadAllTextAsync(Path.Combine(Programs.Repository, "compose", "restreplicas.service"), TestContext.Current.CancellationToken);
        Assert.Contains("ExecStart=/usr/local/bin/restreplicas serve\n", unit, StringComparison.Ordinal);
        var file = Path.Combine(Folder, "restreplicas.service");
        await File.WriteAllTextAsync(file, unit.Replace("/usr/local/bin/restreplicas", "/bin/true", StringComparison.Ordinal), TestContext.Current.CancellationToken);

        // An unknown key is only a warning, and the exit code 0.
        Assert.Equal((0, ""), await Shell.Try(Needs.Program("systemd-analyze"), $"verify {file}"));
    }

    /// <summary>tests/e2e/backups/stale-mount.sh shows the reason with a real systemd.</summary>
    [Theory]
    [InlineData("/mnt/backups", false)]
    [InlineData("/var/backups/restreplicas", false)]
    [InlineData("/usr/local/backups", true)]
    public void Systemd_resolves_the_backup_directory_only_if_it_would_be_read_only(string directory, bool isResolved)
    {
        var unit = File.ReadAllLines(Path.Combine(Programs.Repository, "compose", "restreplicas.service"));
        var settings = unit.Append(SystemdService.LineOf(new BackupDirectory(directory))).Where(line => !line.StartsWith('#'));

        Assert.Contains("ProtectSystem=full", unit);
        Assert.Equal(isResolved, settings.Any(line => line.Contains(directory, StringComparison.Ordinal)));
    }
}
