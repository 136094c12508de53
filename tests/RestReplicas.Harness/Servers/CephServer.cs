using System.Runtime.CompilerServices;

namespace RestReplicas.Harness.Servers;

/// <summary>A real server that speaks S3's protocol: Ceph, in a folder and processes of its own. It ends with this object, or with the test process.</summary>
public sealed class CephServer : SkippingFixture
{
    private const string Secret = "secret-of-the-tests";

    private DirectoryInfo _directory = null!;
    private Process? _process;
    private string _url = "";

    protected override void CheckNeeds() => Needs.Programs("radosgw", "ceph-mon", "ceph-osd", "/usr/bin/python3");

    protected override async Task StartAsync()
    {
        _directory = TemporaryFolders.CreateFolder();
        await File.WriteAllTextAsync(Path.Combine(_directory.FullName, "secret"), Secret + "\n");
        _process = Process.Start(new ProcessStartInfo("/usr/bin/python3", [Path.Combine(ThisFolder(), "ceph-s3.py"), _directory.FullName, "nodes", Secret])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        _url = await _process.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException("Ceph did not start.");
    }

    protected override async Task StopAsync()
    {
        _process!.StandardInput.Close();
        await _process.WaitForExitAsync();
        _process.Dispose();
        TemporaryFolders.Delete(_directory.FullName);
    }

    /// <summary>For backups in a folder of the bucket.</summary>
    public IReadOnlyList<(string Key, string Value)> Settings(string prefix, string bucket = "backups") =>
    [
        ("Backups:To", $"s3://{bucket}/{prefix}"), ("Backups:S3Endpoint", Started(_url)),
        ("Backups:S3AccessKey", "nodes"), ("Backups:S3SecretFile", Path.Combine(_directory.FullName, "secret")),
    ];

    private static string ThisFolder([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;
}
