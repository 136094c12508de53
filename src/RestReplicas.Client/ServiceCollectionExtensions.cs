using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using RestReplicas.Client;
using RestReplicas.Configuration.Loading;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds a <see cref="ReplicaStore"/> to the services of a program.</summary>
public static class RestReplicasServiceCollectionExtensions
{
    private const string Section = "RestReplicas";

    /// <summary>
    /// Adds a <see cref="ReplicaStore"/> with the settings in section <c>RestReplicas</c>: <c>Nodes</c>, <c>ApiKey</c>, <c>Timeout</c> and
    /// <c>NodeTimeout</c>, as in <see cref="ReplicaStoreOptions"/>.
    /// </summary>
    /// <param name="services">The program's services.</param>
    /// <param name="configuration">The program's configuration.</param>
    /// <returns>The <see cref="HttpClient"/> of the store, to configure certificates or handlers.</returns>
    public static IHttpClientBuilder AddRestReplicas(this IServiceCollection services, IConfiguration configuration)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        return services.AddRestReplicas(options => Read(configuration.GetSection(Section), options));
    }

    /// <summary>Adds a <see cref="ReplicaStore"/> with these settings.</summary>
    /// <param name="services">The program's services.</param>
    /// <param name="configure">Sets at least <see cref="ReplicaStoreOptions.Nodes"/>.</param>
    /// <returns>The <see cref="HttpClient"/> of the store, to configure certificates or handlers.</returns>
    public static IHttpClientBuilder AddRestReplicas(this IServiceCollection services, Action<ReplicaStoreOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.Configure(configure);
        services.TryAddSingleton(provider => new ReplicaStore(
            provider.GetRequiredService<IOptions<ReplicaStoreOptions>>().Value,
            provider.GetRequiredService<IHttpClientFactory>().CreateClient(Section),
            provider.GetService<ILogger<ReplicaStore>>()));
        return services.AddHttpClient(Section)
            .ConfigureHttpClient(http => http.Timeout = Timeout.InfiniteTimeSpan)
            .ConfigurePrimaryHttpMessageHandler(ReplicaStore.CreateHandler)
            .SetHandlerLifetime(Timeout.InfiniteTimeSpan) // the handler itself renews its connections

            // Removes the resilience handler that project templates add to every client: it would keep asking a dead node, while the store
            // asks another one.
            .ConfigureAdditionalHttpMessageHandlers((handlers, _) =>
            {
                foreach (var handler in handlers.Where(handler => handler.GetType().Name == "ResilienceHandler").ToList())
                {
                    handlers.Remove(handler);
                }
            });
    }

    private static void Read(IConfigurationSection section, ReplicaStoreOptions options)
    {
        options.Nodes = section[nameof(options.Nodes)] ?? options.Nodes;
        options.ApiKey = section[nameof(options.ApiKey)] ?? options.ApiKey;
        options.Timeout = ReadTime(section, nameof(options.Timeout)) ?? options.Timeout;
        options.NodeTimeout = ReadTime(section, nameof(options.NodeTimeout)) ?? options.NodeTimeout;
    }

    private static TimeSpan? ReadTime(IConfigurationSection section, string name)
    {
        if (section[name] is not { } text)
        {
            return null;
        }

        return DurationText.Read(text) ?? throw new FormatException($"{Section}:{name} {DurationText.Rule}");
    }
}
