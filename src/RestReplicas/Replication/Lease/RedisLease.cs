using RedLockNet;
using RedLockNet.SERedis;
using RedLockNet.SERedis.Configuration;
using StackExchange.Redis;
using static RestReplicas.Protocol.LeaseResponse;

namespace RestReplicas.Replication.Lease;

/// <summary>
/// The lease (PROTOCOL.md, Two authorities): the published Redlock algorithm over N independent servers, where N may be 1.
/// RedLock.net acquires and releases it. The scripts of <see cref="RedisServer"/> do everything else that a leader needs. Redis
/// decides who may campaign, never who leads, so a failure here costs time but not safety.
/// </summary>
/// <remarks>Allows one call at a time. A token is the whole value of the key, and is new for every acquisition.</remarks>
public sealed partial class RedisLease : IAsyncDisposable
{
    /// <summary>RedLock.net tries only once, because the caller retries.</summary>
    private static readonly RedLockRetryConfiguration Once = new(retryCount: 1, retryDelayMs: 10);

    private readonly RedisQuorum _servers;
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
        _servers = new RedisQuorum(options, name, node, () => report(new LeaseFreed()), logger);
        _monitor = new(_servers.All, options, name, () => cluster()?.ToString(), warn, clock, report);
    }

    /// <summary>The number of connected servers.</summary>
    public int Connected => _monitor.Connected;

    public bool IsConnected => Connected == _servers.All.Length;

    /// <summary>The time until which a lease that is acquired or renewed now is valid, less an allowance for clock drift.</summary>
    private TimeSpan EndOfValidity => _clock() + (_options.Ttl * 0.99) - TimeSpan.FromMilliseconds(2);

    /// <summary>Acquires the lease if it is free.</summary>
    public async Task<LeaseResponse> Acquire()
    {
        // Step 2 of "The life of a failover" (PROTOCOL.md): RedLock.net grants the lease to one of the voters that ask.
        var leases = await _servers.Ask(server => server.ReadLease());
        if (leases.Count(l => l.Token == "") >= _servers.Majority)
        {
            if (await Lock() is { } granted)
            {
                return granted;
            }

            leases = await _servers.Ask(server => server.ReadLease());
        }

        return await FindHolder(leases);
    }

    /// <summary>
    /// Acquires the lease with RedLock.net, which waits for every server until the connection's timeout. Null if that failed.
    /// </summary>
    private async Task<Granted?> Lock()
    {
        var validUntil = EndOfValidity;
        try
        {
            // Omit servers whose first connection attempt is still in progress: the others may be enough.
            var connections = _servers.All.Select(s => s.Connection).OfType<ConnectionMultiplexer>();
            var multiplexers = connections.Select(c => new RedLockMultiplexer(c) { RedisKeyFormat = "{0}" }).ToList();
            using var factory = RedLockFactory.Create(multiplexers, Once);
            var acquired = await factory.CreateLockAsync(_name, _options.Ttl);
            if (acquired.InstanceSummary.Acquired >= _servers.Majority && _clock() < validUntil)
            {
                await ReleaseHeld();
                _held = acquired;
                return Granted(acquired.LockId, validUntil);
            }

            _ = GiveBack(acquired);
        }
        catch (Exception e)
        {
            // Any exception of the library means that the lease was not acquired.
            NotAcquired(_logger, e);
        }

        return null;
    }

    /// <summary>Renews the lease. Servers on which the key is missing, for example after a restart, set it again.</summary>
    public async Task<LeaseResponse> Renew(string token)
    {
        var validUntil = EndOfValidity;
        var leases = await _servers.Ask(server => server.Extend(token, _options.Ttl));
        if (leases.Count(l => l.Token == token) >= _servers.Majority && _clock() < validUntil)
        {
            return Granted(token, validUntil);
        }

        if (!_servers.IsLost(token, leases))
        {
            return new Unknown();
        }

        await ReleaseHeld();
        _ = _servers.GiveBack(token); // on the minority of servers that renewed it
        return new Lost();
    }

    /// <summary>Acquires the lease under a new token if the given token holds it, or if it is free.</summary>
    public async Task<LeaseResponse> Replace(string expected)
    {
        await _servers.GiveBack(expected);
        if (await Lock() is { } granted)
        {
            _ = _servers.Publish(granted.Token);
            return granted;
        }

        var leases = await _servers.Ask(server => server.ReadLease());
        return _servers.IsLost("", leases) ? new Lost() : new Unknown();
    }

    /// <summary>Announces the release once a majority has deleted the key. Before that, no other node could acquire the lease.</summary>
    public async Task Release(string token)
    {
        await (_held?.LockId == token ? ReleaseHeld() : _servers.GiveBack(token));
        await _servers.Publish(token);
    }

    /// <summary>Releases the lease without an announcement: this node no longer needs it, or another one holds it.</summary>
    public async Task ReleaseHeld()
    {
        if (_held is { } held)
        {
            _held = null;
            await GiveBack(held);
        }
    }

    /// <summary>Releases the lease if it is still held.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_held is { LockId: var token })
        {
            await Release(token);
        }

        await _monitor.DisposeAsync();
        await _servers.DisposeAsync();
    }

    /// <summary>Returns the lease that most servers have, after this node has failed to acquire it.</summary>
    private async Task<LeaseResponse> FindHolder(IReadOnlyList<StoredLease> leases)
    {
        var other = leases
            .Where(l => l.Token != "")
            .GroupBy(l => l.Token, l => l.Remaining < TimeSpan.Zero ? _options.Ttl : l.Remaining)
            .OrderByDescending(g => g.Count())
            .ThenBy(g => g.Max()) // if two leases are on equally many servers, take the older one: the newer one is about to be released
            .FirstOrDefault();
        if (other is null || leases.Count < _servers.Majority)
        {
            return new Unknown();
        }

        await ReleaseHeld();
        return new HeldByOther(other.Key, other.Max());
    }

    private Granted Granted(string token, TimeSpan validUntil)
    {
        var holder = new LeaseHolder(token, _node.Value, _cluster()?.ToString());
        _ = Task.WhenAll(_servers.All.Select(s => s.Write(holder, _options.Ttl)));
        return new(token, validUntil);
    }

    private async Task GiveBack(IRedLock acquired)
    {
        // RedLock.net may use a connection that has been replaced.
        await acquired.DisposeAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _servers.GiveBack(acquired.LockId);
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "The lease could not be acquired.")]
    private static partial void NotAcquired(ILogger logger, Exception e);
}
