using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.OpenApi;

namespace RestReplicas.Api.Health;

/// <summary>OpenAPI documentation of the routes of <see cref="HealthEndpoints"/>.</summary>
public static class HealthDocs
{
    private static readonly ResponseDocs[] Ok = [new(200, "The check passed.", """{"status":"ok"}""", typeof(HealthBody))];

    private static readonly Problem[] Unfit =
    [
        new("not-ready", 503, "Not this node, now.", "This node does not lead, or does not serve yet.") { RetryAfter = 1 },
    ];

    private static readonly ParameterDocs MaxStaleness = new(
        "maxStaleness", "query", "The check fails if the state may be staler, in milliseconds.", "1000")
    {
        Range = _ => (0, (long)ReadRequirements.LargestStaleness.TotalMilliseconds),
    };

    public static readonly RouteDocs Live = new(
        "checkLive", "The process responds", "Passes even without a leader, Redis or free disk space.")
    {
        Responses = Ok,
    };

    public static readonly RouteDocs Ready = new(
        "checkReady", "The node can serve reads", "Passes if it has caught up with a leader since its start, and is not stopping.")
    {
        Parameters = [MaxStaleness],
        Responses = Ok,
        Problems = Unfit,
    };

    /// <summary>Lists no <c>maxStaleness</c>, because a new parameter would change the method of generated clients.</summary>
    public static readonly RouteDocs Joined = new(
        "checkJoined",
        "The node is ready, and does not wait for its vote",
        "Passes if the node is ready, unless it replaces a voter's disk and does not vote yet. Wait for it before you stop the next node. "
        + "With ?maxStaleness=10000, it also fails if the state may be staler than so many milliseconds.")
    {
        Responses = Ok,
        Problems = Unfit,
    };

    public static readonly RouteDocs Leader = new(
        "checkLeader",
        "The node is the leader",
        "Passes on a serving leader that a majority confirmed within QuorumTimeout. Use it to route writes.")
    {
        Responses = Ok,
        Problems = Unfit,
    };

    public static readonly RouteDocs Follower = new(
        "checkFollower", "The node is a follower, and fresh enough", "Use it to route reads away from the leader.")
    {
        Parameters = [MaxStaleness],
        Responses = Ok,
        Problems = Unfit,
    };
}
