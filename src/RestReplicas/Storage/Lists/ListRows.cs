using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Past;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Lists;

/// <summary>The queries that read the rows of a list. Each row is valid until the next one is read.</summary>
/// <param name="past">Null if only present documents are read.</param>
internal sealed class ListRows(SqliteConnection connection, string collection, PastView? past)
{
    internal const string ById = $"""
        SELECT {DocumentRow.Present} FROM documents d
        WHERE d.collection = ?1 AND d.id >= CAST(?2 AS TEXT) AND d.id < CAST(?3 AS TEXT) ORDER BY d.id
        """;

    internal const string ByIdDownwards = $"{ById} DESC";
    internal const string Ascending = $"{Entries} AND (e.key, e.id) > (?2, ?3) AND e.key < ?4 ORDER BY e.key, e.id";
    internal const string Downwards = $"{Entries} AND (e.key, e.id) < (?2, ?3) AND e.key >= ?4 ORDER BY e.key DESC, e.id DESC";
    internal const string AtKey = $"{Entries} AND e.key = ?2 AND e.id > ?3 ORDER BY e.id";

    private const string Entries =
        $"SELECT {DocumentRow.Present}, e.key FROM index_entries e CROSS JOIN documents d ON d.number = e.document WHERE e.number = ?1";

    /// <summary>Greater than every character of an id.</summary>
    private static readonly byte[] AboveIds = [byte.MaxValue];

    /// <summary>Returns the key under which a row was found. The row must come from an index.</summary>
    public static ReadOnlySpan<byte> IndexKeyOf(DocumentRow row) => row.Statement.Blob(DocumentRow.FirstAppended);

    /// <summary>Reads the ranges of a plan in the order of its index, or of ids.</summary>
    /// <param name="after">Where the previous page ended; null for the first page.</param>
    public IEnumerable<DocumentRow> InOrder(ListPlan plan, bool isDescending, ListPosition? after) => plan.Index is { } index
        ? InIndex(index, plan.Ranges, isDescending, after)
        : InCollection(plan.Ranges, isDescending, after?.Id);

    /// <summary>Reads all documents in the ranges of a plan, each once.</summary>
    public IEnumerable<DocumentRow> Candidates(ListPlan plan)
    {
        var rows = InOrder(plan, isDescending: false, after: null);
        return plan.Index is { Path.IsEach: true } ? rows.DistinctBy(row => row.Number) : rows;
    }

    /// <summary>Reads the versions of a document, the newest first.</summary>
    /// <param name="after">The position after which the page begins, by <c>.version</c>.</param>
    public IEnumerable<DocumentRow> VersionsOf(string id, ListPosition? after)
    {
        var before = after is { Keys: [var key] } ? ValueKey.TimeOf(key) : long.MaxValue;
        using var history = new HistoryReader(connection, collection);
        foreach (var row in history.VersionsOf(past!, id, before))
        {
            yield return row;
        }
    }

    /// <summary>
    /// Reads the rows at some keys, merged in the order of ids. A document can have several of the keys, but is read once.
    /// </summary>
    public IEnumerable<DocumentRow> AtKeys(IndexDefinition index, IReadOnlyList<KeyRange> keys, string afterId)
    {
        var open = new List<SqliteStatement>();
        var next = new PriorityQueue<SqliteStatement, string>(StringComparer.Ordinal);
        try
        {
            foreach (var key in keys)
            {
                var rows = new SqliteStatement(connection, AtKey);
                open.Add(rows);
                Advance(rows.Bind(1, index.Number).Bind(2, key.From).Bind(3, afterId));
            }

            var lastId = "";
            while (next.TryDequeue(out var rows, out var id))
            {
                if (id != lastId)
                {
                    lastId = id;
                    yield return new(rows);
                }

                Advance(rows);
            }
        }
        finally
        {
            open.ForEach(rows => rows.Dispose());
        }

        void Advance(SqliteStatement rows)
        {
            if (rows.Step())
            {
                next.Enqueue(rows, new DocumentRow(rows).Id);
            }
        }
    }

    private IEnumerable<DocumentRow> InCollection(IReadOnlyList<KeyRange> ranges, bool isDescending, string? afterId)
    {
        if (afterId is not null)
        {
            var last = ValueKey.OfString(Encoding.UTF8.GetBytes(afterId));
            var rest = isDescending ? KeyRange.All with { To = last } : KeyRange.All with { From = ValueKey.Next(last) };
            ranges = KeyRange.Intersect(ranges, [rest]);
        }

        using var history = past is null ? null : new HistoryReader(connection, collection);
        foreach (var range in isDescending ? ranges.Reverse() : ranges)
        {
            var from = ValueKey.TextOf(range.From).ToArray();
            var to = ValueKey.TextOf(range.To) is { IsEmpty: false } end ? end.ToArray() : AboveIds;
            foreach (var row in history?.At(past!, from, to, isDescending) ?? InIdRange(from, to, isDescending))
            {
                yield return row;
            }
        }
    }

    private IEnumerable<DocumentRow> InIdRange(byte[] from, byte[] to, bool isDescending)
    {
        using var rows = new SqliteStatement(connection, isDescending ? ByIdDownwards : ById);
        rows.Bind(1, collection).Bind(2, from).Bind(3, to);
        while (rows.Step())
        {
            yield return new(rows);
        }
    }

    private IEnumerable<DocumentRow> InIndex(IndexDefinition index, IReadOnlyList<KeyRange> ranges, bool isDescending, ListPosition? after)
    {
        foreach (var range in isDescending ? ranges.Reverse() : ranges)
        {
            if (StartIn(range, isDescending, after) is not { } start)
            {
                continue;
            }

            using var rows = new SqliteStatement(connection, isDescending ? Downwards : Ascending);
            rows.Bind(1, index.Number).Bind(2, start.Key).Bind(3, start.Id).Bind(4, isDescending ? range.From : range.To);
            while (rows.Step())
            {
                yield return new(rows);
            }
        }
    }

    /// <summary>Returns the index entry after which a range is read; null if earlier pages have passed the whole range.</summary>
    private static (byte[] Key, string Id)? StartIn(KeyRange range, bool isDescending, ListPosition? after)
    {
        var edge = (isDescending ? range.To : range.From, "");
        if (after is not { Keys: [var last] })
        {
            return edge;
        }

        var isBelow = last.AsSpan().SequenceCompareTo(range.From) < 0;
        var isAbove = last.AsSpan().SequenceCompareTo(range.To) >= 0;
        var isPassed = isDescending ? isBelow : isAbove;
        if (isPassed)
        {
            return null;
        }

        return isBelow || isAbove ? edge : (last, after.Id);
    }
}
