using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Past;

namespace RestReplicas.Storage.Indexes;

// The queries that read the documents of a list. The key of the index, if there is one, is the last column.
internal sealed partial class ListExecutor
{
    private const string Entries =
        $"{Columns}, e.key FROM index_entries e CROSS JOIN documents d ON d.number = e.document WHERE e.number = ?1 AND";

    internal const string ById = $"{Columns} FROM documents d WHERE d.collection = ?1 AND d.id >= CAST(?2 AS TEXT) AND d.id < CAST(?3 AS TEXT) ORDER BY d.id";
    internal const string ByIdDownwards = $"{ById} DESC";
    internal const string Ascending = $"{Entries} (e.key, e.id) > (?2, ?3) AND e.key < ?4 ORDER BY e.key, e.id";
    internal const string Downwards = $"{Entries} (e.key, e.id) < (?2, ?3) AND e.key >= ?4 ORDER BY e.key DESC, e.id DESC";
    internal const string AtKey = $"{Entries} e.key = ?2 AND e.id > ?3 ORDER BY e.id";
    internal const string CountEntries =
        "SELECT count(*) FROM (SELECT 1 FROM index_entries WHERE number = ?1 AND key >= ?2 AND key < ?3 LIMIT ?4)";

    /// <summary>Greater than every character of an id.</summary>
    private static ReadOnlySpan<byte> AboveIds => [byte.MaxValue];

    /// <param name="after">Where the previous page ended; null for the first page.</param>
    private IEnumerable<SqliteStatement> InOrder(ListPlan plan, bool descending, ListPosition? after) =>
        plan.Index is { } index ? InIndex(index, plan.Ranges, descending, after) : InCollection(plan.Ranges, descending, after?.Id);

    /// <summary>Returns where to continue in an index whose documents can be up to a day away from their place in the list.</summary>
    private ListPosition? ADayBefore(ListPosition? after) =>
        after is null ? null : after with { Keys = [query.Order.IsDescending ? InstantKey.DayAfter(after.Keys[0]) : InstantKey.DayBefore(after.Keys[0])] };

    /// <summary>Whether an index key is more than a day past a position in the list, so that all further documents belong after that position.</summary>
    private bool IsADayAfter(ReadOnlySpan<byte> key, ListPosition last) => query.Order.IsDescending
        ? key.SequenceCompareTo(InstantKey.DayBefore(last.Keys[0])) < 0
        : key.SequenceCompareTo(InstantKey.DayAfter(last.Keys[0])) > 0;

    private IEnumerable<SqliteStatement> InCollection(IReadOnlyList<KeyRange> ranges, bool descending, string? after)
    {
        if (after is not null)
        {
            var last = ValueKey.OfString(Encoding.UTF8.GetBytes(after));
            ranges = KeyRange.Intersect(ranges, [descending ? KeyRange.All with { To = last } : KeyRange.All with { From = ValueKey.Next(last) }]);
        }

        using var versions = At is null ? null : new VersionReader(connection);
        foreach (var (from, to) in descending ? ranges.Reverse() : ranges)
        {
            using var rows = new SqliteStatement(connection, At is null ? (descending ? ByIdDownwards : ById) : descending ? $"{VersionReader.Last} DESC" : VersionReader.Last);
            rows.Bind(1, query.Collection).Bind(2, ValueKey.TextOf(from)).Bind(3, ValueKey.TextOf(to) is { IsEmpty: false } end ? end : AboveIds);
            while (rows.Step())
            {
                yield return versions?.At(rows.Long(0), At!.Before.Index) ?? rows;
            }
        }
    }

    /// <summary>The versions of a document, the newest first.</summary>
    /// <param name="after">The position after which the page begins, by <c>.version</c>.</param>
    private IEnumerable<SqliteStatement> VersionsOf(string id, ListPosition? after)
    {
        using var rows = new SqliteStatement(connection, VersionReader.Last);
        using var versions = new VersionReader(connection);
        var name = Encoding.UTF8.GetBytes(id);
        if (!rows.Bind(1, query.Collection).Bind(2, name).Bind(3, (byte[])[.. name, 0]).Step())
        {
            yield break;
        }

        var before = after is { Keys: [var key] } ? ValueKey.TimeOf(key) : long.MaxValue;
        for (var row = versions.At(rows.Long(0), before); row is not null; row = versions.Before(row))
        {
            if (row.Long(3) < before)
            {
                yield return row;
            }
        }
    }

    private IEnumerable<SqliteStatement> InIndex(IndexDefinition index, IReadOnlyList<KeyRange> ranges, bool descending, ListPosition? after)
    {
        foreach (var (from, to) in descending ? ranges.Reverse() : ranges)
        {
            var (key, id) = (descending ? to : from, "");
            if (after is { Keys: [var last] })
            {
                var (beyond, within) = (last.AsSpan().SequenceCompareTo(to) >= 0, last.AsSpan().SequenceCompareTo(from) >= 0);
                if (descending ? !within : beyond)
                {
                    continue;
                }

                (key, id) = within && !beyond ? (last, after.Id) : (key, id);
            }

            foreach (var row in descending ? Rows(Downwards, index, key, id, from) : Rows(Ascending, index, key, id, to))
            {
                yield return row;
            }
        }
    }

    private IEnumerable<SqliteStatement> Rows(string sql, IndexDefinition index, byte[] key, string id, byte[] end)
    {
        using var rows = new SqliteStatement(connection, sql);
        rows.Bind(1, index.Number).Bind(2, key).Bind(3, id).Bind(4, end);
        while (rows.Step())
        {
            yield return rows;
        }
    }

    /// <summary>Reads the rows at some keys, merged in the order of ids. A document can have several of the keys, but is read once.</summary>
    private IEnumerable<SqliteStatement> AtKeys(IndexDefinition index, IReadOnlyList<KeyRange> keys, string after)
    {
        var open = new List<SqliteStatement>();
        var next = new PriorityQueue<SqliteStatement, string>(StringComparer.Ordinal);
        try
        {
            foreach (var key in keys)
            {
                var rows = new SqliteStatement(connection, AtKey);
                open.Add(rows);
                if (rows.Bind(1, index.Number).Bind(2, key.From).Bind(3, after).Step())
                {
                    next.Enqueue(rows, rows.Text(1));
                }
            }

            var last = "";
            while (next.TryDequeue(out var rows, out var id))
            {
                if (id != last)
                {
                    last = id;
                    yield return rows;
                }

                if (rows.Step())
                {
                    next.Enqueue(rows, rows.Text(1));
                }
            }
        }
        finally
        {
            open.ForEach(rows => rows.Dispose());
        }
    }
}
