using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Lists;

/// <summary>
/// Reads the rows in a slice of an index, sorted by its free paths and then by id, each in a direction of its own. Each row is valid until
/// the next one is read.
/// </summary>
/// <param name="descending">The direction of each free path, and last that of the id.</param>
internal sealed class IndexRows(SqliteConnection connection, IndexSlice slice, IReadOnlyList<bool> descending) : IComparer<ListPosition>
{
    internal const string Ascending = $"{Entries} AND (e.key, e.id) > (?2, ?3) AND e.key < ?4 ORDER BY e.key, e.id";
    internal const string Downwards = $"{Entries} AND (e.key, e.id) < (?2, ?3) AND e.key >= ?4 ORDER BY e.key DESC, e.id DESC";
    internal const string FirstKey = "SELECT key FROM index_entries WHERE number = ?1 AND key >= ?2 AND key < ?3 ORDER BY key";
    internal const string LastKey = $"{FirstKey} DESC";

    private const string Entries =
        $"SELECT {DocumentRow.Present}, e.key FROM index_entries e CROSS JOIN documents d ON d.number = e.document WHERE e.number = ?1";

    private readonly IndexPaths _paths = slice.Paths;

    /// <summary>Returns the key under which a row was found.</summary>
    public static ReadOnlySpan<byte> KeyOf(DocumentRow row) => row.Statement.Blob(DocumentRow.FirstAppended);

    /// <summary>Reads all rows of a slice, each once, in no particular order.</summary>
    public static IEnumerable<DocumentRow> All(SqliteConnection connection, IndexSlice slice)
    {
        var index = new IndexRows(connection, slice, descending: []);
        var rows = slice.Ranges.SelectMany(range => index.InRange(range, isDescending: false, after: null));
        return slice.Paths.HasEach ? rows.DistinctBy(row => row.Number) : rows;
    }

    /// <param name="start">Null to read from the beginning.</param>
    public IEnumerable<DocumentRow> From(IndexStart? start) => slice.Prefixes is [var only]
        ? Read(only, slice.Fixed, start)
        : Merge(slice.Prefixes.Select(prefix => Read(prefix, slice.Fixed, start)));

    public int Compare(ListPosition? x, ListPosition? y)
    {
        for (var i = 0; i < x!.Keys.Count; i++)
        {
            if (x.Keys[i].AsSpan().SequenceCompareTo(y!.Keys[i]) is not 0 and var order)
            {
                return descending[i] ? -order : order;
            }
        }

        return descending[^1] ? string.CompareOrdinal(y!.Id, x.Id) : string.CompareOrdinal(x.Id, y!.Id);
    }

    /// <summary>Merges the rows of several prefixes. A document with an array can have several of the prefixes, but is read once.</summary>
    private IEnumerable<DocumentRow> Merge(IEnumerable<IEnumerable<DocumentRow>> sources)
    {
        var open = sources.Select(rows => rows.GetEnumerator()).ToList();
        var next = new PriorityQueue<IEnumerator<DocumentRow>, ListPosition>(this);
        try
        {
            open.ForEach(Advance);
            string? lastId = null;
            while (next.TryDequeue(out var rows, out var position))
            {
                if (position.Id != lastId)
                {
                    lastId = position.Id;
                    yield return rows.Current;
                }

                Advance(rows);
            }
        }
        finally
        {
            open.ForEach(rows => rows.Dispose());
        }

        void Advance(IEnumerator<DocumentRow> rows)
        {
            if (rows.MoveNext())
            {
                next.Enqueue(rows, PositionOf(rows.Current));
            }
        }
    }

    private ListPosition PositionOf(DocumentRow row)
    {
        var values = new byte[_paths.Count - slice.Fixed][];
        for (var i = 0; i < values.Length; i++)
        {
            values[i] = _paths.ValueIn(KeyOf(row), slice.Fixed + i).ToArray();
        }

        return new(values, row.Id);
    }

