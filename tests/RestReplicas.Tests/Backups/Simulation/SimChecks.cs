using RestReplicas.Backups;
using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Planning;
using RestReplicas.Backups.Schedule;
using RestReplicas.Tests.Backups.Locations;

namespace RestReplicas.Tests.Backups.Simulation;

/// <summary>The invariants of backups. They use the true histories and times, and nothing that the planner has concluded.</summary>
internal sealed class SimChecks
{
    /// <summary>The accidents that leave a cluster's own files as they are.</summary>
    private const Accidents Harmless = Accidents.Copies | Accidents.WrongClocks | Accidents.WrongClockOfRecover;

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly SimSite _site;
    private readonly Accidents _accidents;
    private readonly Random _random;

    /// <summary>The clusters that the operator has used, one after the other.</summary>
    private readonly List<SimCluster> _used = [];

    /// <summary>For each cluster, the most entries that were promised or restorable since files were last destroyed.</summary>
    private readonly Dictionary<SimCluster, int> _safe = [];
    private readonly HashSet<SimCluster> _forked = [];
    private DateTime _destroyedAt = DateTime.MinValue;

    public SimChecks(SimSite site, Accidents accidents, Random random)
    {
        _site = site;
        _accidents = accidents;
        _random = random;
        Restores = new(site, accidents);
        site.Location.Removing = OthersKeepTheirNewestBackupAndLog;
    }

    public SimRestoreChecks Restores { get; }

    private SimLocation Location => _site.Location;

    public void Use(SimCluster cluster) => _used.Add(cluster);

    public void FilesWereDestroyed()
    {
        _destroyedAt = Location.Now;
        _safe.Clear();
    }

    public void DisksWerePutBack(SimCluster cluster, SimDisk snapshot)
    {
        if (Location.Files.Values.Any(file => file.Content?.Owner == cluster && file.Content.Entries[^1].Index > snapshot.History.Count))
        {
            _forked.Add(cluster);
        }

        _safe.Remove(cluster);
    }

    public async Task CheckAll()
    {
        foreach (var cluster in _site.Clusters.Where(cluster => cluster.Runs && !cluster.IsEarlierRelease))
        {
            HasABackupOrAWarning(cluster);
            WarnsOfItsOtherHistory(cluster);
        }

        RecordsNoteConstraints();
        if (Location.IsUnreachable)
        {
            return;
        }

        await NewestStateIsOfTheUsedCluster();
        await EarlierStateIsOfTheClusterUsedThen();
        foreach (var cluster in _site.Clusters.Where(cluster => (cluster.Runs || cluster == _used[^1]) && !HasTwoHistories(cluster)))
        {
            await NothingThatWasSafeIsLost(cluster);
        }
    }

    public async Task CheckCleanStop(SimCluster cluster)
    {
        if (!HasTwoHistories(cluster) && (_accidents & (Accidents.LostFiles | Accidents.Outages | Accidents.EarlierRelease)) == 0)
        {
            Assert.True((await Recover(line: cluster)).History.Count == cluster.Count, "a clean stop archives the last writes");
        }
    }

    public async Task CheckNewKey(SimCluster cluster)
    {
        var isReliable = !HasTwoHistories(cluster) && (_accidents & (Accidents.LostFiles | Accidents.Outages)) == 0;
        if (cluster is { Runs: true, IsEarlierRelease: false } && isReliable)
        {
            var restore = await Recover(line: cluster, keys: [cluster.Keys[0]]);
            Assert.True(restore.History.Count == cluster.Count, $"minutes after a change, the new key restores all: {restore.Message}");
        }
    }

    /// <summary>Recovers a disk. It must be refused if its cluster is known to be replaced.</summary>
    public Task<SimRestore> RecoverDisk(SimDisk disk, SimCluster? line = null)
    {
        var used = _used[^1];
        var isExcused = (_accidents & (Accidents.LostFiles | Accidents.Outages)) != 0 || CannotBeToldFrom(used, disk.Cluster);
        return Restores.FromDisk(disk, disk.Cluster == used || isExcused, line);
    }

