using System.CommandLine;
using RestReplicas.CommandLine;
using RestReplicas.Local.ClusterFolders;
using RestReplicas.Local.Common;
using RestReplicas.Local.Connections;

namespace RestReplicas.Local.Administration;

/// <summary>The command <c>cluster</c> with its subcommands.</summary>
internal static class ClusterCommand
{
    private const string Examples = """
        Examples:
          restreplicas cluster init n1=10.0.0.1 n2=10.0.0.2 n3=10.0.0.3 --backups /mnt/backups --output shop

        In that folder:
          restreplicas cluster status               exits with 0 only if all is well
          restreplicas cluster add n4=10.0.0.4
          restreplicas cluster promote n4
          restreplicas cluster remove n4
          restreplicas cluster transfer n2
          restreplicas cluster renew                after a change of cluster.json, or before certificates expire
          restreplicas cluster renew n3=10.0.0.5    n3 has a new address
          restreplicas cluster finish-upgrade

        Elsewhere:
          restreplicas cluster status --nodes https://10.0.0.1:8081 --key-file admin.key --authority authority.pem
        """;

    private static readonly Option<Uri[]> Nodes = CommandOption.Nodes("The public URL of a node, or several with commas");
    private static readonly Option<bool> Json = new("--json") { Description = "Print JSON instead of a table" };
    private static readonly Argument<string> Node = new("NAME") { Description = "The node's name" };

    private static readonly Argument<string?> Successor =
        new("NAME") { Description = "The new leader; by default, the most up-to-date voter", Arity = ArgumentArity.ZeroOrOne };

    private static readonly Argument<string[]> Added =
        new("NAME=ADDRESS") { Description = "The new node", Arity = ArgumentArity.OneOrMore };

    private static readonly Argument<string[]> Moved = new("NAME=ADDRESS") { Description = "Nodes whose addresses have changed" };

    public static Command Create() => new CommandWithExamples("cluster", "Sets up a cluster on several machines, and manages it.", Examples)
    {
        InitCommand.Create(),
        Status(),
        InFolder("add", "Writes the folder of a new node.", Added, FolderChanges.Add),
        Change("promote", "Lets a node vote when it has caught up.", Node, (changes, parsed) => changes.Promote(parsed.GetValue(Node)!)),
        Change("remove", "Removes a node.", Node, (changes, parsed) => changes.Remove(parsed.GetValue(Node)!)),
        Change("transfer", "Makes another voter the leader.", Successor, (changes, parsed) => changes.Transfer(parsed.GetValue(Successor))),
        InFolder("renew", "Writes new certificates and settings to the nodes' folders.", Moved, FolderChanges.Renew),
        Change("finish-upgrade", "Turns the new release's features on, for good.", argument: null, (changes, _) => changes.FinishUpgrade()),
    };

    private static CommandWithExamples Status()
    {
        var command = new CommandWithExamples("status", "Shows the nodes, the last backup and all warnings.", Examples) { Json, Nodes };
        ClusterConnection.AddOptions(command);
        command.SetAction(async (parsed, stop) =>
        {
            using var api = ClusterTarget.Of(parsed, Nodes).OpenApi();
            var report = await new StatusCollector(api).Collect(stop);
            report.Print(asJson: parsed.GetValue(Json));
            return report.Healthy ? 0 : 1;
        });
        return command;
    }

    private static CommandWithExamples InFolder(
        string name, string description, Argument<string[]> nodes, Action<Dictionary<string, NodeEndpoint>> run)
    {
        var command = new CommandWithExamples(name, description, Examples) { nodes };
        command.SetAction(parsed => run(NodeEndpoint.ParseNamed(parsed.GetValue(nodes) ?? [])));
        return command;
    }

    private static CommandWithExamples Change(
        string name, string description, Argument? argument, Func<ClusterChanges, ParseResult, Task> run)
    {
        var command = new CommandWithExamples(name, description, Examples) { Nodes };
        if (argument is not null)
        {
            command.Add(argument);
        }

        ClusterConnection.AddOptions(command);
        command.SetAction(async (parsed, stop) =>
        {
            using var api = ClusterTarget.Of(parsed, Nodes).OpenApi();
            await run(new ClusterChanges(api, stop), parsed);
        });
        return command;
    }
}
