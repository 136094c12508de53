using RestReplicas.Api.Access;
using RestReplicas.Replication.Status;

namespace RestReplicas.Api.LeaderRouting;

/// <summary>
/// Decides whether a client can follow a redirect to the leader safely. If not, the follower forwards its request
/// (<see cref="HttpForwarder"/>).
/// </summary>
public sealed class RedirectPolicy(WriteOptions options, AccessOptions access, ForwardedPorts ports)
{
    /// <summary>
    /// Whether to redirect the client to the leader, instead of forwarding the request. After a redirect, clients send all credentials
    /// again except Authorization. So they are not redirected to a node that is not a member, or from https to http.
    /// </summary>
    /// <param name="status">The status that names the leader to redirect to. A later one may name another leader, or none.</param>
    public bool Allows(HttpRequest request, NodeStatus status)
    {
        if (options.OnFollower != OnFollower.Redirect || request.Headers.Authorization.Count > 0 || IsForeignToLeader(request, status))
        {
            return false;
        }

        if (status.LeaderElsewhere is { } leader && ports.WouldMislead(request, leader.PublicUrl))
        {
            return false;
        }

        var isLeaderPlain = status.LeaderElsewhere?.PublicUrl.StartsWith("http:", StringComparison.OrdinalIgnoreCase) == true;
        var view = status.FoundLeader is { } found ? status.View with { Leader = found.Name } : status.View;
        return IsMember(view, status.ConfiguredVoters) && !(request.IsHttps && isLeaderPlain);
    }

    /// <summary>Whether the leader is a voter in this node's current configuration, or in its settings.</summary>
    internal static bool IsMember(ReplicaView view, IReadOnlyList<NodeName> configuredVoters) =>
        view.Leader is { } leader && (view.Configuration?.Find(leader) is not null || configuredVoters.Contains(leader));

    /// <summary>
    /// Whether the leader might refuse a redirected request because of its origin. The leader accepts this node's own
    /// pages. For a page of any other origin, the browser sends the origin 'null' after a redirect (Fetch §4.4),
    /// which the leader refuses. The leader may also allow fewer origins.
    /// </summary>
    private bool IsForeignToLeader(HttpRequest request, NodeStatus status) =>
        request.Headers.Origin.Count > 0
        && PageRequests.NeedsOriginCheck(request, access)
        && !(WebOrigin.Parse(request.Headers.Origin) is { } page && WebOrigin.Parse(status.Address.PublicUrl) == page);
}
