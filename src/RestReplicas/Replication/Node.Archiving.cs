using RestReplicas.Storage.Writer;

namespace RestReplicas.Replication;

/// <summary>Gives <c>Backups/LogArchiver</c> access to the log, and keeps the entries that are not archived yet.</summary>
public sealed partial class Node
{
    private long _keepLogAfter;

    /// <summary>The entries after this index may not be archived yet.</summary>
    internal long ArchivedThrough => Volatile.Read(ref _keepLogAfter);

    /// <summary>Keeps the log after this index, as far as <c>Storage:LogBytes</c> and the disk allow.</summary>
    internal void KeepLogAfter(long index)
    {
        Volatile.Write(ref _keepLogAfter, index);
        Store?.KeepAfter(index);
    }

    /// <summary>Null while the node restarts from its database.</summary>
    internal DatabaseWriter? Store => Volatile.Read(ref _store);
}
