using Dapper;
using RestReplicas.Storage.Checkpoints;
using RestReplicas.Storage.Files;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Snapshots;

/// <summary>Prepares a new database for a node, before it becomes current.</summary>
internal static partial class SnapshotInstaller
{
    /// <summary>
    /// Saves the unapplied commands that are in the database but not in the snapshot to <paramref name="directory"/>. Returns their number.
    /// A failure is only logged.
    /// </summary>
    public static long SaveRolledBack(string database, string directory, StoredLog content, ILogger log)
    {
        try
        {
            using var connection = SqliteConnections.OpenReader(database);
            using var rows = new EntryReader(connection);
            var applied = connection.QuerySingle<long>("SELECT idx FROM applied");
            var removed = rows.Read(applied + 1, long.MaxValue).Where(entry => !content.Log.Contains(entry.Position));
            return RolledBackFile.Write(directory, removed);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException or SqliteException)
        {
            LogNotSaved(log, e);
            return 0;
        }
    }

    /// <summary>Turns a snapshot into this node's database, with the disk id and cluster of <paramref name="old"/>, and syncs it.</summary>
    public static void Complete(string database, string old, StoredLog content, HardState hard, bool keepsLog)
    {
        Finish(database, connection =>
        {
            using var attach = new SqliteStatement(connection, "ATTACH ?1 AS old");
            attach.Bind(1, old).Run();
            CheckCluster(connection, content);
            using (var transaction = connection.BeginTransaction())
            {
                CopyNode(connection, content, hard);
                if (keepsLog)
                {
                    CopyLog(connection, content.Applied);
                }

                transaction.Commit();
            }

            connection.Execute("DETACH old");
        });
    }

    /// <summary>
    /// Checks and syncs a copied database before it becomes current. Returns why its state is damaged; null if it is intact.
    /// </summary>
    public static string? CheckRebuilt(string database, string clusterName, CopyRun run)
    {
        string? damage = null;
        Finish(database, connection => SnapshotFile.WatchCheck(connection, run, () => Check(connection)));
        DatabaseFormat.Check(database, clusterName);
        return damage;

        void Check(SqliteConnection connection)
        {
            SnapshotFile.CheckPages(connection);
            try
            {
                SnapshotFile.CheckRows(connection);
            }
            catch (DamagedStateException e)
            {
                damage = e.Message;
            }
        }
    }

    /// <summary>
    /// Changes a database, and checks that a node can start from it. The file is then synced, and complete without its WAL.
    /// </summary>
    public static void Finish(string database, Action<SqliteConnection> change) => DurableFile.Edit(database, () =>
    {
        using var connection = SqliteConnections.OpenWriter(database, create: false);
        change(connection);
        StoreLoader.Read(connection);
        WalCopier.CheckpointFully(connection);
    });

    private static void CheckCluster(SqliteConnection connection, StoredLog content)
    {
        var own = connection.QuerySingle<byte[]?>("SELECT cluster FROM old.node");
        if (own is not null && content.Configuration is { } theirs && new Guid(own) != theirs.Cluster.Value)
        {
            throw new InvalidDataException("The snapshot belongs to another cluster.");
        }
    }

    private static void CopyNode(SqliteConnection connection, StoredLog content, HardState hard)
    {
        // The files may have formats of different levels.
        const string Columns = "only, cluster_name, disk, cluster, term, voted_for, starts, replacement";
        connection.Execute($"INSERT INTO main.node ({Columns}) SELECT {Columns} FROM old.node");
        NodeRow.SaveHardState(connection, hard);
        NodeRow.Change(connection, node => node with { Cluster = node.Cluster ?? content.Configuration?.Cluster.Value.ToByteArray() });
    }

    /// <summary>
    /// Copies the entries after the snapshot's position. The new database has not applied them, so their writes exist only in the log.
    /// <see cref="StoreLoader"/> therefore checks that they are intact.
    /// </summary>
    private static void CopyLog(SqliteConnection connection, Position at)
    {
        var term = connection.QuerySingleOrDefault<long>(
            "SELECT term FROM old.terms WHERE first <= @Index ORDER BY first DESC LIMIT 1", at);
        var last = connection.QuerySingle<long>("SELECT ifnull((SELECT max(idx) FROM old.log), (SELECT idx FROM old.base))");
        Ensure.That(term == at.Term.Value && last >= at.Index, "the log to keep contains the snapshot's position");
        connection.Execute("INSERT INTO main.log SELECT * FROM old.log WHERE idx > @Index", at);
        connection.Execute("INSERT INTO main.terms SELECT * FROM old.terms WHERE first > @Index", at);
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Commands that the snapshot does not contain could not be saved in rolled-back/.")]
    private static partial void LogNotSaved(ILogger logger, Exception exception);
}
