namespace RestReplicas.Client;

/// <summary>The result of <see cref="ReplicaCollection{T}.RestoreAsync"/>.</summary>
/// <param name="Restored">The number of restored documents.</param>
/// <param name="Changed">The number of documents that exist with other content. They were not changed.</param>
public sealed record RestoreResult(long Restored, long Changed)
{
    /// <summary>The number of documents that are still missing or unchanged, because they would break a unique index.</summary>
    public long Conflicts { get; init; }
}
