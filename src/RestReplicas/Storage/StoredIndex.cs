namespace RestReplicas.Storage;

/// <param name="Version">The position of the entry that defined the index.</param>
/// <param name="Progress">How much of the index is built, from 0 to 1; null if it is complete and in use.</param>
public sealed record StoredIndex(string Name, IReadOnlyList<string> Paths, Position Version, double? Progress);
