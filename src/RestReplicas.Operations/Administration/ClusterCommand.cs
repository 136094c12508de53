using System.CommandLine;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Administration;

/// <summary>The command <c>cluster</c> with its subcommands.</summary>
internal static class ClusterCommand
{
    private const string Description = "Sets up a cluster on several machines, and manages it.";

    private static readonly Option<Uri[]> Nodes = CommandOption.Nodes("The public URL of a node, or several with commas");
    private static readonly Option<bool> Json = new("--json") { Description = "Print JSON instead of a table" };
    private static readonly Option<bool> Finish = new("--finish") { Description = "Lock out the old secret; all nodes need the new one" };
    private static readonly Option<bool> Voter = new("--voter") { Description = "Let 'cluster deploy' make the node a voter" };
    private static readonly Argument<string> Node = new("NAME") { Description = "The node's name" };

    private static readonly Argument<string?> Successor =
        new("NAME") { Description = "The new leader; by default, the most up-to-date voter", Arity = ArgumentArity.ZeroOrOne };

    private static readonly Argument<string[]> Added =
        new("NAME=ADDRESS") { Description = "The new node", Arity = ArgumentArity.OneOrMore };

    private static readonly Argument<string[]> Moved = new("NAME=ADDRESS") { Description = "Nodes whose addresses have changed" };

    public static Command Create(Command deploy) => new CommandWithExamples("cluster", Description, ClusterExamples.Overview)
    {
        InitCommand.Create(),
        deploy,
        Status(),
        Add(),
        Change(
            new("promote", "Lets a node vote when it has caught up.", ClusterExamples.Promote) { Node },
            (changes, parsed) => changes.Promote(parsed.GetValue(Node)!)),
        Change(
            new("remove", "Removes a node.", ClusterExamples.Remove) { Node },
            (changes, parsed) => changes.Remove(parsed.GetValue(Node)!)),
        Change(
            new("transfer", "Makes another voter the leader.", ClusterExamples.Transfer) { Successor },
            (changes, parsed) => changes.Transfer(parsed.GetValue(Successor))),
        CompactCommand.Create(Nodes),
        Renew(),
        ChangeSecret(),
        Change(
            new("finish-upgrade", "Turns the new release's features on, for good.", ClusterExamples.FinishUpgrade),
            (changes, _) => changes.FinishUpgrade()),
    };

    private static CommandWithExamples Status()
    {
        const string description = "Shows the nodes, the last backup and all warnings.";
        var command = new CommandWithExamples("status", description, ClusterExamples.Status) { Json, Nodes };
        ClusterCredentials.AddOptions(command);
        command.SetAction(async (parsed, stop) =>
        {
            using var api = ClusterTarget.Of(parsed, Nodes).OpenApi();
            var report = await new StatusCollector(api).Collect(stop);
            report.Print(asJson: parsed.GetValue(Json));
            return report.Healthy ? 0 : 1;
        });
        return command;
    }

    private static CommandWithExamples Add()
    {
        var command = new CommandWithExamples("add", "Writes the folder of a new node.", ClusterExamples.Add) { Added, Voter };
        command.SetAction(parsed => FolderChanges.Add(NodeEndpoint.ParseNamed(parsed.GetValue(Added)!), parsed.GetValue(Voter)));
        return command;
    }

    private static CommandWithExamples Renew()
    {
        const string description = "Writes new certificates and settings to the nodes' folders.";
        var command = new CommandWithExamples("renew", description, ClusterExamples.Renew) { Moved, BalancerOption.Option };
        command.SetAction(parsed =>
            FolderChanges.Renew(NodeEndpoint.ParseNamed(parsed.GetValue(Moved) ?? []), BalancerOption.Read(parsed)));
        return command;
    }

    private static CommandWithExamples ChangeSecret()
    {
        const string description = "Replaces the nodes' shared secret, in two steps.";
        var command = new CommandWithExamples("change-secret", description, ClusterExamples.ChangeSecret) { Finish };
        ClusterCredentials.AddOptions(command);
        command.SetAction(async (parsed, stop) =>
        {
            var folder = ClusterFolder.Required;
            var change = new SecretChange(folder);
            if (!parsed.GetValue(Finish))
            {
                change.Begin();
                return;
            }

            using var api = new ClusterApi(folder.Urls, ClusterCredentials.Of(parsed, folder), folder);
            await change.Finish(api, stop);
        });
        return command;
    }

    private static CommandWithExamples Change(CommandWithExamples command, Func<ClusterChanges, ParseResult, Task> run)
    {
        command.Add(Nodes);
        ClusterCredentials.AddOptions(command);
        command.SetAction(async (parsed, stop) =>
        {
            using var api = ClusterTarget.Of(parsed, Nodes).OpenApi();
            await run(new ClusterChanges(api, stop), parsed);
        });
        return command;
    }
}
