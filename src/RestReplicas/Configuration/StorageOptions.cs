using System.ComponentModel.DataAnnotations;

namespace RestReplicas.Configuration;

/// <summary>Section <c>Storage</c>.</summary>
public sealed record StorageOptions
{
    // The defaults of earlier releases, which copied settings files contain.
    internal const long AutomaticCheckpointBytes = 128L << 20;
    internal const long AutomaticMaxWalBytes = 256L << 20;
    internal const long AutomaticLogBytes = 1L << 30;
    internal const long AutomaticCheckBytesPerSecond = 128L << 10;

    [Range(0, long.MaxValue)]
    public long MaxDatabaseBytes { get; init; }

    [Range(0, 64L << 30)]
    public long Reserve { get; init; } = 64L << 20;

    [Range(1L << 20, 1L << 30)]
    public long CheckpointBytes { get; init; } = AutomaticCheckpointBytes;

    [Range(2L << 20, 4L << 30)]
    public long MaxWalBytes { get; init; } = AutomaticMaxWalBytes;

    public bool JoinWalWrites { get; init; } = true;

    [Range(1L << 10, 1L << 30)]
    public long MaxPageBytes { get; init; } = 8L << 20;

    [Range(0, 1L << 30)]
    public long UnappliedBytes { get; init; } = 16L << 20;

    [Range(64L << 10, 1L << 40)]
    public long LogWindowBytes { get; init; } = 64L << 20;

    [Range(64L << 10, 1L << 40)]
    public long LogBytes { get; init; } = AutomaticLogBytes;

    [Range(0, 16L << 30)]
    public long CacheBytes { get; init; } = 16L << 20;

    [Range(1, 256)]
    public int PooledReaders { get; init; } = 16;

    /// <summary>The time after which an idle node gives its WAL's space back.</summary>
    internal TimeSpan IdleTime { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The section <c>History</c>.</summary>
    internal HistoryOptions History { get; init; } = new();

    /// <summary>The number of files that a scheduled backup has on the disk at the same time: 2 if it is encrypted.</summary>
    internal int BackupCopies { get; init; } = 1;

    /// <summary>The free space that a disk should have, as a multiple of a copy's size. Operators need time to enlarge a disk.</summary>
    internal double RoomForCopies => 1.5 * BackupCopies;

    [Range(1L << 16, 1L << 30)]
    public long CheckBytesPerSecond { get; init; } = AutomaticCheckBytesPerSecond;
}
