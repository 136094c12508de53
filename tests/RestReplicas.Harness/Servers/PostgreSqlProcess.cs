namespace RestReplicas.Harness.Servers;

/// <summary>A real PostgreSQL with an empty database, which listens only in its own folder.</summary>
public sealed class PostgreSqlProcess : SkippingFixture
{
    /// <summary>Debian's package makes it. The server refuses to run as root.</summary>
    private const string Owner = "postgres";

    private const string Versions = "/usr/lib/postgresql";

    private string _folder = "";
    private ChildProcess? _server;

    private static string[] AsOwner => Environment.IsPrivilegedProcess ? ["setpriv", "--reuid", Owner, "--regid", Owner, "--clear-groups"] : [];

    protected override void CheckNeeds() => Needs.Programs("psql", Program("initdb"), Program("postgres"));

    protected override async Task StartAsync()
    {
        _folder = TemporaryFolders.CreateFolder().FullName;
        if (Environment.IsPrivilegedProcess)
        {
            await Cli.Output(["chown", Owner, _folder]);
        }

        string[] options = ["--username", Owner, "--auth", "trust", "--encoding", "UTF8", "--locale", "C", "--no-sync"];
        await Cli.Output([.. AsOwner, Program("initdb"), "--pgdata", _folder + "/data", .. options]);
        string[] command = [.. AsOwner, Program("postgres"), "-D", _folder + "/data", "-k", _folder, "-c", "listen_addresses=", "-c", "fsync=off"];
        _server = new(command[0], command[1..]);
        await Eventually.Holds(async () => (await Execute("SELECT 1")).Code == 0, () => string.Join('\n', _server.Output));
    }

    /// <summary>Has <c>psql</c> run a script, and returns what it prints: a line for each row, with tabs.</summary>
    public async Task<(int Code, IReadOnlyList<string> Output)> Execute(string script)
    {
        var file = Path.Combine(Started(_folder), "script.sql");
        await File.WriteAllTextAsync(file, script);
        await using var psql = new ChildProcess("psql", ["--host", _folder, "--username", Owner, "--no-psqlrc", "--quiet", "--tuples-only", "--no-align", "--field-separator", "\t", "--file", file]);
        return (await psql.WaitForExit(), psql.Output);
    }

    protected override async Task StopAsync()
    {
        _server!.Signal(Posix.SigInt); // ends its own processes, and removes the memory that they share
        await _server.WaitForExit();
        await _server.DisposeAsync();
        TemporaryFolders.Delete(_folder);
    }

    private static string Program(string name) =>
        Directory.Exists(Versions) && Directory.GetDirectories(Versions).Select(version => Path.Combine(version, "bin", name)).Where(File.Exists).Max() is { } newest
            ? newest
            : throw Needs.NotInstalled("postgresql");
}
