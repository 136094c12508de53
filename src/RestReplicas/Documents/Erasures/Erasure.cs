using RestReplicas.Replication.Pending;

namespace RestReplicas.Documents.Erasures;

/// <summary>A request to erase the history of all documents that have a matching version, and how far it has come.</summary>
public sealed class Erasure
{
    private const int MaxPreviewed = 1000;
    private const int MaxErased = 100_000;

    public required GuardedQuery Search { get; init; }

    public string Collection => Search.Query.Collection;

    /// <summary>The client's JSON, from which the other nodes parse the same query.</summary>
    public required ReadOnlyMemory<byte> Text { get; init; }

    public required bool IsPreview { get; init; }

    /// <summary>Whether a match was erased, also before the cursor. The filters are then judged no more.</summary>
    public required bool HasMatched { get; set; }

    /// <summary>Records the ids of a step that has happened, or may have.</summary>
    public required Action<IReadOnlyList<string>, WriteResult> Record { get; init; }

    /// <summary>The position up to which all matches are erased.</summary>
    public required VersionPosition Position { get; set; }

    /// <summary>The nodes that have missed a part of the search, also in the requests that this one continues.</summary>
    public required SortedSet<string> Unsearched { get; init; }

    /// <summary>The documents whose history is erased, or would be.</summary>
    public SortedSet<string> Ids { get; } = new(StringComparer.Ordinal);

    /// <summary>The number of these documents whose current version matches, and stays.</summary>
    public int Current { get; set; }

    public bool IsComplete => Position == VersionPosition.End;

    internal bool IsFull => Ids.Count >= (IsPreview ? MaxPreviewed : MaxErased);

    /// <summary>The result of the latest step; null if there was none.</summary>
    internal WriteResult? LatestStep { get; set; }
}
