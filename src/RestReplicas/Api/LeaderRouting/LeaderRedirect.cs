using RestReplicas.Api.Access;
using RestReplicas.Replication.Status;

namespace RestReplicas.Api.LeaderRouting;

/// <summary>
/// A follower takes no writes, and redirects their clients to the leader. If a client could not follow the redirect safely, the follower
/// forwards its request instead (<see cref="HttpForwarder"/>).
/// </summary>
public sealed class LeaderRedirect(WriteOptions options, AccessOptions access, ForwardedPorts ports)
{
    /// <summary>
    /// Whether to redirect the client to the leader, instead of forwarding the request. After a redirect, clients send all credentials
    /// again except Authorization. So they are not redirected to a node that is not a member, or from https to http.
    /// </summary>
    /// <param name="status">The status that names the leader to redirect to. A later one may name another leader, or none.</param>
    public bool Applies(HttpRequest request, NodeStatus status)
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

    /// <summary>Redirects with 307, which preserves method and body. It is not cached, because leaders change.</summary>
    public static Task Send(HttpResponse response, string url)
    {
        response.StatusCode = StatusCodes.Status307TemporaryRedirect;
        response.Headers.Location = url;
        response.Headers.CacheControl = "no-store";
        response.ContentType = "text/plain; charset=utf-8";
        var explanation = Encoding.UTF8.GetBytes(Explain(url));
        response.ContentLength = explanation.Length;
        return response.Body.WriteAsync(explanation, CancellationToken.None).AsTask();
    }

    /// <summary>A text for people whose client does not follow the redirect: without it, they would take it for success.</summary>
    public static string Explain(string url) =>
        $"Nothing happened yet: this node does not lead. Repeat the request at {url}\n"
        + "Clients that follow redirects do this automatically: curl -L. "
        + "For other clients, set Writes:OnFollower to Forward on all nodes.\n";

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
