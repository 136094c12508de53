using System.Collections.Immutable;

namespace RestReplicas.Backups.Planning;

/// <summary>What a backup contains.</summary>
/// <param name="LastWrite">The time of its last entry.</param>
/// <param name="Terms">The terms of all its entries, including those of the clusters that it was restored from.</param>
internal sealed record BackupContent(ClusterId Id, LogTerms Terms, DateTime LastWrite, bool HasDocuments)
{
    public Position Position => Terms.Last;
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

    /// <summary>The entries of log files, without their payloads.</summary>
    public ImmutableDictionary<LogFile, Entry[]> OpenedLogs { get; init; } = ImmutableDictionary<LogFile, Entry[]>.Empty;

    public Listing WithUnreadable(LocationFile file, string reason) => this with { Unreadable = Unreadable.SetItem(file, reason) };
}
