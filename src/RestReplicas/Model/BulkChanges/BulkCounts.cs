namespace RestReplicas.Model.BulkChanges;

/// <summary>The numbers of documents that a bulk change has passed, by what became of them.</summary>
/// <param name="Changed">The documents that were deleted, patched or restored, or whose history was erased.</param>
/// <param name="Skipped">The documents that the operation could not change.</param>
/// <param name="Kept">The documents that a restore of deleted documents, or an erasure, leaves because they still exist.</param>
/// <param name="Invalid">The documents that do not fit the schema.</param>
/// <param name="Conflicts">The documents that were left out because they would break a unique index.</param>
public readonly record struct BulkCounts(int Changed, int Skipped, int Kept, int Invalid, int Conflicts)
{
    /// <summary>The changed documents that were deleted. An undo both deletes and restores.</summary>
    public int Deleted { get; init; }

    public BulkCounts Add(BulkCounts more) => Combine(more, sign: 1);

    public BulkCounts Since(BulkCounts start) => Combine(start, sign: -1);

    /// <summary>Whether these counts can have grown from others.</summary>
    public bool Includes(BulkCounts start) =>
        Since(start) is { Changed: >= 0, Skipped: >= 0, Kept: >= 0, Invalid: >= 0, Conflicts: >= 0, Deleted: >= 0 };

    private BulkCounts Combine(BulkCounts other, int sign) => new()
    {
        Changed = Changed + (sign * other.Changed),
        Skipped = Skipped + (sign * other.Skipped),
        Kept = Kept + (sign * other.Kept),
        Invalid = Invalid + (sign * other.Invalid),
        Conflicts = Conflicts + (sign * other.Conflicts),
        Deleted = Deleted + (sign * other.Deleted),
    };
}
