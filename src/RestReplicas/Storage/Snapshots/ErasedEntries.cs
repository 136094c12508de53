using Dapper;
using RestReplicas.Storage.Files;
using RestReplicas.Storage.Idempotency;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Snapshots;

/// <summary>Keeps erased versions out of a compacted database. Its log has them in the entries before the last erasure.</summary>
internal static class ErasedEntries
{
    /// <summary>Whether the history still has erased versions. The writer removes them step by step.</summary>
    public static bool AreInHistory(SqliteConnection connection) =>
        FileFormat.Of(connection).HasHistory && connection.QuerySingle<bool>("SELECT EXISTS (SELECT 1 FROM forgotten)");

    /// <summary>Whether the log has entries after this index that come before an erasure.</summary>
    public static bool AreInLogAfter(SqliteConnection connection, long index) => ErasureTable.ReadLastIndex(connection) - 1 > index;

    /// <summary>Trims the log of a new copy through its last erasure, and overwrites what it removes.</summary>
    /// <param name="keepAfter">The entries after this index stay, because they are not archived yet.</param>
    /// <exception cref="InvalidDataException">A damaged entry may have an idempotency key. The copy must not be used.</exception>
    public static void TrimIn(string copy, long keepAfter) => DurableFile.Edit(copy, () =>
    {
        using var connection = SqliteConnections.OpenScratch(copy);
        var log = new LogTable(connection);
        var through = Math.Min(ErasureTable.ReadLastIndex(connection), keepAfter);
        if (through <= log.Base)
        {
            return;
        }

        connection.Execute("PRAGMA secure_delete = ON");
        using var transaction = connection.BeginTransaction();
        if (!IdempotencyKeys.SaveReadable(connection))
        {
            throw new InvalidDataException("An entry of its log is damaged.");
        }

        log.TrimThrough(through);
        var erasures = new ErasureTable(connection);
        erasures.Load();
        erasures.TrimThrough(through);
        Rewrite(connection, "log");
        Rewrite(connection, "outcomes");
        transaction.Commit();
    });

    /// <summary>Deleting row by row leaves copies of rows in the pages that stay. Only a deletion without a condition clears all.</summary>
    private static void Rewrite(SqliteConnection connection, string table) => connection.Run($"""
        CREATE TABLE remaining AS SELECT * FROM {table};
        DELETE FROM {table};
        INSERT INTO {table} SELECT * FROM remaining;
        DROP TABLE remaining
        """);
}
