namespace RestReplicas.Api.Cluster;

/// <summary>The troubles that a node's row in the cluster's status shows.</summary>
internal static class NodeTroubles
{
    private const string Journal = "journalctl -u restreplicas";

    public static Trouble? OfHealth(ClusterBody cluster, ClusterNode node) => node switch
    {
        { RefusesSecret: true } => OfSecret(cluster.Node),
        { Reachable: false } => new(
            "The node does not answer.", $"Its log or console output may say why. For a systemd service, run: {Journal}")
        {
            Commands = [Journal],
        },
        { Damage: { } damage } => new($"The node's state is damaged: {damage}"),
        { Draining: true } => new("The node is stopping."),
        { LagMs: not < ClusterChecks.MaxLagMs } when cluster.Leader is not null =>
            new("The node has not caught up with the leader.", node.LastError),
        _ => null,
    };

    /// <param name="caller">The node whose secret is refused.</param>
    public static Trouble OfSecret(string caller) => new(
        $"The node runs, but refuses the Cluster:Secret of {caller}.",
        "Give all nodes the same Cluster:Secret or Cluster:SecretFile. With a cluster's folder, 'restreplicas cluster deploy' does that.")
    {
        Commands = ["restreplicas cluster deploy"],
    };

    /// <summary>A node cannot know whether it was removed on purpose, so the advice has both cases.</summary>
    public static Trouble? OfVote(ClusterBody cluster, ClusterNode node)
    {
        if (cluster.Leader is null || node.Voter)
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
}
