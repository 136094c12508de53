using Dapper;
using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Idempotency;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.State;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Snapshots;

/// <summary>Snapshots are databases with committed state only: <c>node</c> is empty, and the log ends at the applied entry.</summary>
internal static class SnapshotFile
{
    /// <summary>Steps of SQLite's virtual machine between two checks: about a millisecond.</summary>
    private const int StepsBetweenChecks = 10_000;

    private const int ChunkBytes = 1 << 20;

    /// <summary>
    /// Copies a single state of a database, without unused pages, while writes continue. The copy is not synced.
    /// <paramref name="check"/> is called regularly, and can throw to cancel the copy.
    /// </summary>
    public static void Copy(SqliteConnection connection, string into, Action check) => RunChecked(connection, into, check, () =>
    {
        using var copy = new SqliteStatement(connection, "VACUUM INTO ?1");
        copy.Bind(1, into).Run();
    });

    /// <summary>
    /// Copies a single state like <see cref="Copy"/>, but without the history, which can be larger than the documents. In the copy, each
    /// history that the database has counts as cut, so that the node that receives it warns.
    /// </summary>
    public static void CopyWithoutHistory(SqliteConnection connection, string into, Action check)
    {
        CopyTables(connection, into, check, rowsOf: _ => "TRUE");
        if (!FileFormat.Of(connection).HasHistory)
        {
            return;
        }

        var histories = connection.Query<string>("SELECT collection FROM histories WHERE collection <> ''");
        using var copy = SqliteConnections.OpenScratch(into);
        using var transaction = copy.BeginTransaction();
        copy.Execute("INSERT INTO histories SELECT @name, 0, idx + 1 FROM applied", histories.Select(name => new { name }));
        transaction.Commit();
    }

    /// <summary>
    /// Copies a single state for a backup: without the history, and without the log, because both may contain documents that were
    /// forgotten. Below <see cref="ClusterLevel.Erasure"/>, backups keep their log.
    /// </summary>
    /// <returns>False if the copy may lack an idempotency key, because a log entry is damaged.</returns>
    public static bool CopyForBackup(SqliteConnection connection, string into, Action check)
    {
        if (!FileFormat.Of(connection).HasErasure)
        {
            CopyTables(connection, into, check, rowsOf: _ => "TRUE");
            Strip(into);
            return true;
        }

        // The latest idempotency keys are only in the log, and so are the last configuration and timestamp.
        const string LastSaved = "ifnull(min((SELECT max(last) FROM old.client_keys), (SELECT max(last) FROM old.relay_keys)), 0)";
        CopyTables(connection, into, check, rowsOf: table => table switch
        {
            "log" => $"idx >= {LastSaved} OR kind = {(int)EntryKind.Configuration}",
            "outcomes" => $"last >= {LastSaved}",
            "erased" => "FALSE",
            _ => "TRUE",
        });
        Strip(into);
        return DropLog(into);
    }

    /// <summary>Saves the idempotency keys of the log, and removes all else that may quote a document. It is overwritten.</summary>
    /// <returns>Whether all keys could be read.</returns>
    private static bool DropLog(string file)
    {
        using var connection = SqliteConnections.OpenScratch(file);
        connection.Execute("PRAGMA secure_delete = ON");
        using var transaction = connection.BeginTransaction();
        var log = new LogTable(connection);
        var hasAllKeys = true;
        if (log.LastIndex > log.Base)
        {
            hasAllKeys = IdempotencyKeys.SaveReadable(connection);
            log.TrimThrough(log.LastIndex);
        }

        BackupKeys.RemoveDetails(connection);

        // Deleting rows one by one leaves copies of some in the table's first page. Without a condition, SQLite clears that page.
        connection.Run("DELETE FROM log; DELETE FROM outcomes");
        transaction.Commit();
        return hasAllKeys;
    }

    /// <param name="rowsOf">Returns the condition for the rows of a table that are copied.</param>
    private static void CopyTables(SqliteConnection connection, string into, Action check, Func<string, string> rowsOf)
    {
        if (!FileFormat.Of(connection).HasHistory)
        {
            Copy(connection, into, check);
            return;
        }

        PrivateFile.Create(into).Dispose();
        using var copy = SqliteConnections.OpenScratch(into);
        copy.Execute("ATTACH @DataSource AS old", new { connection.DataSource });
        CopyHeader(connection, copy);
        copy.Execute("PRAGMA main.secure_delete = ON"); // rows that move to another page must leave nothing behind
        RunChecked(copy, into, check, () =>
        {
            using var transaction = copy.BeginTransaction(deferred: true);
            var schema = copy.Query<(string Name, string Type, string Sql)>(
                "SELECT name, type, sql FROM old.sqlite_schema WHERE sql IS NOT NULL ORDER BY type DESC").AsList();
            schema.ForEach(part => copy.Execute(part.Sql));
            var tables = schema.Where(part => part.Type == "table").Select(part => part.Name);
            foreach (var name in tables.Where(table => !DatabaseFormat.History.Contains(table)))
            {
                copy.Execute($"INSERT INTO main.{name} SELECT * FROM old.{name} WHERE {rowsOf(name)}");
            }

            copy.Execute(DatabaseFormat.BeginHistory);
            transaction.Commit();
        });
    }

