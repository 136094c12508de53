using System.CommandLine;
using RestReplicas.CommandLine;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Administration;

/// <summary>The command <c>cluster</c> with its subcommands.</summary>
internal static class ClusterCommand
{
    private const string Description = "Sets up a cluster on several machines, and manages it.";

    private const string Examples = """
        Examples:
          restreplicas cluster init n1=10.0.0.1 n2=10.0.0.2 n3=10.0.0.3 --backups /mnt/backups --output shop

        In that folder:
          restreplicas cluster deploy               brings the folder and this program to the machines
          restreplicas cluster status               exits with 0 only if all is well
          restreplicas cluster add n4=10.0.0.4 --voter
          restreplicas cluster promote n4           if it was added without --voter
          restreplicas cluster remove n4
          restreplicas cluster transfer n2
          restreplicas cluster compact              after many documents were deleted
          restreplicas cluster renew                before certificates expire
          restreplicas cluster renew n3=10.0.0.5    n3 has a new address
          restreplicas cluster renew --balancer db.example.org=10.0.0.6
          restreplicas cluster change-secret        then deploy, and repeat both with --finish
          restreplicas cluster finish-upgrade

        Elsewhere:
          restreplicas cluster status --nodes https://10.0.0.1:8081 --key-file admin.key --authority authority.pem
        """;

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

    public static Command Create(Command deploy) => new CommandWithExamples("cluster", Description, Examples)
    {
        InitCommand.Create(),
        deploy,
        Status(),
        Add(),
        Change("promote", "Lets a node vote when it has caught up.", Node, (changes, parsed) => changes.Promote(parsed.GetValue(Node)!)),
        Change("remove", "Removes a node.", Node, (changes, parsed) => changes.Remove(parsed.GetValue(Node)!)),
        Change("transfer", "Makes another voter the leader.", Successor, (changes, parsed) => changes.Transfer(parsed.GetValue(Successor))),
        CompactCommand.Create(Nodes),
        Renew(),
        ChangeSecret(),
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

    private static CommandWithExamples Add()
    {
        var command = new CommandWithExamples("add", "Writes the folder of a new node.", Examples) { Added, Voter };
        command.SetAction(parsed => FolderChanges.Add(NodeEndpoint.ParseNamed(parsed.GetValue(Added)!), parsed.GetValue(Voter)));
        return command;
    }

    private static CommandWithExamples Renew()
    {
        const string description = "Writes new certificates and settings to the nodes' folders.";
        var command = new CommandWithExamples("renew", description, Examples) { Moved, BalancerOption.Option };
        command.SetAction(parsed =>
            FolderChanges.Renew(NodeEndpoint.ParseNamed(parsed.GetValue(Moved) ?? []), BalancerOption.Read(parsed)));
        return command;
    }

    private static CommandWithExamples ChangeSecret()
    {
        var command = new CommandWithExamples("change-secret", "Replaces the nodes' shared secret, in two steps.", Examples) { Finish };
        ClusterConnection.AddOptions(command);
        command.SetAction(async (parsed, stop) =>
        {
            var folder = ClusterFolder.Required;
            var change = new SecretChange(folder);
            if (!parsed.GetValue(Finish))
            {
                change.Begin();
                return;
            }

            using var api = new ClusterApi(folder.Urls, ClusterConnection.Of(parsed, folder), folder);
            await change.Finish(api, stop);
        });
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
