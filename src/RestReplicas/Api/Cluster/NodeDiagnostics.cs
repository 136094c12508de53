namespace RestReplicas.Api.Cluster;

/// <summary>The diagnostics that a node's row in the cluster's status shows.</summary>
internal static class NodeDiagnostics
{
    private const string Journal = "journalctl -u restreplicas";
    private const string NoAnswer = "The node does not answer.";

    public static readonly Diagnostic WithoutLease = new(
        "The node leads without the lease.",
        "That is safe, because a majority of the voters follows it. It takes the lease again as soon as Redis grants it.",
        Severity.Note);

    public static Diagnostic? OfHealth(ClusterBody cluster, ClusterNode node) => node switch
    {
        { RefusesSecret: true } => OfSecret(cluster.Node),
        { Reachable: false } => OfSilence(hasSystemd: cluster.Invocation is not null),
        _ when IsOfOtherCluster(cluster, node) => new($"The node belongs to another cluster than {cluster.Node}."),
        { Damage: { } damage } => new($"The node's state is damaged: {damage}"),
        { Draining: true } => new("The node is stopping."),
        { LagMs: not < ClusterChecks.MaxLagMs } when cluster.Leader is not null =>
            new("The node has not caught up with the leader.", node.LastError),
        _ => null,
    };

    /// <summary>Nodes with different digests for the same entry have different states, so one of them is damaged.</summary>
    public static Diagnostic? OfDigest(ClusterBody cluster, ClusterNode node)
    {
        var differs = node.Digest is { } own && cluster.Nodes.Where(other => other.Cluster == node.Cluster).Any(
            other => other.Digest is { } theirs && theirs.Index == own.Index && theirs.Version == own.Version && theirs.Sum != own.Sum);
        return !differs ? null : new(
            "The node has a different state from other nodes at the same entry.",
            "The leader repairs a node that differs from a majority of the voters. Without such a majority, its lastError says so.");
    }

    /// <param name="caller">The node whose secret is refused.</param>
    public static Diagnostic OfSecret(string caller) => new(
        $"The node runs, but refuses the Cluster:Secret of {caller}.",
        "Give all nodes the same Cluster:Secret or Cluster:SecretFile. With a cluster's folder, 'restreplicas cluster deploy' does that.")
    {
        Commands = ["restreplicas cluster deploy"],
    };

    /// <summary>A node cannot know whether it was removed on purpose, so the advice has both cases.</summary>
    public static Diagnostic? OfVote(ClusterBody cluster, ClusterNode node)
    {
        if (cluster.Leader is null || node.Voter || IsOfOtherCluster(cluster, node))
        {
            return null;
        }

        if (node.AwaitsVote == true)
        {
            return new("The node does not vote yet.", "A new disk gets its vote soon after it has caught up.");
        }

        var listed = node.Reachable ? node.ConfiguredVoters ?? [] : cluster.Nodes.SelectMany(other => other.ConfiguredVoters ?? []);
        if (!listed.Contains(node.Name))
        {
            return null;
        }

        var promote = $"restreplicas cluster promote {node.Name}";
        var start = node.Reachable ? "" : "start it, and ";
        return new(
            "The node does not vote, although Cluster:Voters lists it.",
            $"If it should vote, {start}promote it with '{promote}'. If you have removed it, take it out of Cluster:Voters on all nodes.")
        {
            Commands = [promote],
        };
    }

    private static bool IsOfOtherCluster(ClusterBody cluster, ClusterNode node) =>
        node.Cluster is not null && cluster.Cluster is not null && node.Cluster != cluster.Cluster;

    /// <param name="hasSystemd">Whether the node that responds runs under systemd, so that the silent one probably does.</param>
    private static Diagnostic OfSilence(bool hasSystemd) => hasSystemd
        ? new(NoAnswer, $"Its log may say why. On its machine, run: {Journal}") { Commands = [Journal] }
        : new(NoAnswer, "Its log or console output may say why.");
}
