namespace RestReplicas.Backups.Planning;

/// <summary>The data from which a restore begins.</summary>
internal abstract record RestoreSource
{
    /// <summary>A backup location that may have newer data than the source, usually <c>Backups:To</c>; null if there is none.</summary>
    public ComparedLocation? Compared { get; init; }
}

/// <summary>A directory or bucket with scheduled backups and their log.</summary>
internal sealed record LocationSource(Listing Listing) : RestoreSource;

/// <summary>One backup, without a log.</summary>
internal sealed record FileSource(BackupContent Content) : RestoreSource;

/// <summary>The data directory of a stopped node.</summary>
/// <param name="Content">Null if the disk belongs to no cluster.</param>
internal sealed record DiskSource(BackupContent? Content) : RestoreSource
{
    /// <summary>The restored cluster to which the node has yielded; null if there is none.</summary>
    public ClusterId? ReplacedBy { get; init; }

    /// <summary>The records that <c>recover</c> stored for the disk's cluster. They may never have reached the location.</summary>
    public IReadOnlyList<CatalogRecord> Origin { get; init; } = [];
}

/// <param name="Failure">Why the location cannot be listed, as a sentence; null if it was listed.</param>
internal sealed record ComparedLocation(string Path, Listing Listing, string? Failure = null);
