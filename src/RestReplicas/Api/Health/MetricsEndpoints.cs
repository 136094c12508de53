using Microsoft.AspNetCore.Http.HttpResults;
using RestReplicas.Api.Access;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.OpenApi;
using RestReplicas.Telemetry;

namespace RestReplicas.Api.Health;

/// <summary>Maps GET <c>/metrics</c> for Prometheus.</summary>
public static class MetricsEndpoints
{
    private const string MediaType = "text/plain; version=0.0.4; charset=utf-8";

    private static readonly string[] Read = [HttpMethods.Get, HttpMethods.Head];

    private static readonly RouteDocs Notes = new(
        "getMetrics",
        "Metrics for Prometheus",
        "This node's role, lag, staleness, followers, saves, requests and process. Requests and saves are counted from the first scrape.")
    {
        Responses = [new(200, "Prometheus' text format 0.0.4.") { Text = ("text/plain", null) }],
    };

    public static void MapMetrics(this IEndpointRouteBuilder routes) => routes
        .MapMethods("/metrics", Read, (HttpContext context, MetricsCollector metrics) => Get(context, metrics))
        .WithTags("Health")
        .WithMetadata(Notes, KeyRequirement.Monitor, new NoParameters());

    private static ContentHttpResult Get(HttpContext context, MetricsCollector metrics)
    {
        context.Response.Headers.CacheControl = "no-store";
        return TypedResults.Text(metrics.Text(), MediaType);
    }
}
