using Dapper;
using RestReplicas.Storage.Rows;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.History;

/// <summary>Finds the versions of documents, present and former ones alike. Each row is valid until the next one is read.</summary>
internal sealed class HistoryReader(SqliteConnection connection, string collection) : IDisposable
{
    private const string InRange = "collection = ?1 AND id >= CAST(?2 AS TEXT) AND id < CAST(?3 AS TEXT)";

    /// <summary>Selects the address of the last version of each present or deleted document in a range of ids.</summary>
    private const string LastVersions = $"""
        SELECT number, FALSE, id FROM documents WHERE {InRange}
        UNION ALL SELECT number, TRUE, id FROM versions WHERE deleted_at IS NOT NULL AND {InRange}
        ORDER BY id
        """;

    private readonly RowFinder _rows = new(connection, readsHistory: true);

    /// <summary>
    /// Returns who emptied a collection with the entry at an index; null if that is unknown, or the entry did something else.
    /// </summary>
    public static string? EmptierAt(SqliteConnection connection, long index) => !FileFormat.Of(connection).HasAuthors
        ? null
        : connection.QueryFirstOrDefault<string>("SELECT author FROM emptiers WHERE idx = @index", new { index });

    /// <summary>Returns the collections that may have had documents, by name, each with the index at which its history begins.</summary>
    public static List<(string Name, long First)> Collections(SqliteConnection connection) => connection.Query<(string, long)>(
        """
        SELECT name, max(first) FROM (
            SELECT name, 0 AS first FROM collections
            UNION ALL SELECT collection, 0 FROM emptied
            UNION ALL SELECT collection, first FROM histories WHERE collection <> '' AND collection NOT LIKE '%/%')
        GROUP BY name ORDER BY name
        """).AsList();

    /// <summary>
    /// Returns one version of each document in a range of ids: the one that the view shows, if it shows one. The caller tells the others
    /// by <see cref="HistoryView.Shows"/>, after it has counted them as read.
    /// </summary>
    /// <param name="from">The first id, in UTF-8.</param>
    /// <param name="to">The id after the last one.</param>
    public IEnumerable<DocumentRow> At(HistoryView view, byte[] from, byte[] to, bool isDescending)
    {
        foreach (var address in FindLastVersions(from, to, isDescending))
        {
            yield return LastShown(view, _rows.Read(address)) switch
            {
                null => _rows.Read(address),
                { } last when view.Steps is { } steps => SeekChanged(last, steps),
                { } last when view.State!.Before is { } before => Seek(last, before.Index),
                { } last => SeekTime(last, view.State.Bound.Time),
            };
        }
    }

    /// <summary>Returns the last stored version of each present, hidden or deleted document, from an id on.</summary>
    public IEnumerable<DocumentRow> LastVersionsFrom(string id) =>
        FindLastVersions(id is "" ? [0] : Encoding.UTF8.GetBytes(id), to: [byte.MaxValue], isDescending: false).Select(_rows.Read);

    /// <summary>Returns the versions of a document that were written before the entry with this index, the newest first.</summary>
    public IEnumerable<DocumentRow> VersionsOf(HistoryView view, string id, long before) =>
        FindLast(id) is { } stored && LastShown(view, stored) is { } last ? VersionsBefore(last, before) : [];

    /// <summary>Like <see cref="VersionsOf"/>, from a document's last version.</summary>
    public IEnumerable<DocumentRow> VersionsBefore(DocumentRow last, long before)
    {
        for (DocumentRow? next = Seek(last, before); next is { } row; next = Previous(row))
        {
            if (row.Version.Index < before)
            {
                yield return row;
            }
        }
    }

    /// <summary>Whether a former version was deleted or its collection emptied, and a new document has taken its id since.</summary>
    public bool IsIdReusedAfter(StoredDocument former)
    {
        if (FindLast(former.Id) is not { } last || last.Version == former.Version)
        {
            return false;
        }

        var next = Seek(last, former.End!.Value.Index + 1);
        var wasEmptied = next.Version == former.Version; // its row was removed by a later entry
        return wasEmptied || next.Meta.IsCreation;
    }

