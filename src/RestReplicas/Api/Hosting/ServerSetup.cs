using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using RestReplicas.Api.Limits;

namespace RestReplicas.Api.Hosting;

/// <summary>Configures the server for all routes.</summary>
public static class ServerSetup
{
    /// <summary>Tracks idle connections, and uses the application's services for all requests, because no service is scoped.</summary>
    public static WebApplication UseSharedServices(this WebApplication app)
    {
        var shared = new ServiceProvidersFeature { RequestServices = app.Services };
        app.Use((context, next) =>
        {
            context.Features.Set<IServiceProvidersFeature>(shared);
            return OpenConnection.Track(context, next);
        });
        return app;
    }

    public static WebApplicationBuilder AddCommonPolicies(this WebApplicationBuilder builder)
    {
        builder.Services.Configure<SocketTransportOptions>(sockets =>
        {
            // Run requests on the thread that reads them. They never block it, and switching threads costs as much as a small read.
            sockets.UnsafePreferInlineScheduling = true;

            // Read directly instead of waiting for data first. This saves a system call per read and costs 4 KiB per idle
            // connection.
            sockets.WaitForDataBeforeAllocatingBuffer = false;

            // Thousands of clients may connect at the same time, for example after a failover. The kernel drops attempts beyond this
            // number, and the clients try again a second later. Linux has the same limit (net.core.somaxconn). Kestrel's default is 512.
            sockets.Backlog = 4096;

            // The unread input per connection. A connection reads this much while it waits for its turn, and the cluster's own messages
            // wait behind those reads. Kestrel's default is 1 MiB.
            sockets.MaxReadBufferSize = 8 * 1024;
        });
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            var writes = kestrel.ApplicationServices.GetRequiredService<WriteOptions>();
            kestrel.Limits.MinRequestBodyDataRate = new MinDataRate(writes.MinBodyRate, gracePeriod: TimeSpan.FromSeconds(5));
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestBodySize = null; // routes apply the limits of the settings
            kestrel.Limits.KeepAliveTimeout = TimeSpan.FromSeconds(620); // Google's load balancers reuse a connection for 600 s
            kestrel.Limits.MaxRequestHeaderCount = 64;
            kestrel.Limits.MaxRequestHeadersTotalSize = 32 * 1024;
            kestrel.Limits.MaxRequestLineSize = 8 * 1024;
        });

        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = ShutdownTimeout.OfRequests);

        // Startup errors are reported in one sentence elsewhere. These categories would add a stack trace.
        builder.Logging.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.None);
        builder.Logging.AddFilter("Microsoft.AspNetCore.Server.Kestrel", LogLevel.None);

        // This category adds nothing to the log. While it is enabled, every request creates an activity and a log scope.
        builder.Logging.AddFilter("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None);
        return builder;
    }
}
