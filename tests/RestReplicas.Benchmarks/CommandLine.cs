using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using RestReplicas.Benchmarks.Catching;
using RestReplicas.Benchmarks.Comparing;
using RestReplicas.Benchmarks.Disks;
using RestReplicas.Benchmarks.Failover;
using RestReplicas.Benchmarks.Growth;
using RestReplicas.Benchmarks.Mongo;
using RestReplicas.Benchmarks.Neighbours;
using RestReplicas.Benchmarks.Quotas;
using RestReplicas.Benchmarks.Ycsb;

namespace RestReplicas.Benchmarks;

/// <summary>The benchmarks as commands, each with its options and examples.</summary>
internal static class CommandLine
{
    /// <summary>The time to end all child processes. After this limit, the kernel ends them together with this process.</summary>
    private static readonly TimeSpan EndLimit = TimeSpan.FromSeconds(15);

    public static string Artifacts => Path.Combine(Programs.Repository, "artifacts", "benchmarks");

    public static async Task<int> Run(string[] args)
    {
        if (args is [BareKestrel.Command, var url])
        {
            await BareKestrel.Serve(url);
            return 0;
        }

        if (args is [TicketCalls.Command, var call, var node, var documents])
        {
            await TicketCalls.Run(call, node, int.Parse(documents, CultureInfo.InvariantCulture));
            return 0;
        }

        var root = new RootCommand("Benchmarks of RestReplicas, beside its peers, on this machine.")
        {
            CompareCommand.Make(), YcsbCommand.Make(), FailoverCommand.Make(), CatchUpCommand.Make(), QuotaCommand.Make(),
            MongoCommand.Make(), DiskCommand.Make(), ClustersCommand.Make(), GrowthCommand.Make(),
        };
        foreach (var help in root.Options.OfType<HelpOption>())
        {
            help.Action = new HelpWithExamples((HelpAction)help.Action!);
        }

        // Ctrl-C and SIGTERM cancel the command, which then ends what it started.
        return await root.Parse(args).InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = EndLimit });
    }

    private sealed class HelpWithExamples(HelpAction help) : SynchronousCommandLineAction
    {
        public override bool ClearsParseErrors => true;

        public override int Invoke(ParseResult parseResult)
        {
            var code = help.Invoke(parseResult);
            var asked = parseResult.CommandResult.Command;
            Console.WriteLine("Examples (after: dotnet run -c Release --project tests/RestReplicas.Benchmarks --):");
            foreach (var command in asked.Subcommands.Append(asked).OfType<BenchmarkCommand>())
            {
                Console.WriteLine($"  {command.Examples.ReplaceLineEndings("\n  ")}");
            }

            return code;
        }
    }
}
