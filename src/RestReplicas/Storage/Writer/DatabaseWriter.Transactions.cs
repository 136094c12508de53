using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Disk;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Writer;

// Transactions of the writer thread.
public sealed partial class DatabaseWriter
{
    private bool _syncs = true;
    private long _maxDatabaseBytes;

    /// <param name="write">The work of the transaction. If the disk is full and the reserve can be released, it runs a second time.</param>
    private void RunTransaction(bool syncs, Action write)
    {
        try
        {
            RunTransactionOnce(syncs, write);
        }
        catch (SqliteException e) when (DiskErrors.IsFull(e) && IsRolledBack && _disk.ReleaseReserve())
        {
            Reload();
            RunTransactionOnce(syncs, write);
        }
    }

    /// <summary>Makes what is in memory match the file again, after a rollback.</summary>
    private void Reload()
    {
        _log.Reload();
        _stateMachine.Load();
        _directory.States.Publish(_directory.States.Current);
    }

    private void RunTransactionOnce(bool syncs, Action write)
    {
        LimitSize();
        _checkpointer.LimitGrowth(_disk.Level >= DiskLevel.Low);
        if (syncs != _syncs)
        {
            // This pragma works only outside a transaction. The next synced commit also makes earlier unsynced ones
            // durable.
            Run(_connection, $"PRAGMA synchronous = {(syncs ? "FULL" : "NORMAL")}");
            _syncs = syncs;
        }

        _begin.Run();
        try
        {
            write();
            ReserveSpace();
            _commit.Run();
        }
        catch
        {
            // Best effort: if this fails, the connection is not used again, and closing it rolls back too.
            _ = sqlite3_exec(_connection.Handle, "ROLLBACK");
            throw;
        }
    }

    private void ReserveSpace()
    {
        _pages.Step();
        var pages = _pages.Long(0);
        _pages.Reset();
        _fileBytes = pages * _pageSize;
        _preallocation.Reserve(_fileBytes);
    }

    private void LimitSize()
    {
        var bytes = _disk.DatabaseLimit;
        if (bytes != _maxDatabaseBytes)
        {
            // SQLite does not shrink a file that is already larger.
            Run(_connection, $"PRAGMA max_page_count = {Math.Max(1, bytes / _pageSize)}");
            _maxDatabaseBytes = bytes;
        }
    }
}
