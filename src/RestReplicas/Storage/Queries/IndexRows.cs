using RestReplicas.Storage.Queries.Planning;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Queries;

/// <summary>
/// Reads the rows in a slice of an index, sorted by its free paths and then by id, each in a direction of its own. Each row is valid until
/// the next one is read.
/// </summary>
/// <param name="descending">The direction of each free path, and last that of the id.</param>
internal sealed class IndexRows(SqliteConnection connection, IndexSlice slice, IReadOnlyList<bool> descending) : IComparer<QueryPosition>
{
    internal const string Ascending = $"{Rows} {AfterAscending}";
    internal const string Downwards = $"{Rows} {AfterDownwards}";
    internal const string OneRow = $"{Rows} AND e.key = ?2 AND e.id = ?3";
    internal const string FirstKey = "SELECT key FROM index_entries WHERE number = ?1 AND key >= ?2 AND key < ?3 ORDER BY key";
    internal const string LastKey = $"{FirstKey} DESC";

    private const string AfterAscending = "AND (e.key, e.id) > (?2, ?3) AND e.key < ?4 ORDER BY e.key, e.id";
    private const string AfterDownwards = "AND (e.key, e.id) < (?2, ?3) AND e.key >= ?4 ORDER BY e.key DESC, e.id DESC";
    private const string Entries = "SELECT e.key, e.id FROM index_entries e WHERE e.number = ?1";
    private const string Rows =
        $"SELECT {DocumentRow.Present}, e.key FROM index_entries e CROSS JOIN documents d ON d.number = e.document WHERE e.number = ?1";

    private readonly IndexPaths _paths = slice.Paths;

    /// <summary>The queries of a range. A merge reads only entries, because each of its many statements would hold a document.</summary>
    private (string Ascending, string Downwards) _queries = (Ascending, Downwards);

    /// <summary>Returns the key under which a row was found.</summary>
    public static ReadOnlySpan<byte> KeyOf(DocumentRow row) => row.Statement.Blob(DocumentRow.FirstAppended);

    /// <summary>Reads the rows in some ranges of a slice, each once, in no particular order.</summary>
    public static IEnumerable<DocumentRow> All(SqliteConnection connection, IndexSlice slice, IEnumerable<KeyRange> ranges)
    {
        var index = new IndexRows(connection, slice, descending: []);
        var rows = ranges.SelectMany(range => index.InRange(range, isDescending: false, after: null)).Select(ToRow);
        return slice.Paths.HasEach ? RowSet.Distinct(rows) : rows;
    }

    /// <param name="start">Null to read from the beginning.</param>
    public IEnumerable<DocumentRow> From(IndexStart? start)
    {
        // A filter for 10 also allows "10", which an index seldom has.
        var prefixes = slice.Prefixes is [_] ? slice.Prefixes : [.. slice.Prefixes.Where(HasEntries)];
        if (prefixes is [var only])
        {
            return Read(only, slice.Fixed, start).Select(ToRow);
        }

        _queries = ($"{Entries} {AfterAscending}", $"{Entries} {AfterDownwards}");
        return Merge(prefixes.Select(prefix => Read(prefix, slice.Fixed, start)));
    }

    public int Compare(QueryPosition? x, QueryPosition? y)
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

    private static DocumentRow ToRow(SqliteStatement row) => new(row);

    private bool HasEntries(byte[] prefix)
    {
        var keys = slice.Fixed == _paths.Count ? KeyRange.Of(prefix) : _paths.Within(prefix, slice.Fixed, KeyRange.All);
        using var first = connection.Rent(FirstKey);
        return first.Bind(1, slice.Number).Bind(2, keys.From).Bind(3, keys.To).Step();
    }

    /// <summary>Merges the entries of several prefixes. A document with an array can have several of them, but is read once.</summary>
    private IEnumerable<DocumentRow> Merge(IEnumerable<IEnumerable<SqliteStatement>> sources)
    {
        var open = sources.Select(entries => entries.GetEnumerator()).ToList();
        var next = new PriorityQueue<IEnumerator<SqliteStatement>, QueryPosition>(this);
        using var row = connection.Rent(OneRow);
        try
        {
            open.ForEach(Advance);
            string? lastId = null;
            while (next.TryDequeue(out var entries, out var position))
            {
                if (position.Id != lastId && row.Bind(1, slice.Number).Bind(2, entries.Current.Blob(0)).Bind(3, position.Id).Step())
                {
                    lastId = position.Id;
                    yield return new(row);
                }

                row.Reset();
                Advance(entries);
            }
        }
        finally
        {
            open.ForEach(entries => entries.Dispose());
        }

        void Advance(IEnumerator<SqliteStatement> entries)
        {
            if (entries.MoveNext())
            {
                next.Enqueue(entries, PositionOf(entries.Current));
            }
        }
    }

    private QueryPosition PositionOf(SqliteStatement entry)
    {
        var values = new byte[_paths.Count - slice.Fixed][];
        for (var i = 0; i < values.Length; i++)
        {
            values[i] = _paths.ValueIn(entry.Blob(0), slice.Fixed + i).ToArray();
        }

        return new(values, entry.Text(1));
    }

    /// <summary>Reads the rows whose keys begin with a prefix.</summary>
    /// <param name="part">The number of parts in the prefix.</param>
    private IEnumerable<SqliteStatement> Read(byte[] prefix, int part, IndexStart? start)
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
    private IEnumerable<SqliteStatement> ValueByValue(byte[] prefix, int part, KeyRange values, IndexStart? start)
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

    private IEnumerable<SqliteStatement> InRange(KeyRange keys, bool isDescending, (byte[] Key, string Id)? after)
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

        using var rows = connection.Rent(isDescending ? _queries.Downwards : _queries.Ascending);
        rows.Bind(1, slice.Number).Bind(2, key).Bind(3, id).Bind(4, isDescending ? keys.From : keys.To);
        while (rows.Step())
        {
            yield return rows;
        }
    }
}

/// <summary>Where <see cref="IndexRows"/> begins.</summary>
/// <param name="Values">The keys of the values at the free paths: of all paths with an id, otherwise of the first ones.</param>
/// <param name="Id">The id after which the rows begin; null to begin with the first row that has these values.</param>
internal sealed record IndexStart(byte[][] Values, string? Id);
