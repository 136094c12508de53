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
        new("recover", "Creates a new cluster from a backup, or from one disk"),
        new("open", "Shows an earlier state from the backups, as a private replica on this machine"),
        new("key", "Creates API keys for clients: key create"),
    ];

    public static bool Has(string[] args) => args is [var first, ..] && All.Any(command => command.Name == first);

    public static int Run(string[] args)
    {
        var start = $"{ProgramPaths.Command} {Serve}";
        var code = Run(args[0] == Serve ? args[1..] : args, new(ProgramPaths.Command, start, Path.GetFullPath("appsettings.json")));
        if (args is [Serve] && code != 0)
        {
            Console.Error.WriteLine($"'{start} --help' shows an example.");
        }

        return code;
    }

    /// <summary>
    /// Runs a replica of the local cluster until its standard input ends, which happens when the process that started it ends. The replica reads no
    /// settings from the current folder, which may belong to another program or to a node of a real cluster.
    /// </summary>
    public static int RunLocalReplica()
    {
        new Thread(() =>
        {
            Console.OpenStandardInput().CopyTo(Stream.Null);
            Process.GetCurrentProcess().Kill();
        })
        {
            IsBackground = true,
        }.Start();
        return Run([], Invocation.Direct);
    }

    private static int Run(string[] args, Invocation invocation) => RestReplicas.Program.Run(args, invocation).GetAwaiter().GetResult();
}
