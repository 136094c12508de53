using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Storage.Writer;

/// <summary>The arguments with which each store is opened.</summary>
public sealed record StoreSetup(DataDirectory Directory, StorageOptions Options, TimeProvider Time, ILogger<DatabaseWriter> Logger)
{
    /// <summary>True if the node bootstraps a cluster: the disk is then no longer marked as a replacement.</summary>
    public bool Bootstraps { get; init; }

    /// <summary>The clock within transactions. Tests stop it, so that a busy machine cuts no transaction short.</summary>
    public TimeProvider TransactionTime { get; init; } = Time;
}
