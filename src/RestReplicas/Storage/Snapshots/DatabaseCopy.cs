using Dapper;
using RestReplicas.Common;
using RestReplicas.Storage.Files;
using RestReplicas.Storage.Idempotency;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Snapshots;

/// <summary>
/// Copies a single state of a database to a new file, without unused pages, while writes continue. The copy goes to the disk in small
/// parts, and is synced. If that fails, no file is left.
/// </summary>
internal sealed class DatabaseCopy(SqliteConnection source, string into, CopyRun run)
{
    public DatabaseCopy(SqliteConnection source, string into)
        : this(source, into, new CopyRun())
    {
    }

    /// <summary>The size of the copy (<see cref="CopySize"/>); null for the size of the source's used pages.</summary>
    public long? ExpectedBytes { get; init; }

    public void WriteAll()
    {
        using var file = DurableFile.Create(into, isPrivate: false);
        using var copy = new SqliteStatement(source, "VACUUM INTO ?1");
        try
        {
            Write(file, source, () => copy.Bind(1, into).Run());
        }
        finally
        {
            File.Delete($"{into}-journal"); // SQLite leaves it after a failed sync
        }

        file.Complete();
    }

    /// <summary>
    /// Leaves out the history, which can be larger than the documents. In the copy, each history that the database has counts as cut, so
    /// that the node that receives it warns.
    /// </summary>
    public void WriteWithoutHistory()
    {
        WriteTables(conditions: []);
        if (!FileFormat.Of(source).HasHistory)
        {
            return;
        }

        var histories = source.Query<string>("SELECT collection FROM histories WHERE collection <> ''");
        DurableFile.Edit(into, () =>
        {
            using var copy = SqliteConnections.OpenScratch(into);
            using var transaction = copy.BeginTransaction();
            copy.Execute("INSERT INTO histories SELECT @name, 0, idx + 1 FROM applied", histories.Select(name => new { name }));
            transaction.Commit();
        });
    }

    /// <summary>
    /// Leaves out the history and the log, because both may contain documents that were forgotten. Below
    /// <see cref="ClusterLevel.Erasure"/>, backups keep their log.
    /// </summary>
    /// <returns>False if the copy may lack an idempotency key, because a log entry is damaged.</returns>
    public bool WriteBackup()
    {
        if (!FileFormat.Of(source).HasErasure)
        {
            WriteTables(conditions: []);
            SnapshotFile.Strip(into);
            return true;
        }

        // Copy the end of the log. The latest idempotency keys are only in the log, and so are the last configuration and timestamp.
        const string LastSaved = "ifnull(min((SELECT max(last) FROM old.client_keys), (SELECT max(last) FROM old.relay_keys)), 0)";
        WriteTables(new()
        {
            ["log"] = $"WHERE idx >= {LastSaved} OR kind = {(int)EntryKind.Configuration}",
            ["outcomes"] = $"WHERE last >= {LastSaved}",
            ["erased"] = "WHERE FALSE",
        });
        SnapshotFile.Strip(into);
        var hasAllKeys = false;
        DurableFile.Edit(into, () => hasAllKeys = DropLog(into));
        return hasAllKeys;
    }

    /// <summary>
    /// Saves the idempotency keys of the log, and removes all else that may quote a document. The removed data is overwritten.
    /// </summary>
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

        // Delete without a condition, so that SQLite clears the table's first page. Deleting row by row leaves copies of rows there.
        connection.Run("DELETE FROM log; DELETE FROM outcomes");
        transaction.Commit();
        return hasAllKeys;
    }

    /// <summary>Copies all tables but those of the history.</summary>
    /// <param name="conditions">
    /// The conditions for the copied rows, by table. Even WHERE TRUE would make SQLite decode each row, and build the table's indexes
    /// again.
    /// </param>
    private void WriteTables(Dictionary<string, string> conditions)
    {
        if (!FileFormat.Of(source).HasHistory)
        {
            WriteAll();
            return;
        }

        using var file = DurableFile.Create(into);
        CopyTables(file, conditions);
        file.Complete();
    }

    private void CopyTables(DurableFile file, Dictionary<string, string> conditions)
    {
        using var copy = SqliteConnections.OpenScratch(into);
        copy.Execute("ATTACH @DataSource AS old", new { source.DataSource });
        CopyHeader(copy);
        copy.Execute("PRAGMA main.secure_delete = ON"); // rows that move to another page must leave nothing behind
        Write(file, copy, () =>
        {
            using var transaction = copy.BeginTransaction(deferred: true);
            var schema = copy.Query<(string Name, string Type, string Sql)>(
                "SELECT name, type, sql FROM old.sqlite_schema WHERE sql IS NOT NULL ORDER BY type DESC").AsList();
            schema.ForEach(part => copy.Execute(part.Sql));
            var tables = schema.Where(part => part.Type == "table").Select(part => part.Name);
            foreach (var name in tables.Where(table => !DatabaseFormat.History.Contains(table)))
            {
                copy.Execute($"INSERT INTO main.{name} SELECT * FROM old.{name} {conditions.GetValueOrDefault(name)}");
            }

            copy.Execute(DatabaseFormat.BeginHistory);
            transaction.Commit();
        });
    }

    /// <summary>Gives an empty database the page size, application id and format version of the source.</summary>
    private void CopyHeader(SqliteConnection copy)
    {
        var pragmas = "";
        foreach (var name in (string[])["page_size", "application_id", "user_version"])
        {
            var value = source.QuerySingle<long>($"PRAGMA {name}");
            pragmas += $"PRAGMA main.{name} = {value};";
        }

        copy.Run(pragmas);
    }

    private void Write(DurableFile file, SqliteConnection connection, Action statements)
    {
        run.Begin(CopySteps.Copying, ExpectedBytes ?? DatabaseSize.Of(source).Used);
        run.Watch(connection, file.WriteBackGrowth, statements);
        run.Advance(file.Length);
        run.Begin(CopySteps.Checking, totalBytes: 0);
    }
}
