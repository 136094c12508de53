namespace RestReplicas.Model.Lists;

/// <summary>A validated request for one page of a collection.</summary>
/// <param name="Filters">A document must match all of them.</param>
/// <param name="Order">The order of the whole list.</param>
/// <param name="After">The last position of the previous page; null for the first page.</param>
public sealed record DocumentQuery(string Collection, IReadOnlyList<Filter> Filters, QueryOrder Order, QueryPosition? After)
{
    /// <summary>The work that one document may take a query whose size does not limit it. A unit is about a nanosecond.</summary>
    public const long MaxDocumentWork = 300_000_000;

    public required QueryLimits Limits { get; init; }

    /// <summary>Whether the history includes documents that have expired since, so that a wrong expiry can be undone.</summary>
    public bool IncludesExpired { get; init; }

    /// <summary>Whether the query filters by <see cref="FieldPath.Valid"/>.</summary>
    public bool UsesSchema => Leaves.Any(leaf => leaf is Filter.FitsSchema);

    /// <summary>Checks a body, for <see cref="Filter.FitsSchema"/>; null if there is no schema.</summary>
    public Func<ReadOnlyMemory<byte>, bool>? FitsSchema { get; init; }

    /// <summary>The work that one document may take. More throws <see cref="RefusedQueryException"/>.</summary>
    public long DocumentWork { get; init; } = long.MaxValue;

    /// <summary>Whether all documents that match are counted, too.</summary>
    public bool IsCounted { get; init; }

    /// <summary>Whether a part of the answer is useless, so that no time is kept for one, and an aggregation needs no order.</summary>
    public bool MustBeWhole { get; init; }

    /// <summary>The number of matches to skip.</summary>
    public int Offset { get; init; }

    /// <summary>The number of ids after the page that are returned, too, if the plan finds them anyway.</summary>
    public int IdsAhead { get; init; }

    /// <summary>The point in time to read; null for the present.</summary>
    public PointInTime? At { get; init; }

    /// <summary>
    /// Whether a document is left out if its version at <see cref="At"/> was never stored, as below <see cref="ClusterLevel.AllVersions"/>.
    /// Otherwise such a state is refused.
    /// </summary>
    public bool AllowsGap { get; init; }

    /// <summary>
    /// If not null, the versions that this request has ended or created are listed. <see cref="At"/> is then its first entry.
    /// </summary>
    public RequestName? ChangedBy { get; init; }

    /// <summary>If not null, all stored versions of the document with this id are listed, the newest first.</summary>
    public string? VersionsOf { get; init; }

    /// <inheritdoc cref="Filter.Leaves"/>
    public IEnumerable<Filter> Leaves => Filters.SelectMany(filter => filter.Leaves);

    /// <summary>The number of conditions and values in the filters. The time for planning grows with it.</summary>
    public int Size =>
        Leaves.Sum(leaf => leaf is Filter.Field { Test: ValueTest.InRanges { Ranges.Count: > 1 and var count } } ? count : 1);

    /// <summary>Returns the same query for a state with a collation.</summary>
    public DocumentQuery WithCollation(Collation collation) =>
        this with
        {
            Filters = [.. Filters.Select(filter => filter.WithCollation(collation))],
            Order = Order with { Collation = collation },
        };
}

/// <summary>The position of a document in a list.</summary>
/// <param name="Keys">Keys of the values that the list is sorted by, cut to <see cref="ValueKey.MaxLength"/>.</param>
public sealed record QueryPosition(IReadOnlyList<byte[]> Keys, string Id)
{
    /// <summary>Whether the position is of an order with <see cref="Collation.Unicode"/>.</summary>
    public bool IsUnicode { get; init; }

    /// <summary>In the cursor of a bulk change, the position of its first step; null if the next step begins a request.</summary>
    public Position? FirstStep { get; init; }

    /// <summary>In the cursor of a bulk change, its record; null if it has none. The change continues where the record is.</summary>
    public RecordMark? Record { get; init; }

    /// <summary>Whether <see cref="Collation.Unicode"/> can move a document from one side of a key to the other.</summary>
    public static bool DependsOnCollation(byte[] key) =>
        InstantKey.Candidates.Contains(key) || key is [(byte)ValueKey.Kind.Missing or (byte)ValueKey.Kind.InArray];
}

public sealed record SortPath(FieldPath Path, bool Descending);

/// <summary>
/// Sorts by the values at some paths, then by id. The id is descending if the last path is. So every order has an exact
/// reverse, and no two documents have the same position.
/// </summary>
public sealed record QueryOrder(IReadOnlyList<SortPath> Paths) : IComparer<QueryPosition>
{
    public const int MaxPaths = 4;

    public Collation Collation { get; init; }

    /// <summary>The paths before the id.</summary>
    public IEnumerable<FieldPath> ValuePaths => Paths.Select(by => by.Path).TakeWhile(path => !path.Equals(FieldPath.Id));

    public bool IsDescending => Paths is [.., { Descending: true }];

    /// <summary>Whether the list is sorted by id, in ascending or descending order.</summary>
    public bool IsById => Paths is [] || Paths[0].Path.Equals(FieldPath.Id);

    public QueryPosition PositionOf(in ListedDocument document)
    {
        var keys = new byte[Paths.Count][];
        for (var i = 0; i < keys.Length; i++)
        {
            keys[i] = document.SortKeyAt(Paths[i].Path, Collation);
        }

        return PositionOf(keys, document.Id);
    }

    public QueryPosition PositionOf(byte[][] keys, string id) => new(keys, id) { IsUnicode = Collation >= Collation.Unicode };

    /// <summary>
    /// Whether the position belongs to this order. False if the cluster's level was raised since the previous page, and documents may
    /// have moved past the position.
    /// </summary>
    public bool Includes(QueryPosition position) =>
        position.IsUnicode == (Collation >= Collation.Unicode) || !position.Keys.Zip(Paths, MayBePassed).Contains(true);

    /// <summary>Whether a position follows <paramref name="after"/>, but not <paramref name="last"/>. Null is no bound.</summary>
    public bool IsBetween(QueryPosition position, QueryPosition? after, QueryPosition? last) =>
        (after is null || Compare(position, after) > 0) && (last is null || Compare(position, last) <= 0);

    /// <summary>Whether the first value of the sort alone shows that a document is not <see cref="IsBetween"/> two positions.</summary>
    public bool IsClearlyOutside(in ListedDocument document, QueryPosition? after, QueryPosition? last)
    {
        if (Paths is [] || (after is null && last is null))
        {
            return false;
        }

        var (path, isDescending) = Paths[0];
        var key = document.SortKeyAt(path, Collation);
        var direction = isDescending ? -1 : 1;
        return (after is not null && direction * key.AsSpan().SequenceCompareTo(after.Keys[0]) < 0)
            || (last is not null && direction * key.AsSpan().SequenceCompareTo(last.Keys[0]) > 0);
    }

    public int Compare(QueryPosition? x, QueryPosition? y)
    {
        for (var i = 0; i < Paths.Count; i++)
        {
            if (x!.Keys[i].AsSpan().SequenceCompareTo(y!.Keys[i]) is not 0 and var order)
            {
                return Paths[i].Descending ? -order : order;
            }
        }

        var byId = string.CompareOrdinal(x!.Id, y!.Id);
        return IsDescending ? -byId : byId;
    }

    private static bool MayBePassed(byte[] key, SortPath by) =>
        QueryPosition.DependsOnCollation(key)
        && (ValueKey.TextOf(key).IsEmpty ? ArrayCrossing.IsPossible(by.Path) : by.Path is { IsMetadata: false, IsFolded: false });
}