    private Task<SimRestore> Recover(DateTime? at = null, SimCluster? line = null, IReadOnlyCollection<BackupKey>? keys = null) =>
        Restores.FromLocation(at is { } time ? RestoreTarget.Before(time) : RestoreTarget.Newest, line, keys);

    /// <summary>Whether the location has had entries of the cluster that were undone.</summary>
    private bool HasTwoHistories(SimCluster cluster) => _forked.Contains(cluster);

    private void RecordsNoteConstraints()
    {
        if (_accidents.HasFlag(Accidents.LostFiles))
        {
            return;
        }

        foreach (var record in Location.Files.Values.Select(file => file.Name).OfType<BackupRecord>())
        {
            if (Location.Files.GetValueOrDefault(record.Name) is { } backup && backup.Writer.Id == record.Id)
            {
                var isNoted = Location.Files.ContainsKey(new ConstraintsRecord(record.Name, record.Id));
                Assert.True(isNoted == backup.Inspect().HasConstraints, $"the records say whether {record.Name} has constraints");
            }
        }
    }

    private void WarnsOfItsOtherHistory(SimCluster cluster)
    {
        var warning = cluster.Nodes.Count(node => node.Warnings.ContainsKey(Topics.Fork));
        Assert.True(warning == 0 || cluster.Undone.Count > 0, $"{cluster} has one history, and warns of another");
        if (HasTwoHistories(cluster) && (_accidents & (Accidents.Outages | Accidents.LostFiles | Accidents.EarlierRelease)) == 0)
        {
            Assert.True(warning == cluster.Nodes.Count, $"all nodes of {cluster} warn of its other history");
            Assert.True(cluster.Nodes.TrueForAll(node => node.RestorableUntil is null), $"no node of {cluster} promises a restore");
        }
    }

    private async Task NewestStateIsOfTheUsedCluster()
    {
        var used = _used[^1];
        var restore = await Recover();
        if (restore is { ExitCode: 0, Cluster: { } chosen } && chosen != used)
        {
            var isLocationReliable = (_accidents & (Accidents.Outages | Accidents.LostFiles)) == 0;
            var canAnswer = isLocationReliable && used is { Runs: true, IsEarlierRelease: false };
            Assert.True(!canAnswer && CannotBeToldFrom(used, chosen), $"{chosen} is restored, and {used} is in use");
        }

        // During an outage, a cluster can be restored from another one that has never reached the location.
        var hasBackup = Location.Backups.Any(file => file.Writer == used || !_accidents.HasFlag(Accidents.Outages));
        if ((_accidents & (Accidents.Copies | Accidents.LostFiles)) == 0 && !IsUnrecordedWithWrongClocks && hasBackup)
        {
            Assert.True(restore.Cluster is not null, $"without copies, nothing is refused: {restore.Message}");
        }
    }

    /// <summary>Only times tell the clusters of an earlier release apart.</summary>
    private bool IsUnrecordedWithWrongClocks => _accidents.HasFlag(Accidents.EarlierRelease | Accidents.WrongClocks);

    /// <summary>Whether the used cluster has left no sign of life since the other one began, or during two of that one's backups.</summary>
    private bool CannotBeToldFrom(SimCluster used, SimCluster other)
    {
        var lastSign = Location.Files.Values.Where(file => file.Writer == used && file.Name is BackupName or LogFile or HeartbeatRecord)
            .Max(file => (DateTime?)file.Stored);
        var isInactive = lastSign is not { } last || last < other.Created || other.BackupTimes.Count(made => made > last) >= 2;
        var lostItsSigns = _accidents.HasFlag(Accidents.LostFiles) && _destroyedAt > other.Created && other.Created > used.Created;
        return isInactive || lostItsSigns || IsUnrecordedWithWrongClocks;
    }

