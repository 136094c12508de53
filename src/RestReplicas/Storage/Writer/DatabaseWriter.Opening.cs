using RestReplicas.Storage.Checkpoints;
using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Writer;

// Opens the file, or says why a node cannot start from it.
public sealed partial class DatabaseWriter
{
    /// <inheritdoc cref="StorageThread.Open"/>
    /// <param name="wake">Called on any thread when the store may have new work.</param>
    internal static DatabaseWriter Open(StoreSetup setup, Action wake)
    {
        var file = setup.Directory.Database;
        SqliteConnection? connection = null;
        try
        {
            var disk = new SpaceMonitor(setup.Directory, setup.Options, setup.Logger);
            AnnounceLongRecovery(file, setup.Logger);
            connection = SqliteConnections.OpenWriter(file, create: false);
            SyncFile(connection, disk);
            if (setup.Bootstraps)
            {
                using var transaction = connection.BeginTransaction();
                NodeRow.Change(connection, node => node with { Replacement = 0 });
                transaction.Commit();
            }

            // Only the end of a checkpoint waits for readers. Saves are delayed meanwhile, so limit the wait.
            connection.Run("PRAGMA busy_timeout = 20");
            setup.Directory.Files.Watch(file);
            return new(setup, connection, disk, wake);
        }
        catch (Exception e)
        {
            // The cause is read from the connection, so the connection must still be open.
            var isCausedByFile = e is SqliteException or IOException or InvalidDataException or JsonException;
            var refusal = isCausedByFile ? DamageEvidence.Refusal(file, e, connection?.Handle) : null;
            setup.Directory.Files.StopWatching();
            connection?.Dispose();
            if (refusal is not null)
            {
                throw refusal;
            }

            throw;
        }
    }

    private static void AnnounceLongRecovery(string file, ILogger logger)
    {
        const long QuickMebibytes = 16;
        if (new FileInfo($"{file}-wal") is { Exists: true } wal && wal.Length >> 20 is > QuickMebibytes and var mebibytes)
        {
            LogRecovering(logger, mebibytes);
        }
    }

    [LoggerMessage(
        LogLevel.Information,
        "Copying a write-ahead log of up to {Mebibytes} MiB into the database. On a slow disk, that can take a minute.")]
    private static partial void LogRecovering(ILogger logger, long mebibytes);

    /// <summary>Makes a full checkpoint, so that all data is known to be synced (PROTOCOL.md, Disks that fail).</summary>
    private static void SyncFile(SqliteConnection connection, SpaceMonitor disk)
    {
        try
        {
            WriteAndCheckpoint();
        }
        catch (SqliteException e) when (StorageErrors.IsFull(e))
        {
            // The file has preallocated space for the content of the WAL, so a checkpoint works on a full disk, and frees space.
            disk.ReleaseReserve();
            WalCopier.CheckpointFully(connection);
            WriteAndCheckpoint();
        }

        void WriteAndCheckpoint()
        {
            // This commit writes a page to the WAL, so that the checkpoint syncs the file even after a clean stop.
            connection.Run("UPDATE node SET starts = starts + 1");
            WalCopier.CheckpointFully(connection);
        }
    }

    /// <summary>
    /// Returns why the revocations are damaged, so that nobody must read the state; null if they are not. The node starts anyway, because
    /// its log is intact.
    /// </summary>
    private string? PublishOpenedState()
    {
        var areRevocationsLoaded = false;
        try
        {
            _directory.RevokedKeys.SetStored(_state.Revocations);
            areRevocationsLoaded = true;
            _directory.States.Publish(_state.State);
            return null;
        }
        catch (Exception e) when (DamageEvidence.Evidence(e) is { } damage)
        {
            // The first read or apply meets other damage again, and reports it.
            return areRevocationsLoaded ? null : damage.Why;
        }
    }
}
