using Microsoft.Extensions.Configuration;
using RestReplicas.Client;
using RestReplicas.Client.Hosting;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds a <see cref="ReplicaStore"/> to the services of a program.</summary>
/// <remarks>
/// A host checks the settings when it starts, without a request to the cluster. If the same store is added again, the later settings
/// override the earlier ones.
/// </remarks>
public static class RestReplicasServiceCollectionExtensions
{
    /// <summary>
    /// Adds a <see cref="ReplicaStore"/> with the settings in section <c>RestReplicas</c>, named as in <see cref="ReplicaStoreOptions"/>.
    /// If no nodes are set, it also reads the connection string <c>RestReplicas</c>.
    /// </summary>
    /// <param name="services">The program's services.</param>
    /// <param name="configuration">The program's configuration.</param>
    /// <returns>The <see cref="HttpClient"/> of the store, to configure certificates or handlers.</returns>
    public static IHttpClientBuilder AddRestReplicas(this IServiceCollection services, IConfiguration configuration)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        return services.AddRestReplicas(
            options => ConfigurationReader.Read(configuration, StoreName.Default, connectionName: null, options));
    }

    /// <summary>
    /// Adds a <see cref="ReplicaStore"/> with the settings in section <c>RestReplicas</c>, and in a connection string, which overrides
    /// them.
    /// </summary>
    /// <param name="services">The program's services.</param>
    /// <param name="configuration">The program's configuration.</param>
    /// <param name="connectionName">The name in the section <c>ConnectionStrings</c>; with Aspire, the name of the resource.</param>
    /// <returns>The <see cref="HttpClient"/> of the store, to configure certificates or handlers.</returns>
    public static IHttpClientBuilder AddRestReplicas(this IServiceCollection services, IConfiguration configuration, string connectionName)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        ArgumentException.ThrowIfNullOrEmpty(connectionName);
        return services.AddRestReplicas(options => ConfigurationReader.Read(configuration, StoreName.Default, connectionName, options));
    }

    /// <summary>Adds a <see cref="ReplicaStore"/> with these settings.</summary>
    /// <param name="services">The program's services.</param>
    /// <param name="configure">Sets at least <see cref="ReplicaStoreOptions.Nodes"/>.</param>
    /// <returns>The <see cref="HttpClient"/> of the store, to configure certificates or handlers.</returns>
    public static IHttpClientBuilder AddRestReplicas(this IServiceCollection services, Action<ReplicaStoreOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        return new StoreRegistration(services, StoreName.Default).Add(configure);
    }

    /// <summary>
    /// Adds a <see cref="ReplicaStore"/> for <c>[FromKeyedServices(name)]</c>, with the settings in section <c>RestReplicas:NAME</c>, and
    /// in the connection string of that name, which overrides them. It shares no setting with other stores.
    /// </summary>
    /// <param name="services">The program's services.</param>
    /// <param name="name">The service key.</param>
    /// <param name="configuration">The program's configuration.</param>
    /// <returns>The <see cref="HttpClient"/> of the store, to configure certificates or handlers.</returns>
    public static IHttpClientBuilder AddKeyedRestReplicas(this IServiceCollection services, string name, IConfiguration configuration)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        return services.AddKeyedRestReplicas(name, options => ConfigurationReader.Read(configuration, new StoreName(name), name, options));
    }

    /// <summary>Adds a <see cref="ReplicaStore"/> for <c>[FromKeyedServices(name)]</c>, with these settings.</summary>
    /// <param name="services">The program's services.</param>
    /// <param name="name">The service key.</param>
    /// <param name="configure">Sets at least <see cref="ReplicaStoreOptions.Nodes"/>.</param>
    /// <returns>The <see cref="HttpClient"/> of the store, to configure certificates or handlers.</returns>
    public static IHttpClientBuilder AddKeyedRestReplicas(
        this IServiceCollection services, string name, Action<ReplicaStoreOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentException.ThrowIfNullOrEmpty(name);
        return new StoreRegistration(services, new StoreName(name)).Add(configure);
    }
}
