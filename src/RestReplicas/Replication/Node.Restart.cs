using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Replication;

/// <summary>Restarts the replica from its database: after a failed save, and when another database replaces it.</summary>
public sealed partial class Node
{
    /// <summary>The delay between attempts to restart. A full disk makes every attempt fail.</summary>
    private static readonly TimeSpan RestartDelay = TimeSpan.FromSeconds(1);

    private TimeSpan? _restartAt;
    private TimeSpan? _restartedAt;
    private bool _saveFailed;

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

        if (DiskErrors.IsCausedByFullDisk(cause))
        {
            OnSaveFoundNoSpace(cause);
        }
        else
        {
            _log.SaveFailed(cause);
        }

        _saveFailed = true;
        _status.LastError = $"A save failed: {cause.Message}";
        StopReplica("a save failed");
        CloseStore(DiskErrors.IsFailure(cause) ? Rebuild : null);
        var earliest = _restartedAt + RestartDelay;
        _restartAt = earliest > _now.Clock ? earliest : _now.Clock;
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

    private void RestartWhenDue()
    {
        if (_restartAt is not { } at || _now.Clock < at || !_closing.IsCompleted)
        {
            return;
        }

        _restartAt = null;
        _restartedAt = _now.Clock;
        switch (_closing.Exception?.InnerException)
        {
            case InvariantBrokenException broken:
                // It is not known which database is current. The next process will find out.
                throw broken;
            case StartupException damaged:
                RestartFailed(damaged);
                _closing = Task.Run(Rebuild);
                return;
            default:
                break;
        }

        try
        {
            Open(_saveFailed);
            _saveFailed = false;
            _restartFailure = null;
        }
        catch (StartupException e)
        {
            RestartFailed(e);
            return;
        }

        _log.Restarted(_replica!.View.Last, _applied);
        using var reader = new DocumentReader(_directory, _storage);
        Writes.Resolve(_applied.Index, reader.StateOf, _replica.View);
        _reads.Restarted(_now.Clock);
    }

    private void RestartFailed(StartupException e)
    {
        if (e.Message != _restartFailure)
        {
            _restartFailure = e.Message;
            _log.RestartFailed(e.Message, DiskErrors.IsCausedByFullDisk(e) ? null : e);
        }

        _status.LastError = e.Message;
        _restartAt = _now.Clock + RestartDelay;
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
        CloseStore(() =>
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
        });
        _restartAt = _now.Clock;
    }
}
