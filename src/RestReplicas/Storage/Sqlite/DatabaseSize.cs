using Dapper;

namespace RestReplicas.Storage.Sqlite;

/// <summary>
/// The size of a database, including its WAL's changes. The file never shrinks: pages of deleted rows stay in it, and are used again.
/// </summary>
/// <param name="Used">The bytes in pages that have content. A copy takes no more than that.</param>
/// <param name="Unused">The bytes in free pages.</param>
internal readonly record struct DatabaseSize(long Used, long Unused)
{
    /// <summary>Reads only the database's header.</summary>
    public static DatabaseSize Of(SqliteConnection connection)
    {
        var (pages, unused, pageSize) = connection.QuerySingle<(long, long, long)>(
            "SELECT page_count, freelist_count, page_size FROM pragma_page_count, pragma_freelist_count, pragma_page_size");
        return new((pages - unused) * pageSize, unused * pageSize);
    }
}
