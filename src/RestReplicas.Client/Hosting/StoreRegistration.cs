using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace RestReplicas.Client.Hosting;

/// <summary>Adds one store to a program's services. Registering the same name again only configures that store further.</summary>
internal sealed class StoreRegistration(IServiceCollection services, StoreName name)
{
    public IHttpClientBuilder Add(Action<ReplicaStoreOptions> configure)
    {
        services.Configure(name.OptionsName, configure);
        var store = name.Key is null
            ? ServiceDescriptor.Singleton(CreateStore)
            : ServiceDescriptor.KeyedSingleton(name.Key, (provider, _) => CreateStore(provider));
        services.TryAdd(store);
        services.TryAddEnumerable(ServiceDescriptor.Singleton(typeof(IPostConfigureOptions<>), typeof(SequenceJson<>)));
        ValidateOnStart(store);
        return AddHttpClient();
    }

    private ReplicaStore CreateStore(IServiceProvider provider) => new(
        GetValidOptions(provider),
        provider.GetRequiredService<IHttpClientFactory>().CreateClient(name.HttpClientName),
        provider.GetService<ILogger<ReplicaStore>>());

    private ReplicaStoreOptions GetValidOptions(IServiceProvider provider)
    {
        var options = name.Key is null
            ? provider.GetRequiredService<IOptions<ReplicaStoreOptions>>().Value
            : provider.GetRequiredService<IOptionsMonitor<ReplicaStoreOptions>>().Get(name.OptionsName);
        var log = provider.GetService<ILogger<ReplicaStore>>();
        while (log is not null && options.IgnoredSettings.TryDequeue(out var ignored))
        {
            log.SettingIgnored(ignored.Path, ignored.Reason);
        }

        OptionsValidator.Validate(options, name);
        return options;
    }

    /// <summary>
    /// The check is not attached to <see cref="ReplicaStoreOptions"/> itself: a test that replaces the store with one of its own needs no
    /// settings.
    /// </summary>
    private void ValidateOnStart(ServiceDescriptor store) => services
        .AddOptions<StartupCheck>(name.OptionsName)
        .Configure<IServiceProvider>((_, provider) =>
        {
            if (IsInUse(store))
            {
                GetValidOptions(provider);
            }
        })
        .ValidateOnStart();

    private bool IsInUse(ServiceDescriptor store) =>
        store == services.LastOrDefault(other => other.ServiceType == store.ServiceType && Equals(other.ServiceKey, store.ServiceKey));

    private IHttpClientBuilder AddHttpClient()
    {
        KeyHidingFilter.AddTo(services);
        return services.AddHttpClient(name.HttpClientName)
            .ConfigureHttpClient(http => http.Timeout = Timeout.InfiniteTimeSpan)
            .ConfigurePrimaryHttpMessageHandler(ReplicaStore.CreateHandler)
            .SetHandlerLifetime(Timeout.InfiniteTimeSpan) // the handler itself renews its connections
            .RemoveAllLoggers() // the factory would log four lines for each request, also for the polls of an idle subscription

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

    /// <summary>Options without values, which a host creates when it starts.</summary>
    private sealed class StartupCheck;
}
