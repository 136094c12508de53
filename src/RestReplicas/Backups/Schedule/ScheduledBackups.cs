using RestReplicas.Backups.Archiving;
using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Files;
using RestReplicas.Replication;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Backups.Schedule;

/// <summary>
/// Runs the schedule and the archiver of a node, each in a loop of its own, so that a long backup does not delay the log.
/// </summary>
public sealed class ScheduledBackups : BackgroundService
{
    /// <summary>How often the schedule looks at the key and the clock. It lists the location less often.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);

    /// <summary>The time after which a node warns that writing the log takes too long.</summary>
    private static readonly TimeSpan LogLimit = TimeSpan.FromMinutes(5);

    private readonly BackupOptions _options;
    private readonly Node _node;
    private readonly LocationCache _location;
    private readonly BackupSchedule _schedule;
    private readonly LogArchiver _archiver;

    /// <summary>The archiver's loop; null if the log is not archived, or the last writes have been.</summary>
    private Task? _archiving;

    /// <exception cref="StartupException">A secret cannot be read. The node does not start without it.</exception>
    public ScheduledBackups(
        BackupOptions options,
        ClusterOptions cluster,
        Node node,
        BackupFacts facts,
        BackupCreator creator,
        DataDirectory directory,
        DocumentReader reader,
        ILoggerFactory logs)
    {
        _options = options;
        _node = node;
        Facts = facts;
        var own = new BackupNode(options, node, facts, creator, directory, reader);
        _location = new(options, cluster, TimeProvider.System);
        _schedule = new(options, own, _location, TimeProvider.System, logs.CreateLogger<BackupSchedule>());
        _archiver = new(options, own, _location, TimeProvider.System);
        if (options.To is not null)
        {
            own.OpenStore().Dispose();
            _ = BackupEncryption.ReadKey(options);
        }
    }

    public BackupFacts Facts { get; }

    /// <summary>The length of a period; null if this node makes no backups.</summary>
    public TimeSpan? Period => _options.To is null ? null : _options.Every;

    /// <summary>Whether nodes occasionally read back a backup that they have made, to check it.</summary>
    public bool Checks => _options.CheckEvery > TimeSpan.Zero;

    /// <summary>Whether nodes write the log beside the backups.</summary>
    public bool WritesLog => _options.LogEvery > TimeSpan.Zero;

    /// <summary>How often this node failed to make a backup, or to list the existing ones.</summary>
    public long Failures => _schedule.Failures;

    /// <summary>How long a stopping node waits for its last log file. Supervisors kill a process that takes too long to stop.</summary>
    internal TimeSpan LastWriteLimit { get; set; } = TimeSpan.FromSeconds(3);

    /// <inheritdoc cref="BackupSchedule.RefreshSoon"/>
    internal void RefreshSoon() => _schedule.RefreshSoon();

    /// <summary>Archives the last writes. The node accepts no more by now, and closes its log afterwards.</summary>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(new CancellationToken(canceled: true)); // cancels both loops, and waits for neither
        using var limit = new CancellationTokenSource(LastWriteLimit);
        if (Interlocked.Exchange(ref _archiving, null) is { } archiving)
        {
            await ArchiveLastWrites(archiving, limit.Token);
        }

        await base.StopAsync(limit.Token);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (_options.To is null || !WritesLog)
        {
            _node.KeepLogAfter(long.MaxValue);
        }

        if (_options.To is null)
        {
            return;
        }

        Facts.Newest = new(null, null);
        _archiving = WritesLog ? ArchiveLog(stoppingToken) : null;
        await WaitForLeader();
        var backupLimit = _options.Every < TimeSpan.FromDays(1) ? _options.Every : TimeSpan.FromDays(1);
        var tick = _options.Every / 10 < Tick ? _options.Every / 10 : Tick;
        var backups = Repeat(_schedule.Poll, tick, Topics.Backup, backupLimit, stoppingToken);
        await Task.WhenAll(backups, _archiving ?? Task.CompletedTask);
    }

    private async Task ArchiveLog(CancellationToken stop)
    {
        await WaitForLeader();
        await Repeat(token => _archiver.Poll(isLast: false, token), _options.LogEvery, Topics.Log, LogLimit, stop);
    }

    private async Task ArchiveLastWrites(Task archiving, CancellationToken limit)
    {
        try
        {
            await archiving.WaitAsync(limit);
            await _archiver.Poll(isLast: true, limit);
        }
        catch (Exception) when (limit.IsCancellationRequested)
        {
            var diagnostic = new Diagnostic($"{_options.To} does not answer in time, so the last writes may be only on the nodes' disks.");
            _node.Warnings.Set(Topics.Log, diagnostic);
        }
    }

    /// <summary>Waits briefly, so that the first poll of a new node finds something to do.</summary>
    private async Task WaitForLeader() =>
        await _node.WaitForStatus(status => status.Leads || status.LeaderElsewhere is not null, Tick, CancellationToken.None);

    /// <summary>Polls until the node stops, and warns of a poll that takes too long. A network disk may never respond.</summary>
    private async Task Repeat(Func<CancellationToken, Task> poll, TimeSpan interval, Topic topic, TimeSpan limit, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(interval);
        var tooLong = new Diagnostic(
            $"This node has been working on one {topic.Name} file in {_options.To} for longer than {limit}, and starts no other until "
            + "that one has ended.",
            "Check that this machine can reach the storage.");
        using var late = new Timer(_ => _node.Warnings.Set(topic, tooLong));
        try
        {
            do
            {
                late.Change(limit, Timeout.InfiniteTimeSpan);
                await poll(stop);
                late.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            }
            while (await timer.WaitForNextTickAsync(stop));
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // The host would treat an exception as a failure.
        }
    }
}
