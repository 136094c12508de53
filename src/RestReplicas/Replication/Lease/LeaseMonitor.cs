namespace RestReplicas.Replication.Lease;

/// <summary>
/// Checks all Redis servers, so that operators and the replica learn of servers that would not grant the lease before a leader fails.
/// </summary>
internal sealed class LeaseMonitor : IAsyncDisposable
{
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
    private readonly Action<Topic, Diagnostic?> _warn;
    private readonly Func<TimeSpan> _clock;
    private readonly Action<RedisChecked> _report;
    private readonly RedisServer[] _servers;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _checking;
    private LeaseHolder? _otherCluster;
    private long _otherClusterSeenAt;
    private TimeSpan? _silentSince;

    /// <param name="cluster">Returns the id of this node's cluster, or null if it has none yet.</param>
    /// <param name="warn">Receives a topic and a problem that an operator should fix, or null if there is none.</param>
    /// <param name="clock">The replica's monotonic clock.</param>
    /// <param name="report">Receives the result of each round of checks.</param>
    public LeaseMonitor(
        RedisServer[] servers,
        LeaseOptions options,
        string lease,
        Func<string?> cluster,
        Action<Topic, Diagnostic?> warn,
        Func<TimeSpan> clock,
        Action<RedisChecked> report)
    {
        _servers = servers;
        _options = options;
        _lease = lease;
        _cluster = cluster;
        _warn = warn;
        _clock = clock;
        _report = report;
        _checking = Task.Run(CheckServers);
    }

    public int Connected => _servers.Count(s => s.IsConnected);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _checking;
    }

    private async Task CheckServers()
    {
        while (!_stop.IsCancellationRequested)
        {
            var startedAt = _clock();
            var holders = await Task.WhenAll(_servers.Select(s => s.Check()));
            _silentSince = Connected > _servers.Length / 2 ? null : _silentSince ?? startedAt;
            _report(new RedisChecked(_silentSince));
            RecordOtherCluster(holders.FirstOrDefault(n => n?.Cluster is { } theirs && _cluster() is { } ours && theirs != ours));
            _warn(Topics.Lease, Warning(DescribeRefusal));
            _warn(Topics.LeaseConnection, Warning(DescribeOutage));
            _warn(Topics.LeaseCertificate, CertificateWarning());
            _warn(Topics.LeaseName, OtherClusterWarning());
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

    private Diagnostic? OtherClusterWarning() => _otherCluster is null ? null : new(
        $"{_otherCluster.Node} of another cluster ({_otherCluster.Cluster}) holds the lease '{_lease}', "
        + $"for which this cluster ({_cluster()}) contends too: they take it from each other.",
        "On all nodes of one of them, set another Cluster:Name; or, if that cluster already holds data, "
        + "another database of that Redis (Lease:Redis=…,defaultDatabase=1).");

    private Diagnostic? CertificateWarning() => Diagnostic.Join(
        [.. _servers
            .Where(s => s.CertificateProblem is not null)
            .Select(s => new Diagnostic($"Redis {s.Address} {s.CertificateProblem}."))]);

    private static Diagnostic? DescribeOutage(RedisServer server) =>
        server.Outage is { } outage ? outage with { Problem = $"Redis {server.Address} {outage.Problem}" } : null;

    private Diagnostic? DescribeRefusal(RedisServer server) => server switch
    {
        { Refusal: null } => null,
        { IsSentinel: true } => new(
            $"Redis {server.Address} is a Sentinel.", "Add the name of its primary to the entry in Lease:Redis: ,serviceName=NAME."),
        _ => new($"Redis {server.Address} refuses the lease: {server.Refusal}.", RedisError.Remedy(server.Refusal, _lease)),
    };

    private Diagnostic? Warning(Func<RedisServer, Diagnostic?> diagnosticOf)
    {
        if (Diagnostic.Join([.. _servers.Select(diagnosticOf).OfType<Diagnostic>()]) is not { } diagnostic)
        {
            return null;
        }

        if (_servers.Count(s => s.Refusal is not null || s.Outage is not null) <= (_servers.Length - 1) / 2)
        {
            return With("The other servers are enough to elect a leader.");
        }

        return _options.OnLoss == LeaseLoss.StepDown
            ? With("Until then nobody can become leader (Lease:OnLoss is StepDown).") with { Effect = Effects.PreventsLeading }
            : With("Until then leaders are elected without a lease, which takes longer.");

        Diagnostic With(string consequence) => diagnostic with { Advice = $"{diagnostic.Advice} {consequence}".TrimStart() };
    }
}
