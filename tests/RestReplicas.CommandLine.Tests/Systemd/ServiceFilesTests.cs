using RestReplicas.Operations.Systemd;

namespace RestReplicas.CommandLine.Tests.Systemd;

public sealed class ServiceFilesTests : DeliveryTest
{
    private ServiceFiles Files => new(Delivery);

    [Fact]
    public void Files_that_come_with_the_folder_need_not_be_installed_or_readable_yet()
    {
        File.Move(Source("tls.pem"), Source("own.pem"));
        Set("Tls", "Certificate", "./own.pem");

        Assert.Null(Files.FindProblem(DateTime.UtcNow));
        Assert.Null(Files.FindUnreadable(canRead: _ => false));
    }

    [Theory]
    [InlineData("Tls", "Certificate", "certificates/own.pem")]
    [InlineData("Tls", "Key", ".own.pem")]
    [InlineData("Lease", "Authority", "../redis.pem")]
    public void A_file_that_is_not_copied_will_be_missing(string section, string name, string path)
    {
        Directory.CreateDirectory(Source("certificates"));
        File.Copy(Source("tls.pem"), Source(path));
        Set(section, name, path);

        var expected = $"{section}:{name} at {Path.GetFullPath(Installed(path))}, where there is no file";
        Assert.Contains(expected, Files.FindProblem(DateTime.UtcNow), StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_with_an_absolute_path_must_be_readable_where_it_is()
    {
        Set("Tls", "Certificate", Source("tls.pem"));

        Assert.Null(Files.FindUnreadable(canRead: _ => true));
        Assert.Contains($"{Source("tls.pem")} (Tls:Certificate)", Files.FindUnreadable(canRead: _ => false), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(-2)]
    [InlineData(800)]
    public void A_certificate_must_be_valid_now(int days) =>
        Assert.Contains($"{Source("tls.pem")} is valid from", Files.FindProblem(DateTime.UtcNow.AddDays(days)), StringComparison.Ordinal);

    [Fact]
    public void An_upgrade_keeps_a_link_to_a_certificate_that_another_program_renews()
    {
        File.Delete(Installed("tls.pem"));
        SymbolicLinks.CreateToFile(Installed("tls.pem"), Source("tls.pem"));

        Upgrade.Copy();

        Assert.Equal(Source("tls.pem"), new FileInfo(Installed("tls.pem")).LinkTarget);
        Assert.NotNull(new ServiceFiles(Upgrade).FindUnreadable(canRead: _ => false));
    }
}
