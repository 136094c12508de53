using Microsoft.AspNetCore.Cors.Infrastructure;
using Microsoft.AspNetCore.HttpOverrides;
using RestReplicas.Api.Access;
using RestReplicas.Api.Hosting;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Replication.Status;

namespace RestReplicas.Api;

/// <summary>Registers the access checks of host names, origins and keys, CORS, and the trusted proxies.</summary>
public static class AccessRegistration
{
    public static WebApplicationBuilder AddAccess(this WebApplicationBuilder builder)
    {
        builder.Services.AddHostedService(provider => provider.GetRequiredService<AccessGate>());
        builder.Services.AddHostedService(provider => provider.GetRequiredService<AccessLog>());
        builder.Services.AddHostedService<CredentialMonitor>();
        builder.Services.AddSingleton<AccessGate>();
        builder.Services.AddSingleton<KeyRing>();
        builder.Services.AddSingleton<AccessLog>();
        builder.Services.AddSingleton<KeysFile>();
        builder.Services.AddSingleton<RevocationSources>();
        builder.Services.AddSingleton<KeyMiddleware>();
        builder.Services.AddCors();
        builder.Services.AddOptions<CorsOptions>().Configure<AccessOptions, AccessGate>(
            (cors, access, gate) => cors.AddDefaultPolicy(policy => ConfigureCors(policy, access, gate)));
        return builder;
    }

    /// <summary>
    /// Applies <c>X-Forwarded-For</c>, <c>-Proto</c>, <c>-Host</c> and <c>-Prefix</c> of the proxies in <c>Access:Proxies</c> to the
    /// request. Everything after this reads the client's address, and the scheme, host and path base that the client used, from the request
    /// itself. Without trusted proxies this adds nothing, and the headers are ignored.
    /// </summary>
    public static IApplicationBuilder UseTrustedProxies(this IApplicationBuilder app)
    {
        var proxies = app.ApplicationServices.GetRequiredService<AccessOptions>().ReadProxies();
        if (proxies.Count > 0)
        {
            // Any number of trusted proxies.
            var options = new ForwardedHeadersOptions { ForwardedHeaders = ForwardedHeaders.All, ForwardLimit = null };
            options.KnownProxies.Clear(); // loopback is trusted by default
            options.KnownIPNetworks.Clear();
            proxies.ToList().ForEach(options.KnownIPNetworks.Add);
            app.UseForwardedHeaders(options);
        }

        return app;
    }

    /// <summary>
    /// Adds the checks after CORS, so that a web page can read why its request was refused. A refused preflight gets no CORS headers, so
    /// the browser does not send the request.
    /// </summary>
    public static WebApplication UseAccess(this WebApplication app)
    {
        var gate = app.Services.GetRequiredService<AccessGate>();
        app.UseWhen(context => NeedsCors(context.Request, gate), pages => pages.UseCors());
        app.Use((context, next) => gate.Check(context.Request) is { } problem ? problem.ExecuteAsync(context) : next(context));
        Warn(app.Services.GetRequiredService<NodeWarnings>(), app.Services.GetRequiredService<NodeOptions>());
        return app;
    }

    /// <summary>
    /// Adds the check of keys, if the settings have any. Must come after routing, because routes define which scope they need.
    /// </summary>
    public static WebApplication UseKeys(this WebApplication app)
    {
        app.Services.GetRequiredService<RevocationSources>().Load();
        app.Services.GetRequiredService<KeysFile>().Load();
        if (app.Services.GetRequiredService<AccessOptions>().NeedsKey)
        {
            app.Use(app.Services.GetRequiredService<KeyMiddleware>().Serve);
        }

        return app;
    }

    /// <summary>
    /// After a redirect, the browser checks the CORS headers of the leader. All nodes must therefore have the same policy, without
    /// credentials. Each node answers preflight requests itself, because browsers do not follow redirects of these (Fetch).
    /// </summary>
    private static void ConfigureCors(CorsPolicyBuilder policy, AccessOptions access, AccessGate gate)
    {
        if (access.LimitsPages)
        {
            policy.SetIsOriginAllowed(gate.Knows);
        }
        else
        {
            policy.AllowAnyOrigin();
        }

        string[] exposed =
        [
            .. ReplicaHeaders.All, "Replica-Cluster", "ETag", "Location", "Link", "Last-Modified", "Age", "Retry-After",
            "Idempotency-Replayed", "Preference-Applied", "X-Total-Count", "Server-Timing", "Content-Disposition", "Accept-Encoding",
            "Accept-Patch", "Allow", "Vary", "Via",
        ];
        policy.AllowAnyHeader().AllowAnyMethod().WithExposedHeaders(exposed).SetPreflightMaxAge(TimeSpan.FromHours(1));
    }

    private static bool NeedsCors(HttpRequest request, AccessGate gate) =>
        request.Headers.Origin.Count > 0 && !(PageRequests.IsPreflight(request) && gate.Check(request) is not null);

    private static void Warn(NodeWarnings warnings, NodeOptions options)
    {
        if (IPAddress.TryParse(new Uri(options.PublicUrl).DnsSafeHost, out var address)
            && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any)))
        {
            var diagnostic = new Diagnostic(
                $"Clients are sent to {options.PublicUrl} when this node leads, but {address} is not a machine's address: "
                + "it only means to listen on all addresses.",
                "Set Node:PublicUrl to an address that clients reach, and Node:PublicListen to this one.");
            warnings.Set(Topics.PublicUrl, diagnostic);
        }
    }
}
