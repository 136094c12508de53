namespace RestReplicas.Lease;

/// <summary>Checks all Redis servers, so that operators learn of a server that would refuse the lease before a leader fails.</summary>
internal sealed class LeaseMonitor : IAsyncDisposable
{
    private const string NobodyLeads = "Until then nobody can become leader (Lease:OnLoss is StepDown).";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The interval while a server is not connected.</summary>
    private static readonly TimeSpan ConnectingInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// How long a warning about another cluster stays after that cluster last held the lease, as a multiple of
    /// <see cref="LeaseOptions.Ttl"/>. Two clusters that compete for the lease hold it in turn, and the warning stays during this cluster's
    /// turns.
    /// </summary>
    private const int WarningTtls = 5;

    private readonly LeaseOptions _options;
    private readonly string _lease;
    private readonly Func<string?> _cluster;
    private readonly Action<string, string?> _warn;
    private readonly RedisServer[] _servers;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _checking;
    private LeaseHolder? _otherCluster;
    private long _otherClusterSeenAt;

    /// <param name="cluster">Returns the id of this node's cluster, or null if it has none yet.</param>
    /// <param name="warn">Receives a topic and a problem that an operator should fix, or null if there is none.</param>
    public LeaseMonitor(RedisServer[] servers, LeaseOptions options, string lease, Func<string?> cluster, Action<string, string?> warn)
    {
        _servers = servers;
        _options = options;
        _lease = lease;
        _cluster = cluster;
        _warn = warn;
        _checking = Task.Run(CheckServers);
    }

    public int Connected => _servers.Count(s => s.IsConnected);

    /// <summary>Whether a warning of any release says that its node cannot lead.</summary>
    public static bool PreventsLeading(string warning) => warning.EndsWith(NobodyLeads, StringComparison.Ordinal);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _checking;
    }

    private async Task CheckServers()
    {
        while (!_stop.IsCancellationRequested)
        {
            var holders = await Task.WhenAll(_servers.Select(s => s.Check()));
            RecordOtherCluster(holders.FirstOrDefault(n => n?.Cluster is { } theirs && _cluster() is { } ours && theirs != ours));
            _warn("lease", Warning(DescribeRefusal));
            _warn("lease-connection", Warning(server => server.Outage));
            _warn("lease-certificate", CertificateWarning());
            _warn("lease-name", OtherClusterWarning());
            var interval = Connected == _servers.Length ? Interval : ConnectingInterval;
            await Task.Delay(interval, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>
    /// Keeps the first node of another cluster that held the lease, so that the warning does not change while the problem lasts.
    /// </summary>
    private void RecordOtherCluster(LeaseHolder? holder)
    {
        if (holder is not null)
        {
            _otherCluster = _otherCluster?.Cluster == holder.Cluster ? _otherCluster : holder;
            _otherClusterSeenAt = Stopwatch.GetTimestamp();
        }
        else if (Stopwatch.GetElapsedTime(_otherClusterSeenAt) > _options.Ttl * WarningTtls)
        {
            _otherCluster = null;
        }
    }

    private string? OtherClusterWarning() => _otherCluster is null ? null
        : $"{_otherCluster.Node} of another cluster ({_otherCluster.Cluster}) holds the lease '{_lease}', "
        + $"for which this cluster ({_cluster()}) contends too: "
        + "they take it from each other. On all nodes of one of them, set another Cluster:Name; or, if that cluster already holds data, "
        + "another database of that Redis (Lease:Redis=…,defaultDatabase=1).";

    private string? CertificateWarning()
    {
        var problems = _servers
            .Where(s => s.CertificateProblem is not null)
            .Select(s => $"Redis {s.Address} {s.CertificateProblem}.")
            .ToList();
        return problems.Count > 0 ? string.Join(' ', problems) : null;
    }

    private string? DescribeRefusal(RedisServer server) => server switch
    {
        { Refusal: null } => null,
        { IsSentinel: true } => "is a Sentinel. Add the name of its primary to the entry in Lease:Redis: ,serviceName=NAME.",
        _ => $"refuses the lease: {server.Refusal}. {RedisError.Remedy(server.Refusal, _lease)}",
    };

    private string? Warning(Func<RedisServer, string?> problemOf)
    {
        var sentences = _servers.Where(s => problemOf(s) is not null).Select(s => $"Redis {s.Address} {problemOf(s)}").ToList();
        return sentences.Count == 0 ? null : $"{string.Join(' ', sentences)} {Consequence()}";
    }

    private string Consequence()
    {
        if (_servers.Count(s => (s.Refusal ?? s.Outage) is not null) <= (_servers.Length - 1) / 2)
        {
            return "The other servers are enough to elect a leader.";
        }

        return _options.OnLoss == LeaseLoss.StepDown ? NobodyLeads : "Until then leaders are elected without a lease, which takes longer.";
    }
}
