namespace RestReplicas.Model.BulkChanges;

/// <summary>The part of a cursor that leads to the record of a bulk change: the record's version and counts when it was issued.</summary>
/// <param name="PatchHash">A hash of the change's patch, because the counts are true only for that patch; 0 if it has none.</param>
public sealed record RecordMark(RecordVersion Version, BulkCounts Counts, int PatchHash = 0);

/// <summary>One state of the record of a bulk change.</summary>
/// <param name="Created">The entry that created the record, and so identifies it.</param>
/// <param name="Advanced">The entry that wrote this state.</param>
public readonly record struct RecordVersion(Position Created, Position Advanced)
{
    /// <summary>Returns the version that an entry makes.</summary>
    /// <param name="before">Null if the entry creates the record.</param>
    public static RecordVersion After(RecordVersion? before, Position entry) => new(before?.Created ?? entry, entry);
}
