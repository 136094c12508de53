using System.CommandLine;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.Operations.Administration;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Deployment;

/// <summary>The command <c>cluster deploy</c> with its options.</summary>
internal static class DeployCommand
{
    private const string Examples = """
        Examples:
          restreplicas cluster deploy shop          after 'cluster init --output shop'
          restreplicas cluster deploy               in that folder, after any change, or with a newer program
          restreplicas cluster deploy --dry-run     shows what would change
          restreplicas cluster deploy --program linux-arm64/restreplicas

        The machines get the single file that --program names. Only a single file for their platform can deploy itself without it.
        It connects with your ssh and its configuration, and runs 'service install' with sudo, on one machine after the other.
        If a machine has another address or user for SSH, add "Ssh": "admin@203.0.113.7" to its node in cluster.json.

        It ends with the cluster's checks. It fails if a node cannot write its backups; 'cluster status' fails at any warning.
        Exit codes: 0, all machines match the folder; 1, a failure; 2, a machine was not reached, and the others have what is safe.
        """;

    private static readonly Argument<string?> Folder =
        new("FOLDER") { Description = "The cluster's folder; by default, the current one", Arity = ArgumentArity.ZeroOrOne };

    private static readonly Option<bool> DryRun = new("--dry-run") { Description = "Show the changes, and make none on the machines" };

    private static readonly Option<bool> Replace =
        new("--replace") { Description = "Deploy the folder even if it lacks changes or API keys that the machines have" };

    private static readonly Option<string?> Program =
        new("--program") { Description = "The single file for the machines; by default, this program", HelpName = "FILE" };

    public static Command Create()
    {
        const string Description = "Makes the machines match the cluster's folder, over SSH.";
        var command = new CommandWithExamples("deploy", Description, Examples) { Folder, DryRun, Replace, Program };
        ClusterCredentials.AddOptions(command);
        command.SetAction(Run);
        return command;
    }

    /// <summary>Returns the exit code.</summary>
    public static async Task<int> Deploy(DeploymentSetup setup, CancellationToken stop)
    {
        var (folder, _, output) = setup;
        using var folderLock = folder.Lock();
        folder.Refresh();

        using var machines = new Machines(setup);
        await machines.Connect(stop);
        var plan = new DeploymentPlan(machines.Reached, machines.Missing.Keys, folder.Description);
        var report = new DeploymentReport(plan, folder, output);
        report.PrintPlan();
        DeploymentChecks.CheckUpgrade(machines.Reached);
        DeploymentChecks.Run(plan.Nodes, folder.History.Read(), setup.Replaces);
        if (setup.IsDryRun)
        {
            output.WriteLine("This was a dry run. No machine was changed.");
        }
        else
        {
            await new Rollout(plan, machines, setup, stop).Run();
            report.PrintAdvice();
            await new FinalChecks(machines, setup, stop).Run();
        }

        return machines.Missing.Count == 0 ? 0 : 2;
    }

    private static Task<string> AskPassword(string name, CancellationToken stop) => Console.IsInputRedirected
        ? throw new UserErrorException(
            $"On {name}, sudo asks for a password. Nothing was changed. Run this in a terminal, or as a user who needs none for sudo.")
        : SecretPrompt.Ask($"Your password for sudo on {name}", stop);

    private static async Task<int> Run(ParseResult parsed, CancellationToken stop)
    {
        var folder = parsed.GetValue(Folder) is { } path ? ClusterFolder.At(path) : ClusterFolder.Required;
        var program = ProgramFile.Read(parsed.GetValue(Program));
        var setup = new DeploymentSetup(folder, program, Console.Out)
        {
            Connect = name => new SshConnection(name, folder.Description.Nodes[name].SshDestination, program),
            AskPassword = name => AskPassword(name, stop),
            GrantVote = GrantVote,
            IsDryRun = parsed.GetValue(DryRun),
            Replaces = parsed.GetValue(Replace),
        };
        return await Deploy(setup, stop);

        async Task<string?> GrantVote(string name)
        {
            using var api = new ClusterApi(folder.Urls, ClusterCredentials.Of(parsed, folder), folder);
            return await new ClusterChanges(api, stop).GrantVote(name);
        }
    }
}
