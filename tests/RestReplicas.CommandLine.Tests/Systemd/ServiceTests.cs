namespace RestReplicas.CommandLine.Tests.Systemd;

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
}
