namespace RestReplicas.Model.BulkChanges;

/// <summary>What a bulk change does to its documents. The numbers are stored.</summary>
public enum BulkKind : byte
{
    Deletion = 0,
    Patch = 1,
    Restore = 2,
    Erasure = 3,
}
