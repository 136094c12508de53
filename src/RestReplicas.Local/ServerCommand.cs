using System.CommandLine;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.Local;

/// <summary>The server parses the arguments of its commands itself, because most of them are its settings.</summary>
internal static class ServerCommand
{
    public const string Serve = "serve";

    public static IReadOnlyList<Command> All { get; } =
    [
        new(Serve, "Runs one node of a cluster, with settings from the command line, the environment and ./appsettings.json"),
        new("backups", "Lists the scheduled backups, and the times that can be restored"),
        new("recover", "Creates a new cluster from a backup, or from one disk"),
        new("open", "Shows an earlier state from the backups, as a private replica on this machine"),
        new("key", "Creates API keys for clients: key create"),
    ];

    public static bool Has(string[] args) => args is [var first, ..] && All.Any(command => command.Name == first);

    public static int Run(string[] args)
    {
        var start = $"{ProgramPaths.Command} {Serve}";
        var serverArgs = args[0] == Serve ? args[1..] : args;
        var invocation = new Invocation(ProgramPaths.Command, start, Path.GetFullPath("appsettings.json"));
        var code = Run(serverArgs, invocation);
        if (args is [Serve] && code != 0)
        {
            Console.Error.WriteLine($"'{start} --help' shows an example.");
        }

        return code;
    }

    /// <summary>
    /// Runs a replica of the local cluster. A line on standard input requests a normal shutdown. The end of that input kills the replica,
    /// because the process that started it has ended. The replica reads no settings from the current folder, which may belong to another
    /// program or to a node of a real cluster.
    /// </summary>
    public static int RunLocalReplica()
    {
        // The log is in UTF-8. On Windows, .NET uses the console's code page, and Console.OutputEncoding would change the shell's, too.
        Console.SetOut(new StreamWriter(Console.OpenStandardOutput()) { AutoFlush = true });
        Console.SetError(new StreamWriter(Console.OpenStandardError()) { AutoFlush = true });

        var stop = new CancellationTokenSource();
        new Thread(() => WatchInput(stop)) { IsBackground = true }.Start();
        return Run([], Invocation.Direct, stop.Token);
    }

    private static void WatchInput(CancellationTokenSource stop)
    {
        using var input = new StreamReader(Console.OpenStandardInput());
        while (input.ReadLine() is not null)
        {
            _ = stop.CancelAsync(); // on another thread, so that this one sees the end of the input during the shutdown, too
        }

        Process.GetCurrentProcess().Kill();
    }

    private static int Run(string[] args, Invocation invocation, CancellationToken stop = default) =>
        RestReplicas.Program.Run(args, invocation, stop).GetAwaiter().GetResult();
}
