using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;
using RestReplicas.Api.Hosting;
using RestReplicas.Api.Limits;
using RestReplicas.Api.Peers;
using RestReplicas.Common.Credentials;

namespace RestReplicas.Api;

/// <summary>Maps the requests of other nodes, which come only through the peer listener and need the cluster's secret.</summary>
public static class PeerEndpoints
{
    /// <summary>Adds the handler of peer requests, and the listeners.</summary>
    public static WebApplicationBuilder AddPeers(this WebApplicationBuilder builder)
    {
        builder.Services
            .AddSingleton<PeerRequestHandler>()
            .AddSingleton<StreamUpgradeHandler>()
            .AddSingleton<StreamReceiver>()
            .AddSingleton<ConnectionListenerFactory>()
            .AddSingleton<IConnectionListenerFactory>(provider => provider.GetRequiredService<ConnectionListenerFactory>());
        builder.WebHost.ConfigureKestrel(kestrel => KestrelListeners.Bind(
            kestrel,
            kestrel.ApplicationServices.GetRequiredService<NodeOptions>(),
            kestrel.ApplicationServices.GetRequiredService<NodeCredentials>()));
        return builder;
    }

    /// <summary>Must be first: requests of the peer listener never reach the public routes, and vice versa.</summary>
    public static WebApplication UsePeers(this WebApplication app)
    {
        var handler = app.Services.GetRequiredService<PeerRequestHandler>();
        app.MapWhen(context => context.Features.GetRequiredFeature<OpenConnection>().IsPeer, peers => peers.Run(context =>
        {
            // The request metrics cover clients only.
            if (context.Features.Get<IHttpMetricsTagsFeature>() is { } measured)
            {
                measured.MetricsDisabled = true;
            }

            return handler.Serve(context);
        }));
        return app;
    }
}
