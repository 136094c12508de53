using RestReplicas.Api.Cluster;
using RestReplicas.Operations.Connections;

namespace RestReplicas.Operations.Systemd;

/// <summary>Decides whether a node may restart now.</summary>
/// <param name="Obstacle">Why it must wait; null if it need not.</param>
/// <param name="Note">The cost of the restart, if waiting cannot avoid it.</param>
internal sealed record RestartCheck(string? Obstacle = null, string? Note = null)
{
    private const string FewVoters = "With fewer than three voters, writes pause while this node restarts.";

    /// <param name="reply">The node's own reply.</param>
    /// <param name="configuredVoters">The number of voters in its settings, for a node that gives no status.</param>
    public static RestartCheck Of(NodeReply reply, int configuredVoters) => reply switch
    {
        { IsDown: true } => new RestartCheck(),
        { State: null } when configuredVoters <= 2 => new RestartCheck(Note: FewVoters),
        { State: null } => new RestartCheck(Obstacle: $"It is unknown whether the cluster can spare this node. {reply.Error}"),
        { State.Quorum: false } => new RestartCheck(Note: "The cluster has no majority anyway, so the node restarts now."),
        { State.Own.Voter: false } => new RestartCheck(),
        { State.Voters: <= 2 } => new RestartCheck(Note: FewVoters),
        _ => OfVoter(reply.State),
    };

    private static RestartCheck OfVoter(ClusterBody state)
    {
        var others = state.Nodes.Where(node => node.Name != state.Node).ToLookup(node => node is { Voter: true, IsReady: true });
        if (others[true].Count() > state.Voters / 2)
        {
            return new RestartCheck();
        }

        var missing = string.Join(", ", others[false].Select(node => node.Name));
        return new RestartCheck(Obstacle: $"Stopping {state.Node} would cost the majority. Down, behind or without a vote: {missing}.");
    }
}
