using RestReplicas.Configuration;

namespace RestReplicas.Operations.ClusterFolders;

/// <summary>The seconds for which a balancer waits for a response: one more than the nodes may take.</summary>
/// <param name="Usual">The wait for a request without <c>timeout</c>.</param>
/// <param name="Longest">The wait for a feed, or for the largest <c>timeout</c>.</param>
internal sealed record BalancerTimes(int Usual, int Longest)
{
    /// <summary>The times in the files of <c>compose/</c>. Adapting a file fails if the file has other times.</summary>
    public static readonly BalancerTimes Defaults = Of(new ReadOptions(), new WriteOptions(), new ChangeOptions());

    public static BalancerTimes Of(ClusterDescription cluster)
    {
        var times = cluster.Nodes.Keys
            .Select(name => NodeFolder.ParseSettings(cluster.SettingsOf(name), $"The settings of {name}"))
            .Select(settings => Of(settings.Reads, settings.Writes, settings.Changes))
            .Append(Defaults)
            .ToList();
        return new BalancerTimes(times.Max(each => each.Usual), times.Max(each => each.Longest));
    }

    private static BalancerTimes Of(ReadOptions reads, WriteOptions writes, ChangeOptions changes) => new(
        Usual: Above(reads.TimeLimit, writes.TimeLimit),
        Longest: Above(reads.LongestTimeLimit, writes.LongestTimeLimit, reads.TimeLimit + changes.LongestWait, changes.Heartbeat));

    private static int Above(params TimeSpan[] limits) => (int)Math.Ceiling(limits.Max().TotalSeconds) + 1;
}
