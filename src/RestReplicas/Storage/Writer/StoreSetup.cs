using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Storage.Writer;

/// <summary>The arguments with which each store is opened.</summary>
public sealed record StoreSetup(DataDirectory Directory, StorageOptions Options, TimeProvider Time, ILogger<DatabaseWriter> Logger)
{
    /// <summary>True if the node bootstraps a cluster: the disk is then no longer marked as a replacement.</summary>
    public bool Bootstraps { get; init; }
}
