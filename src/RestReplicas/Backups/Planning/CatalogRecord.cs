namespace RestReplicas.Backups.Planning;

/// <summary>
/// A fact about a cluster id, stored as the name of a small file: <c>records/restreplicas/{cluster id}/{kind}_{field}_{field}</c>. So one
/// listing reads all records, without a key. A record is never changed: a newer fact is another file.
/// </summary>
internal abstract record CatalogRecord(string Cluster, ClusterId Id) : LocationFile
{
    /// <summary>The name of the file inside the folder of its cluster id.</summary>
    public string Fact => string.Join('_', Fields().Select(value => Convert.ToString(value, CultureInfo.InvariantCulture)));

    public static string FolderOf(string cluster) => $"records/{cluster}/";

    /// <summary>Returns null if the name is not that of a record that this release knows.</summary>
    public static CatalogRecord? Parse(string name) =>
        name.Split('/') is ["records", var cluster, var folder, var fact] && ParseId(folder) is { } id
            && Parse(cluster, id, fact) is { } record && record.ToString() == name
            ? record
            : null;

    /// <param name="facts">The <see cref="Fact"/>s with spaces between them, as <c>recover</c> stores them.</param>
    public static List<CatalogRecord> ParseAll(string cluster, ClusterId id, string? facts) =>
        [.. (facts?.Split(' ') ?? []).Select(fact => Parse(cluster, id, fact)).OfType<CatalogRecord>()];

    private static CatalogRecord? Parse(string cluster, ClusterId id, string fact) => fact.Split('_') switch
    {
        ["backup", var begun, var through, var written, var key, var content, var source]
            when ParseTime(begun) is { } at && ParsePosition(through) is { } position && ParseTime(written) is { } lastWrite =>
            new BackupRecord(new(cluster, at, position, key != BackupRecord.NoKey), id, lastWrite, key, content == "documents")
            {
                IsFound = source == "found",
            },
        ["constraints", var begun, var through, var form] when ParseTime(begun) is { } at && ParsePosition(through) is { } position =>
            new ConstraintsRecord(new(cluster, at, position, IsEncrypted: form == "encrypted"), id),
        ["log", var index, var key] when ParseNumber(index) is { } first => new LogRecord(cluster, id, first, key),
        ["origin", var from, var shared, var restored]
            when ParseId(from) is { } parent && ParsePosition(shared) is { } position && ParseTime(restored) is { } at =>
            new OriginRecord(cluster, id, parent, position, at),
        ["replaces", var seen, var index, var stamp] when ParseId(seen) is { } other && ParseProgress(index, stamp) is { } progress =>
            new ReplacesRecord(cluster, id, other, progress),
        ["silent", var seen, var index, var stamp, var count]
            when ParseId(seen) is { } other && ParseProgress(index, stamp) is { } progress && ParseNumber(count) is { } backups =>
            new InactivityRecord(cluster, id, other, progress, backups),
        ["beside", var seen] when ParseId(seen) is { } other => new BeganEmptyRecord(cluster, id, other),
        ["accepted", var seen, var index, var stamp] when ParseId(seen) is { } other && ParseProgress(index, stamp) is { } progress =>
            new AcceptedLossRecord(cluster, id, other, progress),
        ["alive", var time] when ParseTime(time) is { } stamp => new HeartbeatRecord(cluster, id, stamp),
        ["fork", var own, var time] when ParsePosition(own) is { } position && ParseTime(time) is { } at =>
            new ForkRecord(cluster, id, new(position, at)),
        ["damaged", var hash] => new DamagedRecord(cluster, id, hash),
        _ => null,
    };

    public sealed override string ToString() => $"{FolderOf(Cluster)}{Id}/{Fact}";

    protected abstract object[] Fields();

    private static Progress? ParseProgress(string index, string stamp) =>
        ParseNumber(index) is { } number && ParseTime(stamp) is { } time ? new Progress(number, time) : null;
}

/// <summary>The backup belongs to this cluster id.</summary>
/// <param name="LastWrite">The time of its last entry.</param>
/// <param name="Key">The fingerprint of its key.</param>
internal sealed record BackupRecord(BackupName Name, ClusterId Id, DateTime LastWrite, string Key, bool HasDocuments)
    : CatalogRecord(Name.Cluster, Id)
{
    /// <summary>The fingerprint of files that are not encrypted.</summary>
    public const string NoKey = "plain";

    /// <summary>Whether the backup had no record, because an earlier release made it, and was opened to find its cluster id.</summary>
    public bool IsFound { get; init; }

    public EntryStamp Last => new(Name.Position, LastWrite);

    /// <summary>Returns all records of the backup, in the order of writing. This record is last, so it implies the others.</summary>
    public IReadOnlyList<CatalogRecord> WithRecordsOf(BackupContent content) =>
        content.HasConstraints ? [new ConstraintsRecord(Name, Id), this] : [this];

    protected override object[] Fields()
    {
        var content = HasDocuments ? "documents" : "empty";
        var source = IsFound ? "found" : "made";
        return ["backup", Format(Name.At), Name.Position, Format(LastWrite), Key, content, source];
    }
}

