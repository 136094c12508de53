namespace RestReplicas.Replication;

// After the database or its WAL was deleted, the store stays open until the process ends, because it may be the last copy of the data.
public sealed partial class Node
{
    /// <summary>The path of the file that is gone; null if there is none.</summary>
    internal string? LostFile => _directory.Files.Lost;

    /// <summary>Stops the replica for good, so that this node neither votes nor acknowledges entries.</summary>
    internal void Retire() => Post(() => StopReplica("a file of its database is gone"));
}
