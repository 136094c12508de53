using RestReplicas.Operations.Common;
using Spectre.Console;

namespace RestReplicas.Local.LocalCluster;

/// <summary>Runs local clusters until they are stopped.</summary>
internal static class ClusterRunner
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>
    /// The pause between checks for a new leader. Each one asks every replica, so frequent checks would load an idle cluster.
    /// </summary>
    private static readonly TimeSpan LeaderCheckInterval = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);

    public static async Task<int> Run(StartOptions options, CancellationToken stop)
    {
        Ports.Check(options);
        using var folder = DataFolder.Open(options);
        using var redis = LocalRedis.Prepare(options);
        var clusters = new List<RunningCluster>();
        try
        {
            foreach (var plan in options.Plans)
            {
                clusters.Add(new RunningCluster(plan, options.Plans, redis.Address));
            }

            await AnsiConsole.Status().StartAsync("Starting replicas, which then elect a leader", _ => WaitForLeaders(clusters, stop));
            if (clusters.TrueForAll(cluster => cluster.Leader is not null))
            {
                StartupSummary.Print(options, redis, clusters);
                await Task.WhenAll(clusters.Select(cluster => Supervise(cluster, stop)));
            }

            Console.WriteLine("Stopping.");
            await Task.WhenAll(clusters.SelectMany(cluster => cluster.Replicas).Select(replica => replica.Stop()));
            return 0;
        }
        finally
        {
            clusters.ForEach(cluster => cluster.Dispose());
        }
    }

    private static async Task WaitForLeaders(List<RunningCluster> clusters, CancellationToken stop)
    {
        var timeout = StartTimeout * clusters.Count;
        var deadline = DateTime.UtcNow + timeout;
        foreach (var cluster in clusters)
        {
            while (!await cluster.UpdateLeader() && await Wait(PollInterval, stop))
            {
                if (clusters.SelectMany(c => c.Replicas).FirstOrDefault(r => r.Ended) is { } ended)
                {
                    throw new UserErrorException($"{ended.Member.Title} does not start: {ended.ReadLastLine()} (log: {ended.Member.Log})");
                }

                if (DateTime.UtcNow > deadline)
                {
                    var logs = string.Join(", ", cluster.Replicas.Select(r => r.Member.Log));
                    throw new UserErrorException($"No leader after {timeout.TotalSeconds:0} s; the logs are {logs}.");
                }
            }
        }
    }

    private static async Task Supervise(RunningCluster cluster, CancellationToken stop)
    {
        var reported = new HashSet<int>();
        while (await Wait(LeaderCheckInterval, stop))
        {
            foreach (var replica in cluster.Replicas.Where(r => r.Ended && reported.Add(r.ProcessId)))
            {
                Console.WriteLine(
                    $"{replica.Member.Title} {replica.Ending}; {StateOfOthers(cluster)}. Its log: {replica.Member.Log}. "
                    + $"To start it again, run this in {ShellSyntax.Current.OtherTerminal}, in this folder:");
                Console.WriteLine($"  {StartCommand.LineFor(replica.Member)}");
            }

            StartCommand.Serve(cluster);
            if (await cluster.UpdateLeader())
            {
                Console.WriteLine(DescribeLeader(cluster));
            }
        }
    }

    private static string DescribeLeader(RunningCluster cluster)
    {
        if (cluster.Leader is { } leader)
        {
            return $"{leader.Title} leads ({leader.Url}).";
        }

        return cluster.Plan.IsAlone ? "Nobody leads." : $"Nobody leads {cluster.Plan.Name}.";
    }

    private static string StateOfOthers(RunningCluster cluster)
    {
        var running = cluster.Replicas.Count(r => !r.Ended);
        var majority = (cluster.Replicas.Count / 2) + 1;
        if (running >= majority)
        {
            return "the others go on";
        }

        return running == 0 ? "no other runs" : $"the others need {majority - running} more to write";
    }

    /// <returns>False if the user stops the clusters.</returns>
    private static async Task<bool> Wait(TimeSpan time, CancellationToken stop)
    {
        await Task.Delay(time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !stop.IsCancellationRequested;
    }
}
