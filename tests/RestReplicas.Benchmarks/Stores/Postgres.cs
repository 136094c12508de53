namespace RestReplicas.Benchmarks.Stores;

/// <summary>
/// A PostgreSQL primary with two standbys, one of which must have a write on its disk before it is answered. Otherwise with default settings.
/// The first member stays the primary: nothing here replaces it.
/// </summary>
internal sealed class Postgres(Testbed testbed, string logs) : StoreCluster(testbed, logs)
{
    /// <summary>Debian's package makes it. The server refuses to run as root.</summary>
    private const string Owner = "postgres";
    private const int Primary = 0;
    private static readonly TimeSpan ToolLimit = TimeSpan.FromSeconds(60);

    /// <summary>Whoever logs in may run programs as the server's user, so others on this machine must not.</summary>
    private readonly Dictionary<string, string?> _login = new() { ["PGUSER"] = Owner, ["PGPASSWORD"] = Guid.NewGuid().ToString("N"), ["PGDATABASE"] = "postgres" };

    /// <summary>Each connection has a process of its own.</summary>
    public override IEnumerable<int> Processes => base.Processes.SelectMany(ProcessTimes.WithChildren);

    public override ILoad Load(double writes, bool linearizable = false) => new PgBench(writes, _login);

    public override Task WriteAll(int times, CancellationToken cancelled) =>
        Ask(Primary, [.. Enumerable.Repeat(PgBench.WriteAll, times)]).WaitAsync(cancelled);

    public override async Task<bool> Leads(int member) => await Ask(member, "SELECT pg_is_in_recovery()") == "f";

    public override async Task Begin(CancellationToken cancelled)
    {
        if (Environment.IsPrivilegedProcess)
        {
            await Run("chown", [Owner, Data]);
        }

        var password = Path.Combine(Data, "password");
        await File.WriteAllTextAsync(password, _login["PGPASSWORD"], cancelled);
        await RunAsOwner("initdb", ["--pgdata", Folder(Primary), "--username", Owner, "--auth", "scram-sha-256", "--pwfile", password]);
        Start(Primary);
        await Eventually.Holds(() => Leads(Primary), () => $"the primary serves; its log is in {Logs}", ToolLimit).WaitAsync(cancelled);
        for (var standby = Primary + 1; standby < Testbed.Members; standby++)
        {
            await RunAsOwner("pg_basebackup", ["--pgdata", Folder(standby), "--write-recovery-conf", "--checkpoint", "fast", .. At(Primary)]);
            Start(standby);
        }

        await WaitUntilWhole(cancelled);
        await Ask(Primary, PgBench.Table);
    }

    /// <summary>Standbys first: the primary would wait for them. Each ends its own processes, and removes the memory that they share.</summary>
    public override async ValueTask DisposeAsync()
    {
        for (var member = Testbed.Members - 1; member >= 0; member--)
        {
            if (Process(member) is { Ended: false } running)
            {
                running.Signal(Posix.SigInt);
                await Ended(member);
            }
        }

        await base.DisposeAsync();
    }

    /// <summary>The primary knows who follows it.</summary>
    protected override async Task<bool> Serves(int member) =>
        member == Primary || await Ask(Primary, $"SELECT state FROM pg_stat_replication WHERE application_name = '{Name(member)}'") == "streaming";

    protected override (string Program, IReadOnlyList<string> Arguments, IReadOnlyDictionary<string, string?> Environment) Command(int member)
    {
        string[] words =
        [
            .. AsOwner, Path.Combine(Needed.Postgres, "postgres"), "-D", Folder(member), "-p", Port(member), "-h", Testbed.ForClients(member).Host,
            "-c", "unix_socket_directories=", "-c", $"cluster_name={Name(member)}", "-c", "max_connections=300",
            "-c", "synchronous_commit=on", "-c", $"synchronous_standby_names=ANY 1 ({Name(1)}, {Name(2)})",
        ];
        return (words[0], words[1..], new Dictionary<string, string?>());
    }

    private static string[] AsOwner => Environment.IsPrivilegedProcess ? ["setpriv", "--reuid", Owner, "--regid", Owner, "--clear-groups", "--pdeathsig", "KILL"] : [];

    /// <summary>Returns what the queries return, each a transaction of its own; nothing if the member does not answer.</summary>
    private async Task<string> Ask(int member, params string[] queries)
    {
        await using var psql = new ChildProcess(
            Path.Combine(Needed.Postgres, "psql"),
            ["--no-psqlrc", "--tuples-only", "--no-align", "--quiet", .. queries.SelectMany(query => new[] { "--command", query }), .. At(member)],
            _login);
        return await psql.WaitForExit(ToolLimit) == 0 ? string.Join('\n', psql.Output) : "";
    }

    private Task RunAsOwner(string tool, string[] arguments)
    {
        string[] words = [.. AsOwner, Path.Combine(Needed.Postgres, tool), .. arguments];
        return Run(words[0], words[1..]);
    }

    private async Task Run(string program, string[] arguments)
    {
        await using var process = new ChildProcess(program, arguments, _login);
        if (await process.WaitForExit(ToolLimit) != 0)
        {
            throw new Refusal($"{program} {string.Join(' ', arguments)} failed:\n{string.Join('\n', process.Output)}");
        }
    }

    private string[] At(int member) => ["--host", Testbed.ForClients(member).Host, "--port", Port(member)];

    private string Port(int member) => Testbed.ForClients(member).Port.ToString(CultureInfo.InvariantCulture);
}
