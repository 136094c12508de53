using RestReplicas.Documents.Guard;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.BulkChanges;

namespace RestReplicas.Documents.Erasures;

/// <summary>A request to erase the history of all documents that have a matching version, and how far it has come.</summary>
/// <param name="start">The place of the request's cursor.</param>
/// <param name="mark">The record that the cursor leads to; null if there is none.</param>
public sealed class Erasure(ErasurePlace start, RecordMark? mark)
{
    private const int MaxPreviewed = 1000;
    private const int MaxErased = 100_000;

    private readonly BulkCounts _ofCursor = mark?.Counts ?? default;
    private BulkCounts _total = mark?.Counts ?? default;

    public required GuardedQuery Search { get; init; }

    public string Collection => Search.Query.Collection;

    /// <summary>The client's JSON, from which the other nodes parse the same query.</summary>
    public required ReadOnlyMemory<byte> Text { get; init; }

    public required bool IsPreview { get; init; }

    /// <summary>The key that leads to the record until the erasure is finished; null if a retry begins again.</summary>
    public KeyHash? Key { get; init; }

    /// <summary>Logs the ids of a step that has happened, or may have.</summary>
    public required Action<IReadOnlyList<string>, WriteResult> LogStep { get; init; }

    /// <inheritdoc cref="ErasurePlace.HasMatched"/>
    public bool HasMatched { get; private set; } = start.HasMatched;

    /// <inheritdoc cref="ErasurePlace.Position"/>
    public VersionPosition Position { get; private set; } = start.Position;

    /// <summary>The nodes that have missed a part of the search, also in the requests that this one continues.</summary>
    public SortedSet<string> Unsearched { get; } = new(start.Unsearched, StringComparer.Ordinal);

    /// <summary>The documents whose history this request has erased, or would erase.</summary>
    public SortedSet<string> Ids { get; } = new(StringComparer.Ordinal);

    /// <summary>The number of documents since the cursor whose history is erased, also by other attempts.</summary>
    public int Erased => IsPreview ? 0 : _total.Since(_ofCursor).Changed;

    /// <summary>The number of these documents whose current version matches, and stays.</summary>
    public int Current => _total.Since(_ofCursor).Kept;

    public bool IsComplete => Position == VersionPosition.End;

    public bool IsFull => Ids.Count >= (IsPreview ? MaxPreviewed : MaxErased);

    public ErasurePlace Place => new(Position, HasMatched, Unsearched);

    /// <summary>The record that the response's cursor leads to; null if there is none.</summary>
    public RecordMark? Mark => Record is { } version ? new RecordMark(version, _total) : null;

    /// <summary>The version of the erasure's record; null if none is known.</summary>
    internal RecordVersion? Record { get; set; } = mark?.Version;

    /// <summary>The result of the latest step that has erased something; null if there was none.</summary>
    internal WriteResult? LatestStep { get; set; }

    /// <summary>Returns the progress after some matches are erased.</summary>
    /// <param name="through">The position up to which all matches are then erased.</param>
    internal BulkProgress After(IReadOnlyList<VersionMatch> matches, VersionPosition through)
    {
        var place = new ByteWriter();
        new ErasurePlace(through, HasMatched || matches.Count > 0, Unsearched).Write(place);
        var added = matches.Where(match => !Ids.Contains(match.Id)).ToList();
        var counts = default(BulkCounts) with { Changed = added.Count, Kept = added.Count(match => match.IsCurrent) };
        return new BulkProgress(place.Written, _total.Add(counts), IsFinished: through == VersionPosition.End);
    }

    internal void AdvanceTo(BulkProgress progress)
    {
        var place = ErasurePlace.Read(new ByteReader(progress.Place));
        Position = place.Position;
        HasMatched = place.HasMatched;
        Unsearched.UnionWith(place.Unsearched);
        _total = progress.Counts;
    }

    /// <summary>False if the cluster was restored from a state before the request's cursor.</summary>
    internal bool CanContinueFrom(BulkRecord record) => record.Progress.Counts.Includes(_ofCursor);
}
