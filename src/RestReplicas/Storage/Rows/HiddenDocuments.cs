using System.Collections.Immutable;
using Dapper;

namespace RestReplicas.Storage.Rows;

/// <summary>
/// Tells which documents are hidden, because they have expired or their collection was emptied, although their rows still exist. The leader
/// removes the rows in steps (<c>HiddenDocumentRemover</c>).
/// </summary>
/// <param name="Now">The timestamp of the last applied entry, so that all nodes agree.</param>
/// <param name="Emptied">
/// For each emptied collection, the index of the entry that emptied it. Documents from before that entry are hidden.
/// </param>
internal sealed record HiddenDocuments(long Now, ImmutableDictionary<string, long> Emptied)
{
    public static readonly HiddenDocuments None = new(0, ImmutableDictionary.Create<string, long>(StringComparer.Ordinal));

    public static HiddenDocuments Read(SqliteConnection connection)
    {
        var now = connection.QuerySingle<long>(
            "SELECT ifnull((SELECT timestamp FROM log WHERE idx = (SELECT idx FROM applied)), (SELECT timestamp FROM base))");
        if (!FileFormat.Of(connection).HasExpiry)
        {
            return new HiddenDocuments(now, None.Emptied);
        }

        var rows = connection.Query<(string Collection, long Index)>("SELECT collection, idx FROM removals WHERE at = 0");
        var emptied = rows.Select(row => KeyValuePair.Create(row.Collection, row.Index));
        return new HiddenDocuments(now, None.Emptied.AddRange(emptied));
    }

    public bool Contains(string collection, Position version, long? expiresAt) => expiresAt <= Now || WasEmptied(collection, version);

    /// <summary>
    /// Counts the expired documents whose rows still exist, by collection. Documents from before their collection was emptied do not count.
    /// </summary>
    public Dictionary<string, long> CountExpired(SqliteConnection connection)
    {
        if (!FileFormat.Of(connection).HasExpiry)
        {
            return [];
        }

        var rows = connection.Query<(string Collection, long Count)>(
            """
            SELECT collection, count(*) FROM removals r WHERE at BETWEEN 1 AND @Now
            AND idx > ifnull((SELECT idx FROM removals WHERE at = 0 AND collection = r.collection AND id = ''), 0) GROUP BY collection
            """,
            new { Now });
        return rows.ToDictionary(row => row.Collection, row => row.Count);
    }

    /// <summary>Whether <see cref="CountExpired"/> would read more than a thousand rows.</summary>
    public bool HasManyExpired(SqliteConnection connection) =>
        FileFormat.Of(connection).HasExpiry
        && connection.QueryFirstOrDefault<bool>("SELECT TRUE FROM removals WHERE at BETWEEN 1 AND @Now LIMIT 1 OFFSET 1000", new { Now });

    public bool WasEmptied(string collection, Position version) =>
        Emptied.TryGetValue(collection, out var index) && version.Index < index;
}
