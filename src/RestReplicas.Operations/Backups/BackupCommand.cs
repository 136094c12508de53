using System.CommandLine;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.Operations.Common;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Backups;

/// <summary>The command <c>backup</c> with its options.</summary>
internal static class BackupCommand
{
    private const string Examples = """
        Examples:
          restreplicas backup --from http://127.0.0.1:8081                            names the file after the node and its last write
          restreplicas backup --from https://n2.example.org --output /var/backups     the same, in this folder
          restreplicas backup --from https://n2.example.org --output today.db         replaces the file once the new one is complete

        To restore it, into an empty directory:
          restreplicas recover --from today.db --data /var/lib/restreplicas --name n1

        Writes continue during the backup. The node needs disk space for a copy of the data.
        """;

    private static readonly Option<Uri> From = CommandOption.Url("--from", "The address of any node");

    private static readonly Option<string> Output = new("--output")
    {
        Description = "The file to write, or the folder to write it to",
        HelpName = "FILE",
        DefaultValueFactory = _ => ".",
    };

    private static readonly Option<bool> OwnState = new("--own-state")
    {
        Description = "Save what that node has, even if it lacks acknowledged writes; for a cluster without a majority",
    };

    public static Command Create()
    {
        var command = new CommandWithExamples("backup", "Copies the data of a running cluster to a file, and checks it.", Examples)
        {
            From, Output, OwnState,
        };
        ClusterCredentials.AddOptions(command);
        command.SetAction(async (parsed, stop) =>
        {
            var target = ClusterTarget.Of(parsed, From);
            using var http = target.Credentials.CreateClient(Timeout.InfiniteTimeSpan);
            var node = await target.ChooseNode(stop);
            return await new BackupDownload(http, node, parsed.GetValue(Output)!) { TakesOwnState = parsed.GetValue(OwnState) }.Run(stop);
        });
        return command;
    }
}
