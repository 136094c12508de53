using RestReplicas.Api.Cluster;

namespace RestReplicas.Api.Neighbours;

/// <summary>The advice to move a cluster's leader to another machine.</summary>
/// <param name="Led">The number of clusters, including this one, whose leader is on the same machine as this leader.</param>
/// <param name="LedThere">The number of clusters whose leader is on the machine <paramref name="To"/>.</param>
/// <param name="Before">
/// The number of neighbours' leaders that should move there before this one. Their moves may make this one unnecessary.
/// </param>
internal sealed record LeaderMove(string To, int Led, int LedThere, int Before);

/// <summary>
/// Decides whether a cluster's leader should move to another machine, given the leaders of the neighbouring clusters on the same machines.
/// Each move makes the number of leaders per machine more even, so if moves are made one at a time, they come to an end.
/// </summary>
internal static class LeaderBalance
{
    /// <param name="cluster">The name of the leader's cluster.</param>
    /// <param name="machine">The name of the leader, and of the neighbours' nodes on its machine.</param>
    /// <param name="voters">The voters from which the new leader is chosen.</param>
    /// <returns>Null if the leader should stay.</returns>
    public static LeaderMove? Find(string cluster, string machine, IReadOnlyList<NeighbourCluster> neighbours, IEnumerable<string> voters)
    {
        var to = voters.OrderBy(Led).ThenBy(name => name, StringComparer.Ordinal).FirstOrDefault();
        if (to is null || !HasMore(machine))
        {
            return null;
        }

        var others = neighbours.Count(
            other => other.Leader is { } leader && HasMore(leader) && string.CompareOrdinal(other.Name, cluster) > 0);
        return new LeaderMove(to, Led(machine), Led(to), others);

        bool HasMore(string name) => Led(name) >= Led(to) + 2;
        int Led(string name) => neighbours.Count(neighbour => neighbour.Leader == name) + (name == machine ? 1 : 0);
    }
}
