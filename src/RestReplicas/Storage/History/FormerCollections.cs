namespace RestReplicas.Storage.History;

/// <summary>The collections that had documents in an earlier state.</summary>
/// <param name="Counts">Ordered by name. A count is null if its history is no longer stored, or if the counting has stopped.</param>
/// <param name="Stop">The reason why some collections were not counted; null if all were.</param>
public sealed record FormerCollections(PastState At, IReadOnlyList<(string Collection, long? Count)> Counts, QueryStop? Stop);
