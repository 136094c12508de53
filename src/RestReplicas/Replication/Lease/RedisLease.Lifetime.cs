using RedLockNet;
using RedLockNet.SERedis.Configuration;
using RestReplicas.Common.Credentials;

namespace RestReplicas.Replication.Lease;

// The state of the lease, and its connections to the servers.
public sealed partial class RedisLease : IAsyncDisposable
{
    /// <summary>RedLock.net tries only once, because the caller retries.</summary>
    private static readonly RedLockRetryConfiguration Once = new(retryCount: 1, retryDelayMs: 10);

    private readonly RedisServer[] _servers;
    private readonly LeaseOptions _options;
    private readonly string _name;
    private readonly NodeName _node;
    private readonly Func<TimeSpan> _clock;
    private readonly Func<ClusterId?> _cluster;
    private readonly ILogger _logger;
    private readonly LeaseMonitor _monitor;

    private IRedLock? _held;

    /// <param name="name">The name of the lease. Nodes with the same name compete for it.</param>
    /// <param name="clock">The node's monotonic clock, which its replica uses too.</param>
    /// <param name="cluster">Returns the cluster's id, or null if it has none yet.</param>
    /// <param name="report">
    /// Receives <see cref="RedisChecked"/>, and a <see cref="LeaseFreed"/> from each server when another node has released or replaced the
    /// lease. It is called on any thread, and must not block.
    /// </param>
    /// <param name="warn">Receives a topic and a problem that an operator should fix, or null if there is none.</param>
    public RedisLease(
        LeaseOptions options,
        string name,
        NodeName node,
        Func<TimeSpan> clock,
        Func<ClusterId?> cluster,
        Action<Input> report,
        Action<Topic, Diagnostic?> warn,
        ILogger logger)
    {
        _options = options;
        _name = name;
        _node = node;
        _clock = clock;
        _cluster = cluster;
        _logger = logger;
        var authority = options.Authority is { } file ? CertificateAuthority.Load(file).Value : null;
        _servers = [.. options.Redis.Select(Connect)];
        _monitor = new(_servers, options, name, () => cluster()?.ToString(), warn, clock, report);

        RedisServer Connect(string configuration) =>
            new(configuration, name, options.CallLimit, authority, token => Heard(token, report), logger);
    }

    /// <summary>The number of connected servers.</summary>
    public int Connected => _monitor.Connected;

    public bool IsConnected => Connected == _servers.Length;

    private int Majority => (_servers.Length / 2) + 1;

    /// <summary>The time until which a lease that is acquired or renewed now is valid, less an allowance for clock drift.</summary>
    private TimeSpan EndOfValidity => _clock() + (_options.Ttl * 0.99) - TimeSpan.FromMilliseconds(2);

    /// <summary>Releases the lease if it is still held.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_held is { LockId: var token })
        {
            await Release(token);
        }

        await _monitor.DisposeAsync();
        await Task.WhenAll(_servers.Select(s => s.DisposeAsync().AsTask()));
    }
}
