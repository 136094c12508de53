using RestReplicas.Common.Credentials;

namespace RestReplicas.Replication.Lease;

/// <summary>The Redis servers of a lease. Calls go to all of them, and do not wait for a slow minority.</summary>
internal sealed class RedisQuorum : IAsyncDisposable
{
    /// <summary>The start of this node's announcements. Nodes of all versions recognize their own by that.</summary>
    private readonly string _ownPrefix;

    /// <param name="freed">Called for each server that announces that another node has released or replaced the lease.</param>
    public RedisQuorum(LeaseOptions options, string lease, NodeName node, Action freed, ILogger logger)
    {
        _ownPrefix = $"{node}/";
        var authority = options.Authority is { } file ? CertificateAuthority.Load(file).Value : null;
        All = [.. options.Redis.Select(server => new RedisServer(server, lease, options.CallLimit, authority, Hear, logger))];

        void Hear(string announcement)
        {
            if (!announcement.StartsWith(_ownPrefix, StringComparison.Ordinal))
            {
                freed();
            }
        }
    }

    public RedisServer[] All { get; }

    public int Majority => (All.Length / 2) + 1;

    /// <summary>Asks all servers concurrently, until a majority has reported the same token, or all have answered or timed out.</summary>
    public async Task<IReadOnlyList<StoredLease>> Ask(Func<RedisServer, Task<StoredLease?>> question)
    {
        var leases = new List<StoredLease>();
        await foreach (var answer in Task.WhenEach(All.Select(question)))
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
    public bool IsLost(string token, IReadOnlyList<StoredLease> leases) =>
        leases.Count(l => l.Token != token) > All.Length - Majority;

    /// <summary>
    /// Releases the token on all servers, even after RedLock.net has done so, because RedLock.net does not retry a failed release. Returns
    /// when a majority has released the token, or when all servers have answered or timed out. The remaining calls continue in the
    /// background.
    /// </summary>
    public async Task GiveBack(string token)
    {
        var done = 0;
        await foreach (var answer in Task.WhenEach(All.Select(s => s.GiveBack(token))))
        {
            if (await answer && ++done >= Majority)
            {
                return;
            }
        }
    }

    /// <summary>Announces that this node has released or replaced the lease.</summary>
    public Task Publish(string token) => Task.WhenAll(All.Select(s => s.Publish(_ownPrefix + token)));

    public async ValueTask DisposeAsync() => await Task.WhenAll(All.Select(s => s.DisposeAsync().AsTask()));
}
