using Microsoft.Extensions.Logging.Console;
using RestReplicas.Configuration.Loading;
using RestReplicas.Replication;
using RestReplicas.Replication.Lease;

namespace RestReplicas.Warmup;

/// <summary>Three replicas in this process, with a secret, files and a lease of their own. Only the Redis servers are shared.</summary>
internal sealed class WarmupCluster : IAsyncDisposable
{
    private const int Voters = 3;
    private readonly string _directory;
    private readonly List<WebApplication> _replicas;
    private readonly List<ReservedPort> _ports = [.. Enumerable.Range(0, 2 * Voters).Select(_ => new ReservedPort())];

    /// <param name="directory">
    /// The directory for all files. It is deleted first, because an earlier process may have ended during its warmup.
    /// </param>
    /// <param name="clusterName">
    /// The name of this node's cluster. The warmup's lease has the name of this cluster's lease as its prefix, because a Redis ACL may deny
    /// this node all other keys.
    /// </param>
    /// <param name="compose">Builds a replica from its settings.</param>
    public WarmupCluster(string directory, string clusterName, LeaseOptions lease, Func<WebApplicationBuilder, WebApplication> compose)
    {
        _directory = directory;
        Clear();
        string[] urls = [.. _ports.Select(port => port.Url)];
        var name = $"rehearsal-{RandomNumberGenerator.GetHexString(16, lowercase: true)}";
        var common = new Dictionary<string, string?>
        {
            ["Cluster:Name"] = name,
            ["Cluster:Secret"] = RandomNumberGenerator.GetHexString(32),
            ["Storage:Reserve"] = "0",
            ["Replication:QuorumTimeout"] = "00:00:03", // long enough that a busy machine deposes no leader
            ["Replication:ElectionSilence"] = "00:00:04",
            ["Logging:LogLevel:Microsoft"] = "Warning",
            ["Logging:Console:FormatterName"] = NullConsoleFormatter.InConfiguration,
        };
        for (var i = 0; i < Voters; i++)
        {
            common[$"Cluster:Voters:r{i}"] = urls[Voters + i];
        }

        lease = new() { Redis = lease.Redis, Authority = lease.Authority, Name = $"{LeaseClient.NameFor(clusterName)}-{name}" };
        _replicas = [.. Enumerable.Range(0, Voters).Select(i => CreateReplica(compose, lease, new(common)
        {
            ["Node:Name"] = $"r{i}",
            ["Node:PublicUrl"] = urls[i],
            ["Node:PeerUrl"] = urls[Voters + i],
            ["Node:DataDirectory"] = Path.Combine(directory, $"r{i}"),
        }))];
    }

    public Task Start(CancellationToken cancellationToken)
    {
        _ports.ForEach(port => port.AllowListening());
        return Task.WhenAll(_replicas.Select(replica => replica.StartAsync(cancellationToken)));
    }

    /// <summary>Waits until a leader accepts writes, and returns it.</summary>
    public async Task<WebApplication> WaitForLeader(CancellationToken cancellationToken)
    {
        var serving = _replicas
            .Select(replica => NodeOf(replica).WaitForStatus(status => status.Leads, TimeSpan.FromMinutes(1), cancellationToken).AsTask())
            .ToList();
        return _replicas[serving.IndexOf(await Task.WhenAny(serving))];
    }

    public Uri FollowerUrl(WebApplication leader) => UrlOf(_replicas.First(replica => replica != leader));

    public static Uri UrlOf(WebApplication replica) => new(NodeOf(replica).Status.Address.PublicUrl);

    public async ValueTask DisposeAsync()
    {
        foreach (var replica in _replicas)
        {
            await replica.DisposeAsync();
        }

        _ports.ForEach(port => port.Dispose());
        Clear();
    }

    private void Clear()
    {
        if (Directory.Exists(_directory))
        {
            Directory.Delete(_directory, recursive: true);
        }
    }

    private static WebApplication CreateReplica(
        Func<WebApplicationBuilder, WebApplication> compose, LeaseOptions lease, Dictionary<string, string?> settings)
    {
        var options = new WebApplicationOptions { Args = [SettingsRegistration.ReadOnce], ContentRootPath = AppContext.BaseDirectory };
        var builder = WebApplication.CreateBuilder(options);
        builder.Services.AddSingleton(lease);
        builder.Configuration.Sources.Clear();
        builder.Configuration.AddInMemoryCollection(settings);
        builder.Logging.AddConsoleFormatter<NullConsoleFormatter, ConsoleFormatterOptions>();
        return compose(builder);
    }

    private static INodeView NodeOf(WebApplication replica) => replica.Services.GetRequiredService<INodeView>();
}
