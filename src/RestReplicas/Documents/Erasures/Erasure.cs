using RestReplicas.Replication.Pending;

namespace RestReplicas.Documents.Erasures;

/// <summary>A request to erase the history of all documents that have a matching version, and how far it has come.</summary>
public sealed class Erasure
{
    private const int MaxPreviewed = 1000;
    private const int MaxErased = 100_000;

    private int _erasedEarlier;

    public required GuardedQuery Search { get; init; }

    public string Collection => Search.Query.Collection;

    /// <summary>The client's JSON, from which the other nodes parse the same query.</summary>
    public required ReadOnlyMemory<byte> Text { get; init; }

    public required bool IsPreview { get; init; }

    /// <summary>The key under which a retry finds where this request has ended; null if it begins again.</summary>
    public IdempotencyKey? ResumeKey { get; init; }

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

    /// <summary>The number of documents whose history is erased, also by earlier attempts.</summary>
    public int Erased => IsPreview ? 0 : _erasedEarlier + Ids.Count;

    /// <summary>The number of these documents whose current version matches, and stays.</summary>
    public int Current { get; set; }

    public bool IsComplete => Position == VersionPosition.End;

    /// <summary>Whether all nodes were searched to the end.</summary>
    public bool IsWhole => IsComplete && Unsearched.Count == 0;

    public bool IsFull => Ids.Count >= (IsPreview ? MaxPreviewed : MaxErased);

    /// <summary>The result of the latest step; null if there was none.</summary>
    internal WriteResult? LatestStep { get; set; }

    /// <summary>After the end, a retry begins again, because it is meant to search the nodes that were missed.</summary>
    internal ErasureResumePoint ToResumePoint() => IsComplete
        ? new(VersionPosition.Start, HasMatched, Unsearched: [], IsWhole ? 0 : Erased, Current: 0)
        : new(Position, HasMatched, [.. Unsearched], Erased, Current);

    internal void ResumeAt(ErasureResumePoint point)
    {
        Position = point.Position;
        HasMatched = point.HasMatched;
        Unsearched.UnionWith(point.Unsearched);
        _erasedEarlier = point.Erased;
        Current = point.Current;
    }
}

/// <summary>Where an unfinished attempt of an erasure has ended.</summary>
internal sealed record ErasureResumePoint(VersionPosition Position, bool HasMatched, string[] Unsearched, int Erased, int Current);
