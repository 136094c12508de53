using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Replication;
using RestReplicas.Replication.Status;

namespace RestReplicas.Api.Health;

/// <summary>Health checks for load balancers. They read only the status in memory, so they are cheap and never wait for the disk.</summary>
public static class HealthEndpoints
{
    private static readonly string[] Methods = [HttpMethods.Get, HttpMethods.Head, HttpMethods.Options];

    public static void MapHealth(this IEndpointRouteBuilder routes)
    {
        var health = routes.MapGroup("/health").WithTags("Health").AllowAnonymous();

        health.MapMethods("/live", Methods, (HttpContext context) => Answer(context, whyNot: null))
            .WithMetadata(HealthDocs.Live, new NoParameters());
        health.MapMethods("/ready", Methods, (HttpContext context, INodeView node) => AnswerWithin(context, bound => Unready(node, bound)))
            .WithMetadata(HealthDocs.Ready);
        health.MapMethods(
                "/joined", Methods, (HttpContext context, INodeView node) => AnswerWithin(context, bound => NotJoined(node, bound)))
            .WithMetadata(HealthDocs.Joined);
        health.MapMethods(
            "/leader",
            Methods,
            (HttpContext context, INodeView node, ReplicationOptions options) => Answer(context, NotLeading(node, options)))
            .WithMetadata(HealthDocs.Leader, new NoParameters());
        health.MapMethods("/follower", Methods, Follower).WithMetadata(HealthDocs.Follower);
    }

    private static IResult Follower(HttpContext context, INodeView node) =>
        AnswerWithin(context, bound => node.Status.View.Role == Role.Leader ? "This node leads." : Unready(node, bound));

    /// <param name="whyNot">Gets the request's <c>maxStaleness</c>, or null.</param>
    private static IResult AnswerWithin(HttpContext context, Func<TimeSpan?, string?> whyNot)
    {
        var query = new QueryStringReader(context.Request);
        var bound = query.Milliseconds("maxStaleness", TimeSpan.Zero, ReadRequirements.LargestStaleness);
        return query.Finish() is { } problem ? problem : Answer(context, whyNot(bound));
    }

    private static IResult Answer(HttpContext context, string? whyNot)
    {
        context.Response.Headers.CacheControl = "no-store";
        return whyNot is null
            ? TypedResults.Ok(new HealthBody("ok"))
            : new Problem("not-ready", StatusCodes.Status503ServiceUnavailable, "Not this node, now.", whyNot) { RetryAfter = 1 };
    }

    private static string? Unready(INodeView node, TimeSpan? bound) => node.Status.WhyNotReady(node.Now, bound);

    private static string? NotJoined(INodeView node, TimeSpan? bound)
    {
        var status = node.Status;
        return status.WhyNotReady(node.Now, bound)
            ?? (node.AwaitsVote(status) ? "This node has a new disk, and does not vote yet. Do not stop another voter." : null);
    }

    private static string? NotLeading(INodeView node, ReplicationOptions options)
    {
        var status = node.Status;
        if (!status.Leads)
        {
            return "This node does not lead, or does not serve yet.";
        }

        if (status.Draining)
        {
            return "This node is stopping.";
        }

        var isConfirmed = status.View.Confirmation?.Staleness(node.Now) < options.QuorumTimeout;
        return isConfirmed ? null : "No majority has recently confirmed this leader.";
    }
}

/// <param name="Status"><c>ok</c>.</param>
public sealed record HealthBody(string Status);
