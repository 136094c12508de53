namespace RestReplicas.Model.BulkChanges;

/// <summary>The operation of a bulk change. The numbers are stored.</summary>
public enum BulkKind : byte
{
    Deletion = 0,
    Patch = 1,
    Restore = 2,
    Erasure = 3,
}
