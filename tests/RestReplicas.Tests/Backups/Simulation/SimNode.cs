using Microsoft.Extensions.Logging.Abstractions;
using RestReplicas.Backups;
using RestReplicas.Backups.Archiving;
using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Locations;
using RestReplicas.Backups.Planning;
using RestReplicas.Backups.Schedule;
using RestReplicas.Tests.Backups.Locations;

namespace RestReplicas.Tests.Backups.Simulation;

/// <summary>A node with the schedule and the archiver that ship. It is also their clock.</summary>
internal sealed class SimNode : TimeProvider, IBackupNode
{
    public const string Name = "restreplicas";

    /// <summary>The most new entries in a log file.</summary>
    private const int FileEntries = 20;

    private readonly SimCluster _cluster;
    private readonly int _number;
    private readonly SimLocation _location;

    public SimNode(SimCluster cluster, int number, SimLocation location)
    {
        _cluster = cluster;
        _number = number;
        _location = location;
        var known = new LocationCache(cluster.Options, new(), this);
        Schedule = new(cluster.Options, this, known, this, NullLogger<BackupSchedule>.Instance);
        Archiver = new(cluster.Options, this, known, this);
    }

    public BackupSchedule Schedule { get; }

    public LogArchiver Archiver { get; }

    public Dictionary<Topic, string> Warnings { get; } = [];

    public KnownBackup? Newest { get; private set; }

    /// <summary>The number of entries that the node's latest <c>restorableUntil</c> promises; 0 if it reports none.</summary>
    public int Promised { get; private set; }

    public DateTime? RestorableUntil { get; private set; }

    public long KeepsLogAfter { get; private set; }

    public bool IsMakingLongBackup { get; set; }

    public bool Yields { get; set; }

    public TimeSpan? Staleness { get; set; } = TimeSpan.Zero;

    /// <summary>Whether the node has none of the cluster's writes yet.</summary>
    public bool HasEmptyDisk { get; set; }

    public bool HasRoomForCheck { get; set; } = true;

    public DateTime? LastCheck { get; set; }

    public NodeCommand? RecoverLeader => new($"n{_cluster.Leader + 1}", "recover --data disk");

    public string AcceptanceFile => "accept-loss";

    public bool AcceptsLoss { get; set; }

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public BackupNodeState? State
    {
        get
        {
            var leads = _number == _cluster.Leader;
            var followersBefore = _number > _cluster.Leader ? _number - 1 : _number;
            var turn = leads ? _cluster.Keys.Length - 1 : followersBefore;
            return Yields ? null
                : new(_cluster.Id, _cluster.Count, leads, HasLeader: true, Staleness, turn, _cluster.Origin, _cluster.RestoredAt);
        }
    }

    /// <summary>What happens while the node's thread is held up just before it next reads the clock; null for nothing.</summary>
    public Action? BeforeNextClockReading { get; set; }

    public override DateTimeOffset GetUtcNow()
    {
        BeforeNextClockReading?.Invoke();
        BeforeNextClockReading = null;
        return _cluster.Clock;
    }

    public override long GetTimestamp() => _location.Now.Ticks;

    public void EndAcceptance() => AcceptsLoss = false;

    public IBackupStore OpenStore() => _location.Open(_cluster);

    public BackupKey ReadKey() => _cluster.Keys[_number];

    public IBackupReader OpenReader(IBackupStore store, BackupKey key) =>
        HasRoomForCheck ? _location.Reader([key]) : new ReaderWithoutRoom();

    public Task<bool> IsBackupRunningElsewhere(CancellationToken cancellation) =>
        Task.FromResult(_cluster.Nodes.Exists(node => node != this && node.IsMakingLongBackup));

    public Task<PreparedBackup> CopyState(BackupKey key, CancellationToken cancellation)
    {
        var content = new SimContent(_cluster, _cluster.History, key);
        return Task.FromResult(new PreparedBackup($"{_location.Prepare(content)}", SimCluster.Describe(content), Delete: () => { }));
    }

    public Task<PreparedLog?> CopyLog(long first, long last, BackupKey key, CancellationToken cancellation)
    {
        first = Math.Max(first, _cluster.Trimmed + 1);
        if (first > last)
        {
            return Task.FromResult<PreparedLog?>(null);
        }

        last = Math.Min(last, first + FileEntries - 1);
        first = Math.Max(first - 1, _cluster.Trimmed + 1);
        var entries = _cluster.History[((int)first - 1)..(int)last];
        var content = BitConverter.GetBytes(_location.Prepare(new(_cluster, entries, key)));
        return Task.FromResult<PreparedLog?>(new(first, entries[^1].Position, Times.Of(entries[^1].Timestamp), content));
    }

    public KnownEntry? EntryAt(long index)
    {
        if (index > _cluster.Count)
        {
            return null;
        }

        var entry = EntryStamp.Of(_cluster.History[(int)index - 1]);
        return new(entry.Position, index >= _cluster.Trimmed ? entry.At : null);
    }

    public bool FailsToFindOldWrites { get; set; }

    public Task<bool> HasWriteBefore(DateTime time, CancellationToken cancellation)
    {
        var hasWrite = _cluster.History.Any(entry => entry.Kind == EntryKind.Command && Times.Of(entry.Timestamp) < time);
        return FailsToFindOldWrites ? throw new IOException("The read failed.") : Task.FromResult(hasWrite && !HasEmptyDisk);
    }

    public Task<long?> ConfirmCommitIndex(CancellationToken cancellation) => Task.FromResult<long?>(_cluster.Count);

    public void KeepLogAfter(long index) => KeepsLogAfter = index;

    public void Warn(Topic topic, Diagnostic? diagnostic)
    {
        Warnings.Remove(topic);
        if (diagnostic is not null)
        {
            Warnings[topic] = diagnostic.Detail;
        }
    }

    public void ReportNewest(KnownBackup? backup) => Newest = backup;

    public void ReportRestorable(DateTime? until)
    {
        // A report can repeat an earlier one, whose clock may have been another. It then promises no more than that one did.
        var isNew = until is { } time && time == _cluster.Clock - Staleness;
        var acknowledged = _cluster.Acknowledged.FindLastIndex(at => at <= until - _cluster.Ahead) + 1;
        Promised = isNew ? acknowledged : Math.Min(acknowledged, Promised);
        RestorableUntil = until;
    }

    private sealed class ReaderWithoutRoom : IBackupReader
    {
        public Task<BackupContent> ReadBackup(BackupName name, CancellationToken cancellation) =>
            Task.FromException<BackupContent>(new IOException("Its disk has no space for the check."));

        public Task<IReadOnlyList<Entry>> ReadLog(LogFile file, CancellationToken cancellation) => throw new NotSupportedException();
    }
}