/// <summary>
/// The backup has a unique index or a schema. This is not a field of <see cref="BackupRecord"/>, because
/// earlier releases ignore a record that has an unknown field.
/// </summary>
internal sealed record ConstraintsRecord(BackupName Name, ClusterId Id) : CatalogRecord(Name.Cluster, Id)
{
    protected override object[] Fields() => ["constraints", Format(Name.At), Name.Position, Name.IsEncrypted ? "encrypted" : "plain"];
}

/// <summary>The cluster archives its log, and its entries from this index on have the key with this fingerprint.</summary>
internal sealed record LogRecord(string Cluster, ClusterId Id, long First, string Key) : CatalogRecord(Cluster, Id)
{
    protected override object[] Fields() => ["log", First, Key];
}

/// <summary>The cluster was restored from its parent.</summary>
/// <param name="Shared">The last position that both clusters have.</param>
/// <param name="At">The time of its first own entry. If the node did not know that, the time by the clock of <c>recover</c>.</param>
internal sealed record OriginRecord(string Cluster, ClusterId Id, ClusterId Parent, Position Shared, DateTime At)
    : CatalogRecord(Cluster, Id)
{
    protected override object[] Fields() => ["origin", Parent, Shared, Format(At)];
}

/// <summary>What the cluster saw of another one. The record has no effect once the other cluster has written more.</summary>
internal abstract record ObservationRecord(string Cluster, ClusterId Id, ClusterId Other, Progress Seen) : CatalogRecord(Cluster, Id);

/// <summary>The <c>recover</c> that created the cluster saw the other one: its parent, or an earlier attempt.</summary>
internal sealed record ReplacesRecord(string Cluster, ClusterId Id, ClusterId Other, Progress Seen)
    : ObservationRecord(Cluster, Id, Other, Seen)
{
    protected override object[] Fields() => ["replaces", Other, Seen.Index, Format(Seen.Stamp)];
}

/// <summary>The other cluster wrote nothing while this one made so many backups, in different periods.</summary>
internal sealed record InactivityRecord(string Cluster, ClusterId Id, ClusterId Other, Progress Seen, long Backups)
    : ObservationRecord(Cluster, Id, Other, Seen)
{
    protected override object[] Fields() => ["silent", Other, Seen.Index, Format(Seen.Stamp), Backups];
}

/// <summary>The cluster had no backup with data yet when it found data of the other one, which may have been lost.</summary>
internal sealed record BeganEmptyRecord(string Cluster, ClusterId Id, ClusterId Other) : CatalogRecord(Cluster, Id)
{
    protected override object[] Fields() => ["beside", Other];
}

/// <summary>An operator has accepted that the cluster lacks the other one's data. This does not change what a restore chooses.</summary>
internal sealed record AcceptedLossRecord(string Cluster, ClusterId Id, ClusterId Other, Progress Seen) : CatalogRecord(Cluster, Id)
{
    protected override object[] Fields() => ["accepted", Other, Seen.Index, Format(Seen.Stamp)];
}

/// <summary>The cluster had a leader after another one had seen it. The stamp is greater than the one that was seen.</summary>
internal sealed record HeartbeatRecord(string Cluster, ClusterId Id, DateTime Stamp) : CatalogRecord(Cluster, Id)
{
    protected override object[] Fields() => ["alive", Format(Stamp)];
}

/// <summary>The cluster's files belong to two histories.</summary>
/// <param name="Entry">The last entry of the node that found the other history.</param>
internal sealed record ForkRecord(string Cluster, ClusterId Id, EntryStamp Entry) : CatalogRecord(Cluster, Id)
{
    protected override object[] Fields() => ["fork", Entry.Position, Format(Entry.At)];
}

/// <summary>A node could not restore one of the cluster's files when it checked it.</summary>
internal sealed record DamagedRecord(string Cluster, ClusterId Id, string Hash) : CatalogRecord(Cluster, Id)
{
    public static string HashOf(LocationFile file) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(file)), 0, 8);

    protected override object[] Fields() => ["damaged", Hash];
}
