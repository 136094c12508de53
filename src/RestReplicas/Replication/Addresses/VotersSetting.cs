using RestReplicas.Replication.Status;

namespace RestReplicas.Replication.Addresses;

/// <summary>Checks whether <c>Cluster:Voters</c> would lead a node to its cluster. An empty disk has no other addresses.</summary>
internal static class VotersSetting
{
    public static void Check(NodeStatus status, IReadOnlyList<PeerAddress> known, NodeWarnings warnings)
    {
        // A node that catches up passes through the configurations of the past.
        var isCatchingUp = status.View is { LeaderHeard: true, Freshness: null };
        if (!isCatchingUp)
        {
            warnings.Set(Topics.VotersSetting, FindProblem(status, known));
        }
    }

    /// <summary>Returns the warning, with the setting to use; null if the setting names another voter, or there is only one.</summary>
    private static Diagnostic? FindProblem(NodeStatus status, IReadOnlyList<PeerAddress> known)
    {
        if (status.View.Configuration?.Voters is not { Count: > 1 } voters)
        {
            return null;
        }

        var others = voters.Where(voter => voter.Name != status.Name).ToList();
        var hasWrongName = others.Exists(voter => voter.Disk == status.Disk); // DiskNameChecker warns of that
        if (hasWrongName || others.Exists(voter => status.ConfiguredVoters.Contains(voter.Name)))
        {
            return null;
        }

        var problem = status.ConfiguredVoters.SequenceEqual([status.Name])
            ? "Cluster:Voters names only this node, so it would start a second cluster after losing its disk."
            : "Cluster:Voters names none of the other voters, so this node might not find its cluster after losing its disk.";
        var urls = known.Append(new PeerAddress(status.Name, status.Address.PeerUrl)).ToDictionary(peer => peer.Name, peer => peer.Url);
        var settings = voters.Select(voter => $"Cluster__Voters__{voter.Name}={urls.GetValueOrDefault(voter.Name, "ITS_PEER_URL")}");
        return new(
            problem,
            $"Replace the setting with {string.Join(' ', settings.Order(StringComparer.Ordinal))} and restart the node. "
            + "With a cluster's folder, 'restreplicas cluster deploy' does that.");
    }
}
