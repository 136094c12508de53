using Dapper;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Snapshots;

/// <summary>
/// Estimates the size of a <see cref="DatabaseCopy"/>. SQLite does not say how many pages a table has, or how full they are, so the
/// estimate comes from the lengths of the rows. Like the copy, it reads beside the writer.
/// </summary>
internal static class CopySize
{
    /// <summary>
    /// The bytes of a row or index entry beside its columns: its place in the page, its length, its number and its header.
    /// </summary>
    private const int RowOverhead = 12;

    private const int PageHeaderBytes = 8;

    /// <summary>Whether the copy takes at most this many bytes. Reads no rows if a copy with the history would fit, too.</summary>
    public static bool FitsWithoutHistory(SqliteConnection connection, long bytes) =>
        DatabaseSize.Of(connection).Used <= bytes || WithoutHistory(connection) <= bytes;

    /// <summary>Returns the size in bytes. Reads the beginning of every row that is copied.</summary>
    public static long WithoutHistory(SqliteConnection connection) => Without(connection, DatabaseFormat.History);

    /// <inheritdoc cref="WithoutHistory"/>
    public static long Whole(SqliteConnection connection) => Without(connection, tables: []);

    /// <summary>Like <see cref="WithoutHistory"/>, for a backup right after the idempotency keys were saved.</summary>
    public static long OfBackup(SqliteConnection connection) => FileFormat.Of(connection).HasErasure
        ? Without(connection, [.. DatabaseFormat.History, "log", "outcomes"])
        : WithoutHistory(connection);

    /// <summary>Returns an upper bound, without reading rows, if that takes at most half of the room. Otherwise returns null.</summary>
    public static long? IfAmple(SqliteConnection connection, long room)
    {
        var used = DatabaseSize.Of(connection).Used;
        return used <= room / 2 ? used : null;
    }

    private static long Without(SqliteConnection connection, IReadOnlyList<string> tables)
    {
        var pageSize = connection.QuerySingle<long>("PRAGMA page_size");
        var trees = connection.Query<(string Name, string Table, bool IsIndex, bool IsPartial)>("""
            SELECT name, tbl_name, type = 'index', ifnull((SELECT partial FROM pragma_index_list(tbl_name) i WHERE i.name = s.name), 0)
            FROM sqlite_schema s
            """).AsList();
        var rows = trees
            // Partial indexes have only the log's configurations, and the names of deleted documents.
            .Where(tree => !tree.IsPartial && !tables.Contains(tree.Table))
            .Sum(tree => OfRows(connection, tree.Table, ColumnsOf(connection, tree.Name, tree.IsIndex), pageSize));
        return Math.Min(rows + (trees.Count * pageSize), DatabaseSize.Of(connection).Used); // even an empty table has a page
    }

    private static List<string> ColumnsOf(SqliteConnection connection, string name, bool isIndex)
    {
        var pragma = isIndex ? "pragma_index_info" : "pragma_table_info";
        return connection.Query<string>($"SELECT name FROM {pragma}(@name)", new { name }).AsList();
    }

    /// <summary>
    /// Estimates the size of a table's rows. A row fills whole pages, and its rest shares a page with other rests, without being split
    /// (https://sqlite.org/fileformat2.html#b_tree_pages). So a rest of a little more than half a page takes a whole one.
    /// </summary>
    private static long OfRows(SqliteConnection connection, string table, List<string> columns, long pageSize)
    {
        var length = string.Join(" + ", columns.Select(column => $"ifnull(octet_length({column}), 0)"));
        return (long)connection.QuerySingle<double>(
            $"""
            SELECT total(bytes / @usable + 1.0 / (@usable / max(bytes % @usable, 1))) * @pageSize
            FROM (SELECT {length} + {RowOverhead} AS bytes FROM {table})
            """,
            new { pageSize, usable = pageSize - PageHeaderBytes });
    }
}
