namespace RestReplicas.Backups.Planning;

/// <summary>
/// The position and the time of a log entry, which together identify it. A position alone does not: after disks were put back to an earlier
/// state, the cluster gives the same positions to other entries.
/// </summary>
internal readonly record struct EntryStamp(Position Position, DateTime At)
{
    public long Index => Position.Index;

    public static EntryStamp Of(Entry entry) => new(entry.Position, Times.Of(entry.Timestamp));

    /// <summary>Whether one log can have both entries, this one first or as the same entry. Terms and times never fall in a log.</summary>
    public bool CanPrecede(EntryStamp later) =>
        Index == later.Index ? this == later : Index < later.Index && Position.Term <= later.Position.Term && At <= later.At;

    public override string ToString() => $"{Position}, of {Times.Text(At)}";
}