    private async Task EarlierStateIsOfTheClusterUsedThen()
    {
        var at = Location.Now - TimeSpan.FromSeconds(_random.Next(_random.Next(2) == 0 ? 3600 : 20 * 86400));
        var restore = await Recover(at);
        var used = _used.LastOrDefault(cluster => cluster.Created < at);
        var isUncertain = (_accidents & (Accidents.WrongClocks | Accidents.LostFiles | Accidents.Outages)) != 0 || _destroyedAt > at;
        if (restore is not { ExitCode: 0, Cluster: { } chosen } || used is null || isUncertain || at <= used.RolledBack)
        {
            return;
        }

        // A cluster is known from its first file on. The writes of its last seconds are lost with it.
        var expected = used.Acknowledged.FindLastIndex(time => time < at) + 1;
        var isRight = chosen == used && restore.History.Count >= Math.Min(expected, used.Count - 1);
        var isJustBegun = at < used.Created.AddMinutes(3);
        Assert.True(
            isRight || isJustBegun || (chosen != used && chosen.Created < at && CannotBeToldFrom(used, chosen)),
            $"--at {at:MM-dd HH:mm:ss} gives {restore.History.Count} entries of {chosen}, and not {expected} of {used}");
    }

    /// <summary>No removal takes what a cluster needs, and a restore reaches what its nodes have reported, with their key alone.</summary>
    private async Task NothingThatWasSafeIsLost(SimCluster cluster)
    {
        var restore = await Recover(line: cluster);
        var safe = _safe.GetValueOrDefault(cluster);
        Assert.True(
            restore.History.Count >= safe,
            $"{cluster} is restored until {restore.History.Count}, and was until {safe}: {restore.Message}");

        // Lost files are noticed within an hour, and damaged ones only by a check.
        var hasDamage = Location.Files.Values.Any(file => file.IsDamaged && file.Content is not null);
        _safe[cluster] = hasDamage ? 0 : restore.History.Count;
        foreach (var node in cluster.Nodes.Where(node => !hasDamage && node.Promised > 0 && Location.Now > _destroyedAt + Hour))
        {
            var withKey = _accidents.HasFlag(Accidents.ChangedKeys) ? await Recover(line: cluster, keys: [node.ReadKey()]) : restore;
            Assert.True(
                withKey.History.Count >= node.Promised,
                $"a node of {cluster} promises {node.Promised} entries, and {withKey.History.Count} are restored: {withKey.Message}");
        }

        if (cluster is { Runs: true, IsEarlierRelease: false } && (_accidents & ~Harmless) == 0)
        {
            Assert.True(
                cluster.Nodes.TrueForAll(node => node.Promised == cluster.Count), $"the nodes of {cluster} report all as restorable");
        }
    }

    private void HasABackupOrAWarning(SimCluster cluster)
    {
        var newest = Location.Backups.Where(file => file.Writer == cluster).MaxBy(file => file.Stored);
        var periods = _accidents.HasFlag(Accidents.WrongClocks) ? 2 : 1;
        var isRecent = newest?.Stored > Location.Now - (cluster.Options.Every * periods) - Hour
            || newest?.Content!.Entries.Count == cluster.Count;

        // A node that has just started cannot tell that clocks were set back.
        var hasJustStarted = _accidents.HasFlag(Accidents.WrongClocks)
            && cluster.Started > Location.Now - (cluster.Options.Every * periods);
        var warns = cluster.Nodes.Exists(node => node.Warnings.ContainsKey(Topics.Backup));
        Assert.True(isRecent || hasJustStarted || warns, $"{cluster} has no backup of the last period, and no warning");
    }

    private void OthersKeepTheirNewestBackupAndLog(SimCluster remover, SimFile file)
    {
        if (file.Content is not { Owner: var owner, Entries: [.., var last] } || owner == remover)
        {
            return;
        }

        var backups = Location.Backups.Where(other => other.Writer == owner && other != file).ToList();
        Assert.True(
            backups.Exists(other => other.Content!.Entries.Count >= last.Index), $"{remover} removes {file.Name}, which {owner} needs");
        Assert.True(
            remover.BackupTimes.Count(made => made > owner.BackupTimes[^1]) >= 14 || _accidents.HasFlag(Accidents.WrongClocks),
            $"{remover} removes {file.Name} although {owner} has not been inactive");
    }
}
