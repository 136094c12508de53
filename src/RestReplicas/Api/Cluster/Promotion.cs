namespace RestReplicas.Api.Cluster;

/// <summary>
/// Keeps a cluster from growing while a voter's <c>Cluster:Voters</c> names only that voter. After the loss of its disk, that node would
/// start a second cluster, and both would acknowledge writes.
/// </summary>
internal static class Promotion
{
    /// <summary>Returns why the node must not get a vote yet; null if it may, or if it votes already or will by itself.</summary>
    public static string? FindObstacle(ClusterBody cluster, string name)
    {
        var learner = cluster.Nodes.FirstOrDefault(node => node.Name == name);
        if (learner is { Voter: true } or { AwaitsVote: true })
        {
            return null;
        }

        var voters = cluster.Nodes.Where(node => node.Voter || node == learner).ToList();
        if (voters.Find(NamesOnlyItself) is not { } lone)
        {
            return null;
        }

        if (learner is null)
        {
            return $"{name} has not caught up as a learner."; // the replica would accept one that has come since this status
        }

        var settings = voters.Select(voter => $"Cluster__Voters__{voter.Name}={voter.PeerUrl ?? "ITS_PEER_URL"}");
        return $"Cluster:Voters of {lone.Name} names only that node, so it would start a second cluster after losing its disk. "
            + $"First restart {lone.Name} with {string.Join(' ', settings)}, and then repeat this.";
    }

    private static bool NamesOnlyItself(ClusterNode node) => node.ConfiguredVoters?.SequenceEqual([node.Name]) == true;
}
