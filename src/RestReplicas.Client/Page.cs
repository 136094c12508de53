namespace RestReplicas.Client;

/// <summary>A part of the documents that match a query.</summary>
/// <param name="Items">The documents. There are as many as were asked for, except on the last page.</param>
/// <param name="ContinuationToken">
/// Pass it to <see cref="ReplicaQuery{T}.GetPageAsync"/> of the same query, with the same values, in any process. It is safe in a URL.
/// Null on the last page.
/// </param>
public sealed record Page<T>(IReadOnlyList<Document<T>> Items, string? ContinuationToken);
