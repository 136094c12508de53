using RestReplicas.Storage.Log;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.Writer;

namespace RestReplicas.Replication;

/// <summary>Restarts the replica from its database: after a failed save, and when another database replaces it.</summary>
public sealed partial class Node
{
    /// <summary>Why the last attempt to restart failed. The same reason is logged only once.</summary>
    private string? _restartFailure;

    /// <summary>
    /// Stops the replica after a failed save, and starts a new one from the database, or from a new database with everything that could be
    /// read (PROTOCOL.md, Disks that fail). Nothing newer than the last successful save is trusted.
    /// </summary>
    internal void OnStoreFailed(Exception cause)
    {
        if (cause is InvariantBrokenException)
        {
            // Not a disk failure, so do not restart: an entry that cannot be applied would stop the restarted replica, too.
            Halt(cause.Message, cause);
            return;
        }

        if (StorageErrors.IsCausedByFullDisk(cause))
        {
            OnSaveFoundNoSpace(cause);
        }
        else
        {
            _log.SaveFailed(cause);
        }

        _status.LastError = $"A save failed: {cause.Message}";
        StopReplica("a save failed");
        Reopen(StorageErrors.IsFailure(cause) ? Rebuild : null, saveFailed: true);
    }

    private void OnSaveFoundNoSpace(Exception cause)
    {
        _log.SaveFoundNoSpace();

        // If only the index of the WAL could not grow, the WAL may have the transaction.
        var isUnwritten = cause.GetBaseException() is SqliteException { SqliteErrorCode: SQLitePCL.raw.SQLITE_FULL };
        if (isUnwritten && View is { Role: Role.Leader, Followers: [] })
        {
            Writes.RefuseUnsaved(View.Saved);
        }

        // A leader orders its successor to campaign.
        Step(new OutOfSpace(true));
        Writes.GiveUpProposed();
    }

    /// <summary>
    /// Has the storage thread close the store and open a new one. The loop goes on without a replica meanwhile, so requests time out even
    /// if the disk hangs.
    /// </summary>
    /// <param name="replace">See <see cref="Reopening.Replace"/>.</param>
    private void Reopen(Action? replace, bool saveFailed)
    {
        if (LostFile is not null)
        {
            return;
        }

        var incarnation = _incarnation;
        var pending = Writes.ListProposed();
        _store = null;
        _storage.Reopen(new Reopening
        {
            IsAfterFailure = saveFailed,
            Replace = replace,
            Opened = store =>
            {
                UpdateDirectory(store.StartState);
                var outcomes = ReadOutcomes(pending, store.StartState.Applied);
                PostTo(incarnation, () => OnReopened(store, outcomes, saveFailed));
            },
            NotOpened = cause => PostTo(incarnation, () => OnNotReopened(cause)),
        });
    }

    /// <summary>Reads what became of the writes that may have been applied without a report. Runs on the storage thread.</summary>
    private Dictionary<Position, PositionState> ReadOutcomes(List<Position> pending, Position applied)
    {
        using var reader = new DocumentReader(_directory, _storageOptions);
        return pending.Where(position => position.Index <= applied.Index).ToDictionary(position => position, reader.StateOf);
    }

    private void OnReopened(DatabaseWriter store, Dictionary<Position, PositionState> outcomes, bool saveFailed)
    {
        StartReplica(store, saveFailed);
        _restartFailure = null;
        _log.Restarted(View.Last, _applied);
        Writes.Resolve(_applied.Index, position => outcomes[position], View);
        _reads.Restarted(_now.Clock);
    }

    private void OnNotReopened(Exception cause)
    {
        if (cause is not StartupException)
        {
            // A bug, or it is not known which database is current. The next process will find out.
            Halt(cause.Message, cause);
            return;
        }

        if (cause.Message != _restartFailure)
        {
            _restartFailure = cause.Message;
            _log.RestartFailed(cause.Message, StorageErrors.IsCausedByFullDisk(cause) ? null : cause);
        }

        _status.LastError = cause.Message;
    }

    private void Rebuild()
    {
        _directory.Rebuild();
        _log.Rebuilt(_directory.Generation);
    }

    private void Install(InstallSnapshot install) =>
        SwitchDatabase($"the snapshot at {install.Snapshot.At} replaces its database", () =>
        {
            var rolledBack = _directory.Install(install.Snapshot, install.Hard, install.KeepsLog, _log);
            _log.Installed(install.Snapshot.At);
            if (rolledBack > 0)
            {
                _log.RolledBack(rolledBack);
            }
        });

    /// <summary>Replaces the database, and starts a new replica. If the change fails, the old database stays in use.</summary>
    private void SwitchDatabase(string why, Action change)
    {
        _log.SwitchingDatabase(why);
        StopReplica(why);
        Reopen(TryChange, saveFailed: false);

        void TryChange()
        {
            try
            {
                change();
            }
            catch (Exception e) when (e is not (OutOfMemoryException or InvariantBrokenException))
            {
                _log.DatabaseNotReplaced(e);
                ReportError($"The database could not be replaced: {e.Message}");
            }
        }
    }
}
