using System.Collections.Immutable;

namespace RestReplicas.Backups.Planning;

/// <summary>The content of a backup, or of a disk.</summary>
/// <param name="LastWrite">The time of its last entry.</param>
/// <param name="Terms">The terms of all its entries, including those of the clusters that it was restored from.</param>
internal sealed record BackupContent(ClusterId Id, LogTerms Terms, DateTime LastWrite, bool HasDocuments)
{
    public Position Position => Terms.Last;

    public EntryStamp Last => new(Position, LastWrite);

    /// <summary>Whether it has a unique index or a schema.</summary>
    public bool HasConstraints { get; init; }

    /// <summary>The voters in force at its last entry.</summary>
    public IReadOnlyList<Voter> Voters { get; init; } = [];

    /// <summary>The <c>Cluster:Name</c> of a disk; null for a backup.</summary>
    public string? ClusterName { get; init; }

    /// <summary>Why its documents are not those that were written, as a sentence; null if they are intact.</summary>
    public string? Damage { get; init; }
}

/// <summary>The files of one cluster name in a location, in any order, and what was found out by opening some of them.</summary>
internal sealed record Listing(IReadOnlyList<StoredBackup> Backups, IReadOnlyList<CatalogRecord> Records, IReadOnlyList<LogFile> Logs)
{
    public static readonly Listing Empty = new([], [], []);

    /// <summary>The files that are damaged, or that none of the keys at hand decrypts, each with the reason as a sentence.</summary>
    public ImmutableDictionary<LocationFile, string> Unreadable { get; init; } = ImmutableDictionary<LocationFile, string>.Empty;

    /// <summary>The content of a backup overrules its record.</summary>
    public ImmutableDictionary<BackupName, BackupContent> OpenedBackups { get; init; } =
        ImmutableDictionary<BackupName, BackupContent>.Empty;

    public ImmutableDictionary<LogFile, EntryStamp[]> OpenedLogs { get; init; } = ImmutableDictionary<LogFile, EntryStamp[]>.Empty;

    /// <summary>Adds the files of another listing.</summary>
    public Listing Union(Listing other) => this with
    {
        Backups = [.. Backups.UnionBy(other.Backups, backup => backup.Name)],
        Records = [.. Records.Union(other.Records)],
        Logs = [.. Logs.Union(other.Logs)],
        OpenedBackups = OpenedBackups.SetItems(other.OpenedBackups),
    };

    /// <summary>The backups and log files that a node's check has found damaged.</summary>
    public IEnumerable<LocationFile> RecordedAsDamaged()
    {
        var hashes = Records.OfType<DamagedRecord>().Select(record => record.Hash).ToHashSet();
        var files = Backups.Select(backup => (LocationFile)backup.Name).Concat(Logs);
        return hashes.Count == 0 ? [] : files.Where(file => hashes.Contains(DamagedRecord.HashOf(file)));
    }

    public Listing WithUnreadable(LocationFile file, string reason) => this with { Unreadable = Unreadable.SetItem(file, reason) };
}
