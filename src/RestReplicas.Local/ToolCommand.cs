using System.CommandLine;
using System.CommandLine.Parsing;
using RestReplicas.Client;
using RestReplicas.CommandLine;
using RestReplicas.Local.LocalCluster;
using RestReplicas.Operations.Administration;
using RestReplicas.Operations.Backups;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Deployment;
using RestReplicas.Operations.Export;
using RestReplicas.Operations.Import;
using RestReplicas.Operations.Systemd;
using RestReplicas.Operations.Verification;

namespace RestReplicas.Local;

/// <summary>The root command of <c>restreplicas</c>: it starts a local cluster, and has all other commands.</summary>
internal static class ToolCommand
{
    /// <summary>Keeps the public ports of the last cluster below the peer ports of the first.</summary>
    private const int MaxClusters = 9;

    internal const string Examples = """
        Examples:
          restreplicas                                    three replicas, their own Redis, data kept under ./data
          restreplicas --fresh                            the same, but removes existing data first
          restreplicas --replicas 5 --data /tmp/five      five replicas, with their data in another folder
          restreplicas --clusters 3                       three clusters, each with a leader of its own, for more writes
          restreplicas --port 7001 --redis none           other ports, elections without a lease
          restreplicas --redis 127.0.0.1:6379             uses a Redis that is already running
          restreplicas start n2                           restarts a replica that was killed
          restreplicas import products.csv --dry-run      shows how a file would be stored
          restreplicas backup --from http://127.0.0.1:8081
          restreplicas verify --nodes URL,URL,URL         checks any running cluster
          restreplicas cluster init --help                a secure cluster on several machines

        Each command has its own --help. The settings of the replicas can be changed in the environment: Documents__MaxBytes=4194304.
        """;

    private static readonly Option<int> Replicas = CommandOption.Integer(
        "--replicas",
        $"How many replicas, 1 to {StartOptions.MaxReplicas}; an odd number is best",
        unit: "N",
        min: 1,
        max: StartOptions.MaxReplicas,
        defaultValue: 3);

    private static readonly Option<int> Clusters = CommandOption.Integer(
        "--clusters",
        $"How many clusters, 1 to {MaxClusters}; each cluster's ports are 100 higher than the previous cluster's",
        unit: "N",
        min: 1,
        max: MaxClusters,
        defaultValue: 1);

    private static readonly Option<int> Port = CommandOption.Integer(
        "--port",
        "Public port of the first replica; the other replicas use the next ports, and peer ports are 1000 higher",
        unit: "P",
        min: 1,
        max: ushort.MaxValue - 1000 - StartOptions.MaxReplicas,
        defaultValue: 8081);

    private static readonly Option<string> Redis = new("--redis")
    {
        Description = "The Redis for the lease: a running server, a built-in one (auto), or none",
        HelpName = "host:port|auto|none",
        CustomParser = ParseRedis,
        DefaultValueFactory = _ => StartOptions.OwnRedis,
    };

    private static readonly Option<string> Data = new("--data")
    {
        Description = "Where the replicas keep their files",
        HelpName = "DIR",
        DefaultValueFactory = _ => StartOptions.DefaultData,
    };

    private static readonly Option<bool> Fresh = new("--fresh") { Description = "Remove the data of earlier runs before starting" };

    public static int Run(string[] args)
    {
        var output = new MessageWriter(Console.Out);
        Console.SetOut(output);
        Console.SetError(new MessageWriter(Console.Error));
        var code = ReportErrors(() => CommandTree.Run(CreateRootCommand(), args));
        if (output.Fault is not { } fault)
        {
            return code;
        }

        Console.Error.WriteLine($"Some messages could not be written to standard output: {fault.Message}");
        return Math.Max(code, 1);
    }

    /// <summary>Runs a node without loading the tool's other commands, because the process is long-lived.</summary>
    public static int Serve(string[] args) => CommandTree.RunServer(args, new ToolHost());

    private static int ReportErrors(Func<int> command)
    {
        try
        {
            return command();
        }
        catch (OperationCanceledException)
        {
            return CommandErrors.Fail("The command was interrupted. Run it again to complete it.");
        }
        catch (IOException failure)
        {
            return CommandErrors.Fail($"An I/O error occurred in a file or on standard output: {failure.Message}");
        }
        catch (Exception e) when (e is UserErrorException or ReplicaStoreException or TimeoutException or UnauthorizedAccessException)
        {
            return CommandErrors.Fail(e.Message);
        }
    }

    internal static RootCommand CreateRootCommand()
    {
        var root = new RootCommand("Starts a cluster of RestReplicas on this machine and stops it again on Ctrl-C.")
        {
            Replicas,
            Clusters,
            Port,
            Redis,
            Data,
            Fresh,
            StartCommand.Create(Data),
            ClusterCommand.Create(DeployCommand.Create()),
            ServiceCommand.Create(),
            BackupCommand.Create(),
            VerifyCommand.Create(),
            ImportCommand.Create(),
            ExportCommand.Create(),
        };
        CommandTree.AddCommands(root, new ToolHost(), Examples);
        root.SetAction((parsed, stop) => ClusterRunner.Run(Read(parsed), stop));
        return root;
    }

    private static StartOptions Read(ParseResult parsed) => new(
        parsed.GetValue(Clusters),
        parsed.GetValue(Replicas),
        parsed.GetValue(Port),
        parsed.GetValue(Redis)!,
        Path.GetFullPath(parsed.GetValue(Data)!),
        parsed.GetValue(Fresh));

    private static string ParseRedis(ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        var colon = text.LastIndexOf(':');
        var isAddress = colon > 0 && IsPort(text[(colon + 1)..]);
        if (text.AsSpan().ContainsAny('@', '/', '='))
        {
            // The message does not repeat the value, which may contain a password.
            result.AddError($"{CommandOption.Name(result)} takes host:port, auto or none, but no URL and no password");
        }
        else if (!isAddress && text is not (StartOptions.OwnRedis or StartOptions.NoRedis))
        {
            result.AddError($"{CommandOption.Name(result)} takes host:port, auto or none, not '{text}'");
        }

        return text;
    }

    private static bool IsPort(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0;
}
