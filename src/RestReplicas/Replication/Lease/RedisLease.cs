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
public sealed partial class RedisLease
{
    /// <summary>Acquires the lease if it is free.</summary>
    public async Task<LeaseResponse> Acquire()
    {
        // Step 2 of "The life of a failover" (PROTOCOL.md): RedLock.net grants the lease to one of the voters that ask.
        var leases = await Ask(server => server.ReadLease());
        if (leases.Count(l => l.Token == "") >= Majority)
        {
            if (await Lock() is { } granted)
            {
                return granted;
            }

            leases = await Ask(server => server.ReadLease());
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
            var connections = _servers.Select(s => s.Connection).OfType<ConnectionMultiplexer>();
            var multiplexers = connections.Select(c => new RedLockMultiplexer(c) { RedisKeyFormat = "{0}" }).ToList();
            using var factory = RedLockFactory.Create(multiplexers, Once);
            var acquired = await factory.CreateLockAsync(_name, _options.Ttl);
            if (acquired.InstanceSummary.Acquired >= Majority && _clock() < validUntil)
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
        var leases = await Ask(server => server.Extend(token, _options.Ttl));
        if (leases.Count(l => l.Token == token) >= Majority && _clock() < validUntil)
        {
            return Granted(token, validUntil);
        }

        if (!IsLost(token, leases))
        {
            return new Unknown();
        }

        await ReleaseHeld();
        _ = GiveBack(token); // on the minority of servers that renewed it
        return new Lost();
    }

    /// <summary>Acquires the lease under a new token if the given token holds it, or if it is free.</summary>
    public async Task<LeaseResponse> Replace(string expected)
    {
        await GiveBack(expected);
        if (await Lock() is { } granted)
        {
            _ = Publish(granted.Token);
            return granted;
        }

        var leases = await Ask(server => server.ReadLease());
        return IsLost("", leases) ? new Lost() : new Unknown();
    }

    /// <summary>Announces the release once a majority has deleted the key. Before that, no other node could acquire the lease.</summary>
    public async Task Release(string token)
    {
        await (_held?.LockId == token ? ReleaseHeld() : GiveBack(token));
        await Publish(token);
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

    /// <summary>Returns the lease that most servers have, after this node has failed to acquire it.</summary>
    private async Task<LeaseResponse> FindHolder(IReadOnlyList<StoredLease> leases)
    {
        var other = leases
            .Where(l => l.Token != "")
            .GroupBy(l => l.Token, l => l.Remaining < TimeSpan.Zero ? _options.Ttl : l.Remaining)
            .OrderByDescending(g => g.Count())
            .ThenBy(g => g.Max()) // if two leases are on equally many servers, take the older one: the newer one is about to be released
            .FirstOrDefault();
        if (other is null || leases.Count < Majority)
        {
            return new Unknown();
        }

        await ReleaseHeld();
        return new HeldByOther(other.Key, other.Max());
    }

    private Granted Granted(string token, TimeSpan validUntil)
    {
        var holder = new LeaseHolder(token, _node.Value, _cluster()?.ToString());
        _ = Task.WhenAll(_servers.Select(s => s.Write(holder, _options.Ttl)));
        return new(token, validUntil);
    }

    /// <summary>Asks all servers concurrently, until a majority has reported the same token, or all have answered or timed out.</summary>
    private async Task<IReadOnlyList<StoredLease>> Ask(Func<RedisServer, Task<StoredLease?>> question)
    {
        var leases = new List<StoredLease>();
        await foreach (var answer in Task.WhenEach(_servers.Select(question)))
        {
            if (await answer is { } lease)
            {
                leases.Add(lease);
                if (leases.Count(l => l.Token == lease.Token) >= Majority)
                {
                    break;
                }
            }
        }

        return leases;
    }

    /// <summary>
    /// True if the token is certainly not on a majority of the servers, whatever is stored on the servers that did not answer.
    /// </summary>
    private bool IsLost(string token, IReadOnlyList<StoredLease> leases) =>
        leases.Count(l => l.Token != token) > _servers.Length - Majority;

    private async Task GiveBack(IRedLock acquired)
    {
        // RedLock.net may use a connection that has been replaced.
        await acquired.DisposeAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await GiveBack(acquired.LockId);
    }

    /// <summary>
    /// Releases the token on all servers, even after RedLock.net has done so, because RedLock.net does not retry a failed release. Returns
    /// when a majority has released the token, or when all servers have answered or timed out. The remaining calls continue in the
    /// background.
    /// </summary>
    private async Task GiveBack(string token)
    {
        var done = 0;
        await foreach (var answer in Task.WhenEach(_servers.Select(s => s.GiveBack(token))))
        {
            if (await answer && ++done >= Majority)
            {
                return;
            }
        }
    }

    /// <summary>The message starts with the node's name: nodes of all versions recognize their own events by that.</summary>
    private Task Publish(string token) => Task.WhenAll(_servers.Select(s => s.Publish($"{_node}/{token}")));

    /// <summary>Reports that the lease is free, except for this node's own events.</summary>
    private void Heard(string message, Action<Input> report)
    {
        if (!message.StartsWith($"{_node}/", StringComparison.Ordinal))
        {
            report(new LeaseFreed());
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "The lease could not be acquired.")]
    private static partial void NotAcquired(ILogger logger, Exception e);
}
