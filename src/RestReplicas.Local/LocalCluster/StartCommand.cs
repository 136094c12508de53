using System.CommandLine;
using RestReplicas.CommandLine.Parsing;
using RestReplicas.Configuration;
using RestReplicas.Operations.Common;

namespace RestReplicas.Local.LocalCluster;

/// <summary>Creates a file beside a replica's folder, which tells the process that runs the cluster to start the replica.</summary>
internal static class StartCommand
{
    private const string Examples = """
        Examples:
          restreplicas start n2                     in the folder in which the cluster was started
          restreplicas start n2 --data /tmp/five    if the cluster was started with --data
        """;

    /// <summary>How long the cluster's process may take to react: several times the interval at which it looks for the file.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(5);

    private static readonly Argument<string> Replica = new("replica") { Description = "The replica's name, such as n2" };

    public static Command Create(Option<string> data)
    {
        const string Description = "Restarts a stopped replica of a cluster that runs on this machine";
        var command = new CommandWithExamples("start", Description, Examples) { Replica, data };
        command.SetAction(parsed => Ask(parsed.GetRequiredValue(Replica), Path.GetFullPath(parsed.GetRequiredValue(data))));
        return command;
    }

    /// <summary>The command with which a user starts a replica again, from the folder in which the cluster was started.</summary>
    public static string LineFor(Member replica)
    {
        var data = Path.GetDirectoryName(replica.Directory)!;
        var command = $"{ProgramPaths.Command} start {replica.Name}";
        return data == Path.GetFullPath(StartOptions.DefaultData) ? command : $"{command} --data {ShellWord.Quoted(data)}";
    }

    /// <summary>Starts a replica again if the command has created a file for it, and deletes the file.</summary>
    public static void Serve(RunningCluster cluster)
    {
        foreach (var replica in cluster.Replicas.Where(r => File.Exists(RequestFor(r.Member.Directory))))
        {
            if (replica.Ended)
            {
                replica.Start();
                Console.WriteLine($"{replica.Member.Title} runs again, with the process id {replica.ProcessId}.");
            }

            File.Delete(RequestFor(replica.Member.Directory));
        }
    }

    private static int Ask(string replica, string data)
    {
        var directory = Path.Combine(data, replica);
        if (!Directory.Exists(directory))
        {
            throw new UserErrorException($"There is no {directory}: if the cluster is in another folder, name it with --data.");
        }

        var request = RequestFor(directory);

        // The cluster's process may delete the file before it is closed here, which Windows allows only with FileShare.Delete.
        File.OpenHandle(request, FileMode.Create, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete).Dispose();
        if (!SpinWait.SpinUntil(() => !File.Exists(request), StartTimeout))
        {
            File.Delete(request);
            var program = ProgramPaths.Command.TrimEnd('-', ' ');
            throw new UserErrorException($"No cluster runs in {data}: '{program}' starts it, with all its replicas.");
        }

        Console.WriteLine($"{replica} runs again.");
        return 0;
    }

    private static string RequestFor(string directory) => directory + ".start";
}
