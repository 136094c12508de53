namespace RestReplicas.Storage.DataDirectories;

/// <summary>The kinds of work that write to the database. <see cref="SpaceMonitor"/> says which of them may run.</summary>
internal enum StorageWork
{
    /// <summary>Saving and applying entries, terms and votes.</summary>
    Commit,
    TrimLog,
    TrimHistory,
    BuildIndexes,
    Repair,
}
