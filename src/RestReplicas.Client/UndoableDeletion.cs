namespace RestReplicas.Client;

/// <summary>The result of <see cref="ReplicaQuery{T}.DeleteUndoablyAsync"/>.</summary>
/// <param name="Deleted">The number of deleted documents.</param>
/// <param name="Request">
/// The name for <see cref="ReplicaCollection{T}.UndoAsync"/>. Null if nothing was changed.
/// </param>
public sealed record UndoableDeletion(long Deleted, string? Request);