    /// <summary>
    /// Returns how a document ended that is gone; null if none of its versions is stored. A later life that has expired does not count.
    /// </summary>
    /// <param name="version">A former version of the document.</param>
    /// <param name="now">The timestamp of the last applied entry.</param>
    public DocumentEnd? FindEnd(string id, Position version, long now)
    {
        if (FindLast(id) is not { } last)
        {
            return null;
        }

        var end = new DocumentEnd(last.ReadLastChange(), last.EndsInExpiry(now));
        if (end.HasExpired && last.Meta.EarlierLife is { } life && LastOf(life) is { } earlier && version.Index <= earlier.Version.Index)
        {
            return new DocumentEnd(earlier.ReadLastChange(life.EndedAt), HasExpired: false);
        }

        return end;
    }

    public void Dispose() => _rows.Dispose();

    /// <summary>Returns the last stored version of a document; null if there is none.</summary>
    private DocumentRow? FindLast(string id)
    {
        var name = Encoding.UTF8.GetBytes(id);
        return FindLastVersions(name, [.. name, 0], isDescending: false).Select(_rows.Find).FirstOrDefault();
    }

    /// <summary>Returns the last version of a document that no expiry hides; null if there is none.</summary>
    private DocumentRow? LastShown(HistoryView view, DocumentRow last)
    {
        if (!view.HidesLife(last))
        {
            return last;
        }

        return last.Meta.EarlierLife is { } life ? LastOf(life) : null;
    }

    private DocumentRow? LastOf(EarlierLife life) => _rows.Find(RowAddress.OfFormer(life.LastVersion));

    private IEnumerable<RowAddress> FindLastVersions(byte[] from, byte[] to, bool isDescending)
    {
        using var rows = new SqliteStatement(connection, isDescending ? $"{LastVersions} DESC" : LastVersions);
        rows.Bind(1, collection).Bind(2, from).Bind(3, to);
        while (rows.Step())
        {
            yield return new(Number: rows.Long(0), IsFormer: rows.Long(1) != 0);
        }
    }

    /// <summary>Returns the previous version; null if it is not stored.</summary>
    private DocumentRow? Previous(DocumentRow row)
    {
        var number = VersionTrail.Last(row.Meta.Trail);
        return number == 0 ? null : _rows.Find(RowAddress.OfFormer(number));
    }

    /// <summary>
    /// Returns the version that a request has created, or else the newest one that it has ended and has not written itself: below
    /// <see cref="ClusterLevel.BulkRecords"/>, a part that was sent twice has changed its documents twice. Otherwise returns another one.
    /// </summary>
    private DocumentRow SeekChanged(DocumentRow last, RequestSteps steps)
    {
        var row = Seek(last, steps.Last + 1);
        while (row.Version.Index >= steps.First && !steps.HaveCreated(row) && (!steps.HaveEnded(row) || steps.Include(row.Version.Index)))
        {
            // Skip the versions that others have written and replaced since the step before.
            var written = row.Version.Index;
            var step = steps.LastThrough(written);
            row = Seek(row, step + 1);
            if (row.Version.Index <= step && row.Version.Index < written)
            {
                continue;
            }

            var address = row.Address;
            if (Previous(row) is not { } older)
            {
                return _rows.Read(address);
            }

            row = older;
        }

        return row;
    }

    /// <summary>Follows the trail to the last version that was written before a time. If there is none, returns a later one.</summary>
    private DocumentRow SeekTime(DocumentRow row, long time)
    {
        while (row.UpdatedAt >= time)
        {
            var address = row.Address;
            if (FindEarlier(VersionTrail.Links(row.Meta.Trail), time) is not { } older)
            {
                return _rows.Read(address);
            }

            row = older;
        }

        return row;
    }

    /// <summary>Returns the oldest linked version that was not written before a time, or else the previous one.</summary>
    /// <param name="links">The numbers of the versions, the oldest first.</param>
    private DocumentRow? FindEarlier(long[] links, long time)
    {
        foreach (var number in links)
        {
            if (_rows.Find(RowAddress.OfFormer(number)) is { } older && (older.UpdatedAt >= time || number == links[^1]))
            {
                return older;
            }
        }

        return null;
    }

    /// <summary>Follows the trail from a version to the one that existed before an entry. If there was none, returns a later one.</summary>
    private DocumentRow Seek(DocumentRow row, long index)
    {
        var address = row.Address;
        while (VersionTrail.Find(row.Meta.Trail, index) is var number and not 0)
        {
            if (_rows.Find(RowAddress.OfFormer(number)) is not { } older)
            {
                return _rows.Read(address); // the older version was forgotten
            }

            row = older;
            address = RowAddress.OfFormer(number);
        }

        return row;
    }
}
