using System.CommandLine;
using RestReplicas.Configuration.Loading;
using RestReplicas.Local.ClusterFolders;
using RestReplicas.Local.Common;
using RestReplicas.Local.Systemd;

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
    ];

    public static bool Has(string[] args) => args switch
    {
        ["key", "create", ..] => ClusterFolder.Current is null || HasOption(args, "--file"),
        [var first, ..] => All.Any(command => command.Name == first),
        _ => false,
    };

    public static int Run(string[] args)
    {
        var start = $"{ProgramPaths.Command} {Serve}";
        var serverArgs = args[0] == Serve ? args[1..] : args;
        var invocation = new Invocation(ProgramPaths.Command, start, Path.GetFullPath("appsettings.json"));
        var code = args[0] switch
        {
            _ when HasOption(args, "--help", "--version") => Run(serverArgs, invocation),
            "recover" => Recover(args, invocation),
            "backups" or "open" => Run(args, FindBackupSettings(args)?.Configure(invocation) ?? invocation),
            _ => Run(serverArgs, invocation),
        };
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

    private static bool HasOption(string[] args, params string[] names) =>
        args.Any(argument => names.Contains(argument.Split('=')[0], StringComparer.OrdinalIgnoreCase));

    private static int Recover(string[] args, Invocation invocation)
    {
        if (HasOption(args, "--data", "--Node:DataDirectory") || Environment.GetEnvironmentVariable("Node__DataDirectory") is not null)
        {
            return Run(args, invocation);
        }

        if (ServiceRecovery.IsMeant())
        {
            var ofService = InstalledFolder().Configure(invocation, SystemdService.DataDirectory);
            return ServiceRecovery.Run(() => Run(args, ofService), HasOption(args, "--dry-run")).GetAwaiter().GetResult();
        }

        return ClusterFolder.Current is null
            ? Run(args, invocation)
            : throw new UserErrorException("Run this on one node's machine: with sudo after 'service install', or in the node's folder.");
    }

    /// <summary>Returns the node whose settings name the backups; null for the settings of the working directory.</summary>
    private static NodeFolder? FindBackupSettings(string[] args)
    {
        var namesLocation = HasOption(args, "--from", "--Backups:To");
        if (ClusterFolder.Current?.NodeFolders.FirstOrDefault(node => node.Exists) is not { } first)
        {
            return !namesLocation && ServiceRecovery.IsMeant() ? InstalledFolder() : null;
        }

        return !namesLocation && BackupDirectory.Of(first.Settings) is { Root: var root } && !Directory.Exists(root)
            ? throw new UserErrorException($"This machine does not have the nodes' directory {root}. Run this on a node, with sudo.")
            : first;
    }

    private static NodeFolder InstalledFolder() => Environment.IsPrivilegedProcess
        ? SystemdService.Folder
        : throw new UserErrorException("This machine's node is a service, whose files only root can read: run this with sudo.");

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
