using RestReplicas.Storage.Constraints;

namespace RestReplicas.Storage.Indexes;

/// <param name="Version">The position of the entry that defined the index.</param>
/// <param name="Progress">How much of the index is built, from 0 to 1; null if it is complete and in use.</param>
public sealed record StoredIndex(string Name, IReadOnlyList<string> Paths, Position Version, double? Progress)
{
    /// <summary>Null for a plain index.</summary>
    public StoredUniqueness? Unique { get; init; }
}

/// <param name="Progress">The fraction of the documents that is checked, from 0 to 1.</param>
/// <param name="BrokenBy">The documents because of which the index has failed, if it has.</param>
public sealed record StoredUniqueness(UniqueDefinition Definition, ConstraintState State, double Progress, IReadOnlyList<string> BrokenBy);
