using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using RestReplicas.Client;
using RestReplicas.Configuration;
using RestReplicas.Configuration.Loading;
using RestReplicas.Local.Administration;
using RestReplicas.Local.Backups;
using RestReplicas.Local.Common;
using RestReplicas.Local.Export;
using RestReplicas.Local.Import;
using RestReplicas.Local.LocalCluster;
using RestReplicas.Local.Systemd;
using RestReplicas.Local.Verification;

namespace RestReplicas.Local;

/// <summary>Parses the command line. A user error prints one sentence to standard error, and the exit code is 1.</summary>
internal static class ToolCommand
{
    /// <summary>Keeps the public ports of the last cluster below the peer ports of the first.</summary>
    private const int MaxClusters = 9;

    /// <summary>How long a command may take after Ctrl-C or SIGTERM: 'verify' still checks what it has seen.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMinutes(2);

    private const string Examples = """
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
        var code = ReportErrors(() => ServerCommand.Has(args) ? ServerCommand.Run(args) : RunOwn(args));
        if (output.Fault is not { } fault)
        {
            return code;
        }

        Console.Error.WriteLine($"Some messages could not be written to standard output: {fault.Message}");
        return Math.Max(code, 1);
    }

    private static int RunOwn(string[] args)
    {
        var parsed = CreateRootCommand().Parse(args is ["cluster" or "service" or "key"] ? [.. args, "--help"] : args);
        if (parsed.Errors is [var error, ..] && parsed.Action is not SynchronousCommandLineAction { ClearsParseErrors: true })
        {
            Console.Error.WriteLine(Printable.Lines($"{error.Message.TrimEnd('.')}.{NearestName(parsed)} --help shows the options."));
            return 1;
        }

        var invocation = new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = StopTimeout };
        return parsed.InvokeAsync(invocation).GetAwaiter().GetResult();
    }

    private static int ReportErrors(Func<int> command)
    {
        try
        {
            return command();
        }
        catch (OperationCanceledException)
        {
            Console.Error.WriteLine("The command was interrupted. Run it again to complete it.");
            return 1;
        }
        catch (IOException failure)
        {
            Console.Error.WriteLine(Printable.Lines($"An I/O error occurred in a file or on standard output: {failure.Message}"));
            return 1;
        }
        catch (Exception failure) when (failure
            is UserErrorException or StartupException or ReplicaStoreException or TimeoutException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine(Printable.Lines(failure.Message));
            return 1;
        }
    }

    private static RootCommand CreateRootCommand()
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
            ClusterCommand.Create(),
            ServiceCommand.Create(),
            KeyCommands.Create(),
            BackupCommand.Create(),
            VerifyCommand.Create(),
            ImportCommand.Create(),
            ExportCommand.Create(),
        };
        foreach (var command in ServerCommand.All)
        {
            root.Add(command);
        }

        root.SetAction((parsed, stop) => ClusterRunner.Run(Read(parsed), stop));
        foreach (var option in root.Options)
        {
            if (option is HelpOption help)
            {
                help.Action = new HelpWithExamples((HelpAction)help.Action!);
            }
            else if (option is VersionOption)
            {
                option.Recursive = true;
            }
        }

        return root;
    }

    /// <summary>
    /// Returns a sentence that suggests the name most similar to the first unknown argument; empty if no name is similar.
    /// </summary>
    private static string NearestName(ParseResult parsed)
    {
        if (parsed.UnmatchedTokens is not [var unknown, ..])
        {
            return "";
        }

        var command = parsed.CommandResult.Command;
        var inherited = parsed.RootCommandResult.Command.Options.Where(option => option.Recursive);
        var options = command is RootCommand ? command.Options : command.Options.Concat(inherited);
        var names = command.Subcommands.Concat<Symbol>(options).Select(symbol => symbol.Name);
        return SpellingSuggestion.Suggest(unknown.Split('=')[0], names, " Did you mean {0}?");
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
        if (text.AsSpan().ContainsAny('@', '/'))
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

    private sealed class HelpWithExamples(HelpAction help) : SynchronousCommandLineAction
    {
        public override bool ClearsParseErrors => true;

        public override int Invoke(ParseResult parseResult)
        {
            using var text = new StringWriter();
            parseResult.InvocationConfiguration.Output = text;
            var code = help.Invoke(parseResult);
            var usage = text.ToString().Replace(RootCommand.ExecutableName, ProgramPaths.Command, StringComparison.Ordinal);
            var examples = (parseResult.CommandResult.Command as CommandWithExamples)?.Examples ?? Examples;
            Console.WriteLine(usage.TrimEnd());
            Console.WriteLine();
            Console.WriteLine(ProgramPaths.Adapt(examples));
            return code;
        }
    }
}
