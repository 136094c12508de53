using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.CommandLine.Restore;
using RestReplicas.CommandLine.Serve;

namespace RestReplicas.CommandLine;

/// <summary>The commands of the server's own program, as in a container. The tool adds its commands to the same tree.</summary>
internal static class CommandTree
{
    /// <summary>How long an asynchronous command may take after Ctrl-C or SIGTERM: 'verify' still checks what it has seen.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Runs a command line of the server's own program. Without a command's name, it runs a node.</summary>
    public static int RunServer(string[] args, CommandHost host)
    {
        SmallMachine.Adapt();
        var root = new RootCommand("Runs one node of a cluster, as 'serve' does, unless another command is named.");
        AddCommands(root, host, ServeCommand.Examples(host.Invocation));
        var namesCommand = root.Subcommands.Any(command => command.Name == args.FirstOrDefault());
        return Run(root, namesCommand || args is ["--help" or "-h" or "-?"] ? args : [ServeCommand.Name, .. args]);
    }

    /// <param name="examples">The examples in the root command's help.</param>
    public static void AddCommands(RootCommand root, CommandHost host, string examples)
    {
        root.Add(ServeCommand.Create(host));
        root.Add(KeyCommand.Create(host));
        root.Add(BackupsCommand.Create(host));
        root.Add(RecoverCommand.Create(host));
        root.Add(OpenCommand.Create(host));
        root.Options.OfType<HelpOption>().Single().Action = new HelpWithExamples(host.Invocation.Program, examples);
        var version = root.Options.OfType<VersionOption>().Single();
        version.Recursive = true;
        version.Validators.Clear(); // they refuse other options beside it
        version.Action = new PrintVersion();
    }

    /// <summary>Returns the exit code. A user's error is printed to standard error, and has the exit code 1.</summary>
    public static int Run(RootCommand root, string[] args)
    {
        try
        {
            var configuration = new InvocationConfiguration
            {
                EnableDefaultExceptionHandler = false,
                ProcessTerminationTimeout = StopTimeout,
            };
            return CommandParser.Parse(root, args).InvokeAsync(configuration).GetAwaiter().GetResult();
        }
        catch (StartupException e)
        {
            return CommandErrors.Fail(e.Message);
        }
    }

    private sealed class PrintVersion : SynchronousCommandLineAction
    {
        public override bool ClearsParseErrors => true;

        public override int Invoke(ParseResult parseResult)
        {
            parseResult.InvocationConfiguration.Output.WriteLine(ProductVersion.Version);
            return 0;
        }
    }
}
