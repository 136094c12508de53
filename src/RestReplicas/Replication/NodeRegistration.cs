using Microsoft.Extensions.DependencyInjection.Extensions;
using RestReplicas.Common.Credentials;
using RestReplicas.Replication.Peers;
using RestReplicas.Replication.Peers.Headers;
using RestReplicas.Replication.Snapshots;
using RestReplicas.Replication.Status;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Replication;

/// <summary>Registers the node and its dependencies.</summary>
public static class NodeRegistration
{
    /// <summary>Adds the node, its data directory and its client for peers. The caller has read and checked the settings.</summary>
    public static WebApplicationBuilder AddNode(this WebApplicationBuilder builder)
    {
        var services = builder.Services;
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton(provider =>
            new NodeMode(HoldsBootstrap: provider.GetRequiredService<BackupOptions>().IsGuarded, StopsTime: false));
        services.AddSingleton(provider => DataDirectory.Open(
            provider.GetRequiredService<NodeOptions>().DataDirectory,
            provider.GetRequiredService<ClusterOptions>().Name,
            provider.GetRequiredService<StorageOptions>().CacheBytes));
        services.AddSingleton(provider =>
        {
            var node = new Lazy<Node>(provider.GetRequiredService<Node>);
            return new DocumentReader(provider.GetRequiredService<DataDirectory>(), provider.GetRequiredService<StorageOptions>())
            {
                IndexDamaged = number => node.Value.ReportDamagedIndex(number),
                VersionDamaged = (collection, through) => node.Value.ReportDamagedVersion(collection, through),
                ExpiryTime = () => node.Value.ExpiryTime,
            };
        });
        services.AddSingleton(provider => provider.GetRequiredService<DataDirectory>().RevokedKeys);
        services.AddSingleton<SnapshotCreator>();
        services.AddSingleton<SnapshotFetcher>();
        services.AddSingleton<NodeCredentials>();
        services.AddSingleton<PeerSecret>();
        services.AddSingleton<PeerClient>();
        services.AddSingleton(provider => new NodeWarnings(provider.GetRequiredService<ILogger<Node>>()));
        services.AddSingleton<Node>();
        services.AddSingleton<INodeView>(provider => provider.GetRequiredService<Node>());
        services.AddHostedService(provider => provider.GetRequiredService<Node>());
        services.AddHostedService<RevocationKeeper>();
        services.AddHostedService<AddressKeeper>();
        services.AddHostedService<LostFileWatch>();
        services.AddSingleton<DiskMonitor>();
        services.AddHostedService(provider => provider.GetRequiredService<DiskMonitor>());
        services.AddHostedService<LearnerMonitor>();
        services.AddSingleton<OtherClusterMonitor>();
        services.AddHostedService(provider => provider.GetRequiredService<OtherClusterMonitor>());
        services.AddSingleton<PortMonitor>();
        services.AddHostedService(provider => provider.GetRequiredService<PortMonitor>());
        return builder;
    }
}
