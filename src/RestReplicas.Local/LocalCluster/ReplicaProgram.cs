using RestReplicas.CommandLine.Serve;

namespace RestReplicas.Local.LocalCluster;

/// <summary>The program inside the process of a <see cref="LocalReplica"/>.</summary>
internal static class ReplicaProgram
{
    /// <summary>
    /// Runs a replica of the local cluster. A line on standard input requests a normal shutdown. The end of that input kills the replica,
    /// because the process that started it has ended. The replica reads no settings from the current folder, which may belong to another
    /// program or to a node of a real cluster.
    /// </summary>
    public static int Run()
    {
        // The log is in UTF-8. On Windows, .NET uses the console's code page, and Console.OutputEncoding would change the shell's, too.
        Console.SetOut(new StreamWriter(Console.OpenStandardOutput()) { AutoFlush = true });
        Console.SetError(new StreamWriter(Console.OpenStandardError()) { AutoFlush = true });

        var stop = new CancellationTokenSource();
        new Thread(() => WatchInput(stop)) { IsBackground = true }.Start();
        return ServeCommand.Run(RestReplicas.Program.Host, settings: [], stop.Token);
    }

    private static void WatchInput(CancellationTokenSource stop)
    {
        using var input = new StreamReader(Console.OpenStandardInput());
        while (input.ReadLine() is not null)
        {
            _ = stop.CancelAsync(); // on another thread, so that this one sees the end of the input during the shutdown, too
        }

        Process.GetCurrentProcess().Kill();
    }
}
