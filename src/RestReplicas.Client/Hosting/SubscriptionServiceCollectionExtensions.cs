using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RestReplicas.Client;
using RestReplicas.Client.Hosting;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds subscriptions that run for as long as the host does. See <see cref="ReplicaCollection{T}.Subscribe"/>.</summary>
public static class RestReplicasSubscriptionExtensions
{
    /// <summary>Adds a subscription to the <see cref="ReplicaCollection{T}"/> that is registered as a service.</summary>
    /// <param name="services">The program's services.</param>
    /// <param name="name">Identifies the subscription among those of the collection.</param>
    /// <param name="handler">One instance of the program calls it for each change, in order, with a new scope of services.</param>
    /// <param name="options">Where the position is stored, and the lifetime of the lease.</param>
    public static IServiceCollection AddSubscription<T>(
        this IServiceCollection services,
        string name,
        Func<Change<T>, SubscriptionContext, Task> handler,
        SubscriptionOptions? options = null)
        where T : notnull
    {
        return services.AddSubscription(name, FindCollection, handler, options);

        ReplicaCollection<T> FindCollection(IServiceProvider provider) =>
            provider.GetService<ReplicaCollection<T>>() ?? throw new InvalidOperationException(
                $"The subscription '{name}' has no collection. Pass the collection's name to AddSubscription as the second argument, "
                + $"or register a ReplicaCollection<{typeof(T).Name}> as a singleton.");
    }

    /// <summary>Adds a subscription to a collection of the store that <c>AddRestReplicas</c> has added.</summary>
    /// <param name="services">The program's services.</param>
    /// <param name="name">Identifies the subscription among those of the collection.</param>
    /// <param name="collection">The name of the collection whose changes are handled.</param>
    /// <param name="handler">One instance of the program calls it for each change, in order, with a new scope of services.</param>
    /// <param name="options">Where the position is stored, and the lifetime of the lease.</param>
    public static IServiceCollection AddSubscription<T>(
        this IServiceCollection services,
        string name,
        string collection,
        Func<Change<T>, SubscriptionContext, Task> handler,
        SubscriptionOptions? options = null)
        where T : notnull =>
        services.AddSubscription(name, provider => StoreName.Default.Resolve(provider).Collection<T>(collection), handler, options);

    /// <summary>Adds a subscription to any collection, such as one of a keyed store, or one with source-generated JSON.</summary>
    /// <param name="services">The program's services.</param>
    /// <param name="name">Identifies the subscription among those of the collection.</param>
    /// <param name="collection">Returns the collection whose changes are handled. Called once, when the host starts.</param>
    /// <param name="handler">One instance of the program calls it for each change, in order, with a new scope of services.</param>
    /// <param name="options">Where the position is stored, and the lifetime of the lease.</param>
    public static IServiceCollection AddSubscription<T>(
        this IServiceCollection services,
        string name,
        Func<IServiceProvider, ReplicaCollection<T>> collection,
        Func<Change<T>, SubscriptionContext, Task> handler,
        SubscriptionOptions? options = null)
        where T : notnull
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(collection);
        ArgumentNullException.ThrowIfNull(handler);

        var registration = new object();
        services.TryAddSingleton(provider => new SubscriptionRegistry(provider.GetService<ILogger<ReplicaStore>>()));

        // Use AddSingleton, because AddHostedService would keep only the first service of a type.
        return services.AddSingleton<IHostedService>(provider => new SubscriptionService(() => Subscribe(provider)));

        ReplicaSubscription? Subscribe(IServiceProvider provider)
        {
            var source = collection(provider);
            var isFirst = provider.GetRequiredService<SubscriptionRegistry>().TryAdd(source, name, options ?? new(), handler, registration);
            return isFirst ? source.Subscribe(name, InScope(provider, handler), options) : null;
        }
    }

    private static Func<Change<T>, SubscriptionContext, Task> InScope<T>(
        IServiceProvider provider, Func<Change<T>, SubscriptionContext, Task> handler) => async (change, context) =>
    {
        var scope = provider.CreateAsyncScope();
        await using var disposal = scope.ConfigureAwait(false);
        await handler(change, context with { Services = scope.ServiceProvider }).ConfigureAwait(false);
    };
}
