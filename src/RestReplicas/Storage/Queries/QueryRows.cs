using RestReplicas.Storage.History;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Queries;

/// <summary>Reads the rows of a collection without an index. Each row is valid until the next one is read.</summary>
/// <param name="view">Null if only present documents are read.</param>
internal sealed class QueryRows(SqliteConnection connection, string collection, HistoryView? view, RangeScanner scanner)
{
    private const string ById = $"SELECT {DocumentRow.Present} FROM documents d WHERE d.collection = ?1 AND d.id = CAST(?2 AS TEXT)";

    private const string Expired = $"""
        SELECT {DocumentRow.Present} FROM removals r LEFT JOIN documents d ON r.collection = ?1 AND d.collection = ?1 AND d.id = r.id
        WHERE r.at BETWEEN 1 AND ?2
        """;

    /// <summary>Greater than every character of an id.</summary>
    private static readonly byte[] AboveIds = [byte.MaxValue];

    /// <summary>The first id of a range of keys, and the one before which it ends, in UTF-8.</summary>
    public static KeyRange BoundsOf(KeyRange ids) =>
        new(ValueKey.TextOf(ids.From).ToArray(), ValueKey.TextOf(ids.To) is { IsEmpty: false } end ? end.ToArray() : AboveIds);

    /// <summary>Reads the versions of a document, the newest first.</summary>
    /// <param name="after">The position after which the page begins, by <c>.version</c>.</param>
    public IEnumerable<DocumentRow> VersionsOf(string id, QueryPosition? after)
    {
        var before = after is { Keys: [var key] } ? ValueKey.TimeOf(key) : long.MaxValue;
        using var history = new HistoryReader(connection, collection);
        foreach (var row in history.VersionsOf(view!, id, before))
        {
            yield return row;
        }
    }

    /// <summary>Reads ranges of ids, in their order.</summary>
    /// <param name="afterId">The id after which the rows begin; null for all.</param>
    public IEnumerable<DocumentRow> InRanges(IReadOnlyList<KeyRange> ranges, bool isDescending, string? afterId)
    {
        if (afterId is not null)
        {
            var last = ValueKey.OfString(Encoding.UTF8.GetBytes(afterId));
            var rest = isDescending ? KeyRange.All with { To = last } : KeyRange.All with { From = ValueKey.Next(last) };
            ranges = KeyRange.Intersect(ranges, [rest]);
        }

        var bounds = (isDescending ? ranges.Reverse() : ranges).Select(BoundsOf);
        if (view is not null)
        {
            return InHistory(bounds, isDescending);
        }

        return bounds.SelectMany(ids => scanner.Read(new ScanRange.OfIds(collection, ids.From, ids.To, isDescending)));
    }

    /// <summary>Reads the row of a document, if it has one.</summary>
    /// <param name="id">In UTF-8.</param>
    public IEnumerable<DocumentRow> WithId(byte[] id) =>
        view is null ? Present(id) : InHistory([new KeyRange(id, ValueKey.Next(id))], isDescending: false);

    /// <summary>
    /// Reads the documents that have expired, and are not removed yet. Each one of another collection gives a row that does not exist, so
    /// that the caller can count its work.
    /// </summary>
    public IEnumerable<DocumentRow> ExpiredAt(long now)
    {
        if (!FileFormat.Of(connection).HasExpiry)
        {
            yield break;
        }

        using var rows = connection.Rent(Expired);
        rows.Bind(1, collection).Bind(2, now);
        while (rows.Step())
        {
            yield return new(rows);
        }
    }

    private IEnumerable<DocumentRow> Present(byte[] id)
    {
        using var row = connection.Rent(ById);
        if (row.Bind(1, collection).Bind(2, id).Step())
        {
            yield return new(row);
        }
    }

    private IEnumerable<DocumentRow> InHistory(IEnumerable<KeyRange> bounds, bool isDescending)
    {
        using var history = new HistoryReader(connection, collection);
        foreach (var row in bounds.SelectMany(ids => history.At(view!, ids.From, ids.To, isDescending)))
        {
            yield return row;
        }
    }
}
