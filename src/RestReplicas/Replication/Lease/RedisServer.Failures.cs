using StackExchange.Redis;

namespace RestReplicas.Replication.Lease;

// Explains failures that last, and replaces their connection.
internal sealed partial class RedisServer
{
    /// <summary>The time without an answer after which operators are warned. A restart of Redis takes less.</summary>
    private static readonly TimeSpan WarnAfter = TimeSpan.FromSeconds(10);

    /// <summary>The interval of new connections, and of diagnoses, while the checks fail.</summary>
    private static readonly TimeSpan RepairEvery = TimeSpan.FromSeconds(5);

    private readonly Stopwatch _withoutAnswer = new();
    private readonly Stopwatch _sinceRepair = new();

    /// <summary>Why the server has given no answer for some seconds, as <see cref="RedisDiagnosis"/> says; otherwise null.</summary>
    public Diagnostic? Outage { get; private set; }

    /// <summary>Whether a Sentinel is used as if it were a server.</summary>
    public bool IsSentinel => Connection?.GetServers() is [{ ServerType: ServerType.Sentinel }];

    private static async Task Close(Task<ConnectionMultiplexer> connecting)
    {
        await ((Task)connecting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (connecting.IsCompletedSuccessfully)
        {
            // Do not wait for calls in progress: a frozen server would never complete them.
            await using var connection = await connecting;
            await connection.CloseAsync(allowCommandsToComplete: false);
        }
    }

    /// <param name="refusal">The server's message; null if it would grant the lease.</param>
    private void RecordAnswer(string? refusal)
    {
        Refusal = refusal;
        Outage = null;
        _withoutAnswer.Reset();
    }

    /// <param name="refusal">The server's message; null if it gave no answer.</param>
    private async Task RecordFailure(string? refusal)
    {
        if (refusal is null)
        {
            _withoutAnswer.Start();
        }
        else
        {
            RecordAnswer(refusal);
        }

        _sinceRepair.Start();
        if (_sinceRepair.Elapsed < RepairEvery)
        {
            return;
        }

        _sinceRepair.Restart();
        if (_withoutAnswer.Elapsed >= WarnAfter)
        {
            Outage = CertificateProblem is null
                ? await RedisDiagnosis.Explain(_options, Connection is { IsConnected: true })
                : new Diagnostic("has a certificate that this node refuses.");
            Refusal = null;
        }

        await Reconnect();
    }

    /// <summary>
    /// Replaces the connection. The library keeps an open one when a failover moves the name of a managed Redis, and keeps reporting the
    /// first failure of one that never opened. The old connection serves meanwhile, because a full server still renews a lease.
    /// </summary>
    private async Task Reconnect()
    {
        var old = Connecting;
        var next = ConnectionMultiplexer.ConnectAsync(_options.Clone());
        await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Connecting = next;
        _subscribed = false;
        await Close(old);
    }
}
