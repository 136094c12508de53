using System.Threading.RateLimiting;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Common.Tracing;
using RestReplicas.Telemetry;

namespace RestReplicas.Api.Hosting;

/// <summary>Traces requests for documents: those that their clients trace, and some of the others.</summary>
internal sealed class RequestTracing(string node, int perSecond)
{
    /// <summary>
    /// The maximum number of clients' traces per second that a node takes part in, so that no client can flood the collector.
    /// </summary>
    private const int MaxOfClients = 100;

    private readonly TokenBucketRateLimiter _ofClients = PerSecond(MaxOfClients);
    private readonly TokenBucketRateLimiter? _own = perSecond > 0 ? PerSecond(perSecond) : null;

    public Task Serve(HttpContext context, RequestDelegate next)
    {
        if (context.Request.Path.StartsWithSegments("/v1") && IsTraced(context.Request, out var parent))
        {
            return Trace(context, next, parent);
        }

        return next(context);
    }

    private bool IsTraced(HttpRequest request, out ActivityContext parent)
    {
        if (ActivityContext.TryParse(request.Headers.TraceParent, traceState: null, isRemote: true, out parent))
        {
            return parent.TraceFlags.HasFlag(ActivityTraceFlags.Recorded) && Take(_ofClients);
        }

        return _own is not null && Take(_own);
    }

    /// <summary>Traces a request, without text that a client made up: no path, and the name of a collection only if it is valid.</summary>
    private async Task Trace(HttpContext context, RequestDelegate next, ActivityContext parent)
    {
        using var span = Spans.Source.StartActivity("refused", ActivityKind.Server, parent);
        try
        {
            await next(context);
        }
        finally
        {
            if (span is not null)
            {
                WriteTrace.Of(span)?.End(node);
                Describe(span, context);
            }
        }
    }

    /// <summary>Sets the tags of a request. Their names follow OpenTelemetry's conventions for HTTP and databases.</summary>
    private static void Describe(Activity span, HttpContext context)
    {
        var status = context.Response.StatusCode;
        span.SetTag("http.response.status_code", status);
        span.SetStatus(status >= StatusCodes.Status500InternalServerError ? ActivityStatusCode.Error : ActivityStatusCode.Unset);
        if (context.GetEndpoint() is RouteEndpoint { RoutePattern.RawText: { } route })
        {
            span.DisplayName = $"{context.Request.Method} {route}";
            span.SetTag("http.request.method", context.Request.Method);
            span.SetTag("http.route", route);
        }

        if (context.GetRouteValue("collection") is string collection && NameRules.CheckCollection(collection) is null)
        {
            span.SetTag("db.collection.name", collection);
        }
    }

    private static TokenBucketRateLimiter PerSecond(int count) => new(new TokenBucketRateLimiterOptions
    {
        TokenLimit = count,
        TokensPerPeriod = count,
        ReplenishmentPeriod = TimeSpan.FromSeconds(1),
        AutoReplenishment = false, // no timer: Take adds the tokens for the time that has passed
    });

    private static bool Take(TokenBucketRateLimiter limiter)
    {
        limiter.TryReplenish();
        using var lease = limiter.AttemptAcquire();
        return lease.IsAcquired;
    }
}

public static class RequestTracingSetup
{
    /// <summary>Traces requests if <c>Traces:To</c> is set. Otherwise adds nothing.</summary>
    public static WebApplication UseTraces(this WebApplication app)
    {
        var options = app.Services.GetRequiredService<TracingOptions>();
        var node = app.Services.GetRequiredService<NodeOptions>();
        if (options.To is { } to)
        {
            var cluster = app.Services.GetRequiredService<ClusterOptions>();
            var log = app.Services.GetRequiredService<ILogger<TraceExporter>>();
            var exporter = new TraceExporter(to, cluster, node, log);
            app.Lifetime.ApplicationStopped.Register(exporter.Dispose);
            app.Use(new RequestTracing(node.Name, options.PerSecond).Serve);
        }

        return app;
    }
}
