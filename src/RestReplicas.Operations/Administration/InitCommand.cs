using System.CommandLine;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.Configuration;
using RestReplicas.Configuration.Loading;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Systemd;

namespace RestReplicas.Operations.Administration;

/// <summary>The command <c>cluster init</c> with its options.</summary>
internal static class InitCommand
{
    private const string Examples = """
        Examples:
          restreplicas cluster init n1=10.0.0.1 n2=10.0.0.2 n3=db3.example.org --backups s3://bucket/shop --output shop
          restreplicas cluster init n1=fd00::1 n2=fd00::2 'n3=[fd00::3]:8443' --backups /mnt/backups --output shop
          restreplicas cluster init n1=10.0.0.1 n2=10.0.0.2 n3=10.0.0.3 --balancer db.example.org=10.0.0.5 --backups /mnt/backups

        The port is 8081 unless an address has one. The peer port is 1000 higher. This command connects to no machine.
        """;

    private static readonly Argument<string[]> Nodes =
        new("NAME=ADDRESS") { Description = "The nodes, as clients and the other nodes reach them", Arity = ArgumentArity.OneOrMore };

    private static readonly Option<string> Output =
        new("--output") { Description = "The new folder", HelpName = "DIR", DefaultValueFactory = _ => "cluster" };

    private static readonly Option<string> Name = new("--name")
    {
        Description = "The cluster's name; clusters that share a backup location or a Redis need different ones",
        HelpName = "NAME",
        DefaultValueFactory = _ => new ClusterOptions().Name,
    };

    private static readonly Option<string[]> Redis =
        new("--redis") { Description = "A Redis for the lease, as host:port or a redis:// URL; may be repeated", HelpName = "ADDRESS" };

    public static Command Create()
    {
        const string description = "Writes a folder with the certificates, keys and settings of a new cluster.";
        var command = new CommandWithExamples("init", description, Examples) { Nodes, Output, Name, Redis, BalancerOption.Option };
        BackupArguments.AddOptions(command);
        command.SetAction(Run);
        return command;
    }

    private static void Run(ParseResult parsed)
    {
        var nodes = NodeEndpoint.ParseNamed(parsed.GetValue(Nodes)!);
        var output = parsed.GetValue(Output) is { Length: > 0 } given ? given : throw new UserErrorException("--output needs a folder.");
        var root = Path.TrimEndingDirectorySeparator(Path.GetFullPath(output));
        ClusterFolderCreator.RefuseExisting(root);

        var balancer = BalancerOption.Read(parsed);
        var voters = nodes.ToDictionary(node => node.Key, node => new NodeDescription { Address = node.Value.ToString(), Voter = true });
        var backups = BackupArguments.Read(parsed, NodePaths.Of(voters.Values));
        var description = new ClusterDescription
        {
            Nodes = voters,
            Balancer = balancer,
            Settings = new JsonObject { ["Cluster"] = new JsonObject { ["Name"] = parsed.GetValue(Name) }, ["Backups"] = backups.Settings },
        };
        if (parsed.GetValue(Redis) is { Length: > 0 } servers and not [CommandOption.NoRedis])
        {
            description.Settings["Lease"] = new JsonObject { ["Redis"] = JsonSerializer.SerializeToNode(servers) };
        }

        if (balancer is not null)
        {
            description.Settings["Reads"] = new JsonObject { ["Current"] = true };
        }

        ClusterFolderCreator.Create(root, description, backups.S3Secret);
        var folder = new ClusterFolder(root);
        var tolerated = (nodes.Count - 1) / 2;
        Console.WriteLine($"""
            Wrote {output}: a cluster with TLS, API keys and encrypted backups. Of its nodes, {tolerated} may fail.

            Install it on the machines, over SSH:
              restreplicas cluster deploy {ShellWord.Of(output)}{ProgramPaths.DeployedProgram}
            See docs/operate/deploy.md, or docs/operate/manual-setup.md for machines without SSH or systemd.

            {folder.OtherDeliveryAdvice()}

            When all nodes run, check them with 'restreplicas cluster status' in {output}.
            Clients need {FileNames.Authority} and an API key. Yours is in {FileNames.AdminKey}; 'restreplicas key create' makes more.

            The folder {output} is the one thing to keep safe. After that check, make a private copy that is on none of the nodes.
            Its secrets are in no backup, and without its {FileNames.BackupKey} nobody can restore one.
            """);
        if (SystemdService.Hides(backups.Settings["To"]!.ToString()))
        {
            ProgressBar.Say("\nWarning: only 'serve' can use this backup location. A service sees no home folders or temporary folders.");
        }
    }
}
