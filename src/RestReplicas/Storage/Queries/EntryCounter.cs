using RestReplicas.Storage.Queries.Planning;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Queries;

/// <summary>Counts the entries of indexes inside SQLite, in pieces between which other queries get their turns.</summary>
internal sealed class EntryCounter(SqliteConnection connection, string collection, QueryBudget budget)
{
    internal const string CountEntries = $"SELECT count(*) FROM (SELECT 1 {Entries} LIMIT ?5)";
    internal const string SkipEntries = $"SELECT key, id {Entries} ORDER BY key, id LIMIT 1 OFFSET ?5";

    private const string CountOfKey = $"SELECT count(*) FROM (SELECT 1 {OfKey} LIMIT ?5)";
    private const string SkipOfKey = $"SELECT key, id {OfKey} ORDER BY id LIMIT 1 OFFSET ?5";
    private const string CountIds = $"SELECT count(*) FROM (SELECT 1 {Ids} LIMIT ?5)";
    private const string SkipIds = $"SELECT id, '' {Ids} ORDER BY id LIMIT 1 OFFSET ?5";
    private const string Entries = "FROM index_entries WHERE number = ?1 AND (key, id) >= (?2, ?3) AND key < ?4";
    private const string OfKey = "FROM index_entries WHERE number = ?1 AND key = ?2 AND id >= ?3";
    private const string Ids = "FROM documents WHERE collection = ?1 AND id >= CAST(?2 AS TEXT) AND id < CAST(?4 AS TEXT)";

    private const char BelowIdCharacters = '\u0001';
    private const int Piece = 8192;

    /// <summary>Most ranges are short, and counting finds their end in one pass.</summary>
    private const int FirstPiece = 1024;

    private const int EntryCost = 100;
    private const int RangeCost = 1000;

    public bool HasEntries(long index, IEnumerable<KeyRange> ranges) =>
        ranges.Any(range => CountPiece(index, range, fromId: "", most: 1) > 0);

    /// <summary>Returns the number of a source's entries; null if there are more than <paramref name="most"/>, or time is over.</summary>
    public long? Count(SearchSource source, long most)
    {
        var entries = source is SearchSource.OfIndex(var slice, _)
            ? Count(slice.Number, slice.Ranges, most + 1)
            : Count(index: null, ((SearchSource.OfIds)source).Ranges.Select(QueryRows.BoundsOf), most + 1);
        return entries > most || budget.Stop is not null ? null : entries;
    }

    /// <summary>Counts up to <paramref name="most"/>, or until the query must stop.</summary>
    /// <param name="index">Null for the ids of the collection.</param>
    public long Count(long? index, IEnumerable<KeyRange> ranges, long most)
    {
        long entries = 0;
        foreach (var range in ranges.TakeWhile(_ => entries < most && budget.Stop is null))
        {
            var first = CountPiece(index, range, fromId: "", Math.Min(most - entries, FirstPiece));
            entries += first < FirstPiece ? first : CountInPieces(index, range, most - entries);
        }

        return entries;
    }

    /// <summary>Counts the entries of one key that follow an id, until the query must stop.</summary>
    /// <returns>Also the id of the last counted entry; null if all are counted.</returns>
    public (long Entries, string? LastId) CountAfter(long index, KeyRange key, string lastId)
    {
        long entries = 0;
        do
        {
            var fromId = lastId + BelowIdCharacters;
            using var skip = connection.Rent(SkipOfKey);
            if (!Bind(skip, index, key, fromId, Piece - 1).Step())
            {
                return (entries + CountPiece(index, key, fromId, Piece), null);
            }

            lastId = skip.Text(1);
            entries += Piece;
            budget.CountWork(Piece * EntryCost);
        }
        while (budget.Stop is null);

        return (entries, lastId);
    }

    /// <summary>One key has queries of its own, because SQLite compares the pair of key and id again for each entry.</summary>
    private static (string Count, string Skip) QueriesOf(long? index, KeyRange range) => index switch
    {
        null => (CountIds, SkipIds),
        _ when range.IsPoint => (CountOfKey, SkipOfKey),
        _ => (CountEntries, SkipEntries),
    };

    private long CountInPieces(long? index, KeyRange rest, long most)
    {
        long entries = 0;
        var fromId = "";
        while (entries < most && budget.Stop is null)
        {
            var piece = Math.Min(Piece, most - entries);
            using var skip = connection.Rent(QueriesOf(index, rest).Skip);
            if (!Bind(skip, index, rest, fromId, piece).Step())
            {
                return entries + CountPiece(index, rest, fromId, piece);
            }

            rest = rest with { From = skip.Blob(0).ToArray() };
            fromId = skip.Text(1);
            entries += piece;
            budget.CountWork(piece * EntryCost);
        }

        return entries;
    }

    private long CountPiece(long? index, KeyRange range, string fromId, long most)
    {
        using var count = connection.Rent(QueriesOf(index, range).Count);
        Bind(count, index, range, fromId, most).Step();
        var entries = count.Long(0);
        budget.CountWork(RangeCost + (entries * EntryCost));
        return entries;
    }

    private SqliteStatement Bind(SqliteStatement statement, long? index, KeyRange range, string fromId, long entries)
    {
        var ofTable = index is { } number ? statement.Bind(1, number) : statement.Bind(1, collection);
        return ofTable.Bind(2, range.From).Bind(3, fromId).Bind(4, range.To).Bind(5, entries);
    }
}