    /// <summary>Gives an empty database the page size, application id and format version of another one.</summary>
    private static void CopyHeader(SqliteConnection source, SqliteConnection copy)
    {
        var pragmas = "";
        foreach (var name in (string[])["page_size", "application_id", "user_version"])
        {
            var value = source.QuerySingle<long>($"PRAGMA {name}");
            pragmas += $"PRAGMA main.{name} = {value};";
        }

        copy.Run(pragmas);
    }

    /// <summary>The copy waits for the disk at each check, so that it never has more than a small part in the disk's queue.</summary>
    private static void RunChecked(SqliteConnection connection, string into, Action check, Action copy)
    {
        using var writeBack = new GrowingFile(into);
        Exception? refusal = null;
        sqlite3_progress_handler(
            connection.Handle,
            StepsBetweenChecks,
            _ =>
            {
                try
                {
                    check();
                    writeBack.WriteNewPart();
                    return 0;
                }
                catch (Exception e)
                {
                    refusal = e;
                    return 1;
                }
            },
            null);
        try
        {
            copy();
        }
        catch (SqliteException) when (refusal is not null)
        {
            throw refusal;
        }
    }

    /// <summary>Turns a copy into a snapshot: deletes the disk id, term and vote, and the entries that are not applied.</summary>
    public static void Strip(string file)
    {
        // No journal is needed, because the file is deleted if this fails. Deleted data is overwritten.
        using var connection = SqliteConnections.OpenScratch(file);
        connection.Run("""
            PRAGMA secure_delete = ON;
            BEGIN;
            DELETE FROM node;
            DELETE FROM log WHERE idx > (SELECT idx FROM applied);
            DELETE FROM outcomes WHERE last > (SELECT idx FROM applied);
            DELETE FROM terms WHERE first > (SELECT idx FROM applied);
            COMMIT;
            """);
    }

    /// <summary>Throws <see cref="InvalidDataException"/> if the file is damaged, or is not the expected snapshot.</summary>
    public static StoredLog Check(string file, Snapshot? expected = null)
    {
        try
        {
            Require(expected is null || new FileInfo(file).Length == expected.Bytes, "its length differs");
            using var connection = SqliteConnections.OpenReader(file);
            DatabaseFormat.CheckFormat(connection, file);
            Require(connection.QuerySingle<long>("SELECT count(*) FROM node") == 0, "it contains the term and vote of a disk");
            var content = ReadContent(connection);
            Require(expected is null || content.Applied == expected.At, "its position differs");
            Require(expected is null || content.Digest == expected.Digest, "its digest differs");
            return content;
        }
        catch (Exception e)
            when (e is SqliteException or StartupException or DamagedStateException or DamagedEntryException or FileNotFoundException)
        {
            throw new InvalidDataException($"'{file}' is not a valid snapshot: {e.Message}", e);
        }
    }

    /// <summary>Checks the structure of the database.</summary>
    public static void CheckPages(SqliteConnection connection)
    {
        var result = connection.QueryFirst<string>("PRAGMA quick_check(1)");
        Require(result == "ok", result);
    }

    /// <summary>
    /// Checks all rows against their hashes, and the hashes against the digest. Throws <see cref="DamagedStateException"/>.
    /// </summary>
    public static void CheckRows(SqliteConnection connection)
    {
        using var pass = new StateCheckPass(connection);
        while (!pass.IsDone)
        {
            pass.Advance(long.MaxValue, _ => []);
        }
    }

    /// <summary>SHA-256, lower-case hexadecimal.</summary>
    public static string Checksum(string file, CancellationToken cancellation)
    {
        using var stream = File.OpenRead(file);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var chunk = new byte[ChunkBytes];
        var read = stream.Read(chunk);
        while (read > 0)
        {
            cancellation.ThrowIfCancellationRequested();
            hash.AppendData(chunk.AsSpan(0, read));
            read = stream.Read(chunk);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    private static StoredLog ReadContent(SqliteConnection connection)
    {
        CheckPages(connection);
        var content = StoreLoader.ReadLog(connection);
        Require(content.Log.Last == content.Applied, "its log does not end at the applied entry");
        using var rows = new EntryReader(connection);
        StoreLoader.CheckEntries(rows, content.Log.Base, content.Log);
        CheckRows(connection);
        return content;
    }

    private static void Require(bool isValid, string damage)
    {
        if (!isValid)
        {
            throw new InvalidDataException($"The snapshot is damaged: {damage}.");
        }
    }
}
