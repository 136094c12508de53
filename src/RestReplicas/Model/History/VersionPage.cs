namespace RestReplicas.Model.History;

/// <summary>A part of one node's search of all versions. Nodes send it to the leader as JSON.</summary>
/// <param name="Through">The position up to which the node has searched.</param>
public sealed record VersionPage(IReadOnlyList<VersionMatch> Matches, VersionPosition Through)
{
    /// <summary>The reason why these matches must not be erased; null if there is none.</summary>
    public RefusedFilter? Refusal { get; init; }
}

public sealed record RefusedFilter(string Parameter, string Why);

/// <param name="IsCurrent">Whether the version is the document as clients read it now.</param>
public sealed record VersionMatch(string Id, VersionPosition At, bool IsCurrent);
