using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

/// <summary>
/// Refuses a page whose order is wrong, because a sort compares only the beginning of a long string. Strings with the same beginning are
/// neighbours in the list, so the first page that has one of them finds the others.
/// </summary>
/// <param name="query">The query of the page, with the collation of its order.</param>
/// <param name="read">Executes another query.</param>
internal sealed class SortTies(DocumentQuery query, Func<DocumentQuery, QueryResult> read)
{
    private QueryResult? _stopped;

    /// <summary>Reads another page of the same list, which may have a kept sort; null if it has none.</summary>
    public Func<DocumentQuery, QueryResult>? ReadList { get; init; }

    private QueryOrder Reversed =>
        query.Order with { Paths = [.. query.Order.Paths.Select(by => by with { Descending = !by.Descending })] };

    /// <summary>Returns the page, or else the result of a search for neighbours that had to stop.</summary>
    /// <exception cref="RefusedQueryException">Two strings tie although they differ.</exception>
    public QueryResult Check(QueryResult.Page page)
    {
        foreach (var (part, path) in query.Order.ValuePaths.Index())
        {
            var cut = page.Items.Where(item => IsCut(item, path)).ToList();
            foreach (var (item, next) in cut.Zip(cut.Skip(1)))
            {
                Compare(item, next, part);
            }

            if (cut is [var first, ..] && first.Id == page.Items[0].Id && query.Offset > 0)
            {
                CompareWithOthers(first, Reversed, part);
            }

            var endsInCut = cut is [.., var last] && last.Id == page.Items[^1].Id && page.Next is not null;
            if (endsInCut && NextMayTie(page.Items[^1], part) && !WasChecked(page, part))
            {
                CompareWithOthers(page.Items[^1], query.Order, part);
            }
        }

        return _stopped ?? page;
    }

    private static byte[] WholeKey(ReadOnlySpan<byte> key, FieldPath path) =>
        path.IsFolded ? ValueKey.OfString(FoldedText.Of(ValueKey.TextOf(key))) : key.ToArray();

    private static byte[] WholeKey(StoredDocument document, FieldPath path) => WholeKey(document.ToListed().KeyAt(path), path);

    private static bool IsCut(StoredDocument document, FieldPath path) =>
        document.ToListed().SortKeyAt(path, Collation.Plain) is { Length: ValueKey.MaxLength } and [(byte)ValueKey.Kind.String, ..];

    /// <summary>Returns a filter for at least the documents with a sort key; null if the key is not the stored value.</summary>
    private static Filter.Field? Tying(StoredDocument document, FieldPath path, byte[] key)
    {
        var isPlain = path is { IsFolded: false, IsMetadata: false } && !InstantKey.MayBeInstant(key);
        var range = IsCut(document, path) ? KeyRange.WithPrefix(key) : KeyRange.Of(key);
        return isPlain && key is [(byte)ValueKey.Kind.Number or (byte)ValueKey.Kind.String, ..]
            ? new(path, new ValueTest.InRanges([range]))
            : null;
    }

    private QueryPosition PositionOf(StoredDocument document) => query.Order.PositionOf(document.ToListed());

    private bool Ties(StoredDocument one, StoredDocument other, int part) =>
        PositionOf(one).Keys.Take(part + 1).SequenceEqual(PositionOf(other).Keys.Take(part + 1), ValueKey.Comparer);

    /// <summary>Looks at the next document of the list. Without an index, a search for ties reads the whole collection.</summary>
    private bool NextMayTie(StoredDocument document, int part) =>
        ReadList?.Invoke(OneAfter(PositionOf(document))) is not QueryResult.Page { Items: [var next] } || Ties(next, document, part);

    private DocumentQuery OneAfter(QueryPosition position) =>
        query with { After = position, Offset = 0, IsCounted = false, MustBeWhole = true, Limits = query.Limits with { Documents = 1 } };

    /// <summary>Whether the ties of the last document began on an earlier page, which has searched them all.</summary>
    private bool WasChecked(QueryResult.Page page, int part) =>
        query.After is not null
        && Ties(page.Items[0], page.Items[^1], part)
        && FindNext(page.Items[0], Reversed, part, []) is { } earlier
        && Ties(earlier, page.Items[0], part);

    private void CompareWithOthers(StoredDocument document, QueryOrder order, int part)
    {
        var path = order.Paths[part].Path;
        var hasSameString = new Filter.Field(path.Plain, new IsSame(WholeKey(document, path), path));
        if (FindNext(document, order, part, [new Filter.Negation(hasSameString)]) is { } other)
        {
            Compare(document, other, part);
        }
    }

    /// <summary>Returns the next match in an order, at least if it ties with the document.</summary>
    private StoredDocument? FindNext(StoredDocument document, QueryOrder order, int part, Filter[] filters)
    {
        var position = PositionOf(document);
        var tying = Enumerable.Range(0, part + 1).Select(each => Tying(document, order.Paths[each].Path, position.Keys[each]));
        var result = read(OneAfter(position) with { Filters = [.. tying.OfType<Filter>(), .. filters, .. query.Filters], Order = order });
        if (result is QueryResult.Page { Items: [var next] })
        {
            return next;
        }

        _stopped ??= result.Stop is null ? null : new QueryResult.NeedsIndex(Building: null, result.Cost) { Stop = result.Stop };
        return null;
    }

    private void Compare(StoredDocument one, StoredDocument other, int part)
    {
        var path = query.Order.Paths[part].Path;
        if (Ties(one, other, part) && !WholeKey(one, path).AsSpan().SequenceEqual(WholeKey(other, path)))
        {
            throw new RefusedQueryException(
                "sort",
                $"A sort compares only the first {ValueKey.MaxLength - 1} bytes of a string, and the documents '{one.Id}' and "
                + $"'{other.Id}' differ in '{path}' only after those. Sort by a shorter field, or sort the results yourself.");
        }
    }

    private sealed record IsSame(byte[] Key, FieldPath Path) : ValueTest.TextSearch(Text: [])
    {
        public override bool Finds(ReadOnlySpan<byte> key) => WholeKey(key, Path).AsSpan().SequenceEqual(Key);
    }
}