    /// <summary>Reads the rows whose keys begin with a prefix.</summary>
    /// <param name="part">The number of parts in the prefix.</param>
    private IEnumerable<DocumentRow> Read(byte[] prefix, int part, IndexStart? start)
    {
        var isDescending = descending[part - slice.Fixed];
        var after = EntryBefore(prefix, part, start, isDescending);
        if (part == _paths.Count)
        {
            return InRange(KeyRange.Of(prefix), isDescending, after);
        }

        var allowed = (part == slice.Fixed ? slice.Next : null) ?? [KeyRange.All];
        var ranges = isDescending ? allowed.Reverse() : allowed;
        var hasOneDirection = descending.Skip(part - slice.Fixed).All(direction => direction == isDescending);
        return hasOneDirection
            ? ranges.SelectMany(values => InRange(_paths.Within(prefix, part, values), isDescending, after))
            : ranges.SelectMany(values => ValueByValue(prefix, part, values, start));
    }

    /// <summary>Reads the rows of each value separately, because what follows the value is sorted in the other direction.</summary>
    private IEnumerable<DocumentRow> ValueByValue(byte[] prefix, int part, KeyRange values, IndexStart? start)
    {
        var isDescending = descending[part - slice.Fixed];
        var first = start is { Values: [var startValue, ..] } ? startValue : null;
        var rest = first is null ? values : values.Remaining(first, isDescending);
        while (FirstValue(prefix, part, rest, isDescending) is { } value)
        {
            var inner = first is not null && value.AsSpan().SequenceEqual(first) ? start! with { Values = start.Values[1..] } : null;
            foreach (var row in Read(_paths.Append(prefix, part, value), part + 1, inner))
            {
                yield return row;
            }

            rest = isDescending ? rest with { To = value } : rest with { From = ValueKey.Next(value) };
        }
    }

    private byte[]? FirstValue(byte[] prefix, int part, KeyRange values, bool isDescending)
    {
        var keys = _paths.Within(prefix, part, values);
        using var first = connection.Rent(isDescending ? LastKey : FirstKey);
        if (!first.Bind(1, slice.Number).Bind(2, keys.From).Bind(3, keys.To).Step())
        {
            return null;
        }

        var value = _paths.ValueIn(first.Blob(0), part);
        return values.Contains(value) ? value.ToArray() : throw new DamagedIndexException(slice.Number);
    }

    /// <summary>Returns the key and id after which the rows of a prefix are read; null to read all of them.</summary>
    private (byte[] Key, string Id)? EntryBefore(byte[] prefix, int part, IndexStart? start, bool isDescending)
    {
        if (start is null or { Values: [], Id: null })
        {
            return null;
        }

        var key = prefix;
        var whole = start.Id is null ? start.Values.Length - 1 : start.Values.Length;
        for (var i = 0; i < whole; i++)
        {
            key = _paths.Append(key, part + i, start.Values[i]);
        }

        if (start.Id is not null)
        {
            return (key, start.Id);
        }

        var group = _paths.Within(key, part + whole, KeyRange.Of(start.Values[^1]));
        return (isDescending ? group.To : group.From, "");
    }

    private IEnumerable<DocumentRow> InRange(KeyRange keys, bool isDescending, (byte[] Key, string Id)? after)
    {
        var (key, id) = (isDescending ? keys.To : keys.From, "");
        if (after is { } entry && keys.Contains(entry.Key))
        {
            (key, id) = entry;
        }
        else if (after is { } outside && (outside.Key.AsSpan().SequenceCompareTo(keys.From) < 0) == isDescending)
        {
            yield break; // earlier pages have passed the whole range
        }

        using var rows = connection.Rent(isDescending ? Downwards : Ascending);
        rows.Bind(1, slice.Number).Bind(2, key).Bind(3, id).Bind(4, isDescending ? keys.From : keys.To);
        while (rows.Step())
        {
            yield return new(rows);
        }
    }
}

/// <summary>Where <see cref="IndexRows"/> begins.</summary>
/// <param name="Values">The keys of the values at the free paths: of all paths with an id, otherwise of the first ones.</param>
/// <param name="Id">The id after which the rows begin; null to begin with the first row that has these values.</param>
internal sealed record IndexStart(byte[][] Values, string? Id);
