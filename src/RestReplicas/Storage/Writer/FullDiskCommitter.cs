using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Storage.Writer;

/// <summary>Commits what fits on a full disk, and tries the rest again every second (PROTOCOL.md, Disks that fail).</summary>
internal sealed class FullDiskCommitter(WriteConnection connection, SpaceMonitor disk, StoreCallbacks callbacks)
{
    /// <summary>The saves that have found no space, or are behind one that has.</summary>
    private readonly Queue<QueuedSave> _unsaved = [];

    /// <summary>Does the saves, and applies entries up to an index, all or nothing.</summary>
    public delegate TransactionResult Transaction(List<QueuedSave> saves, long applyThrough);

    public bool IsFull => disk.Level == SpaceLevel.Full;

    /// <summary>Takes the work of a transaction that has found no space.</summary>
    public void TakeOver(List<QueuedSave> saves, long applyThrough, Transaction transact)
    {
        connection.TruncateWal();
        CommitWhatFits(saves, applyThrough, transact);
    }

    /// <summary>Tries again if there are new saves, or if it is time.</summary>
    public void TryAgain(List<QueuedSave> saves, long applyThrough, Transaction transact)
    {
        if (saves.Count > 0 || disk.MayRun(StorageWork.Commit))
        {
            CommitWhatFits(saves, applyThrough, transact);
        }
    }

    private void CommitWhatFits(List<QueuedSave> saves, long applyThrough, Transaction transact)
    {
        var wasFull = IsFull;
        disk.RecordAttempt(StorageWork.Commit, foundSpace: false); // so that the reserve is not restored meanwhile
        saves.ForEach(_unsaved.Enqueue);
        SaveOneByOne(transact);
        var applied = transact([], applyThrough);
        disk.RecordAttempt(StorageWork.Commit, foundSpace: _unsaved.Count == 0 && applied is not TransactionResult.NoSpace);
        if (IsFull != wasFull && connection.Failure is null)
        {
            callbacks.Report(new OutOfSpace(IsFull));
        }
    }

    /// <summary>
    /// Commits each save separately. Stops at a save that finds no space. The store fails if that save, or one behind it, must not wait.
    /// </summary>
    private void SaveOneByOne(Transaction transact)
    {
        while (_unsaved.TryPeek(out var next))
        {
            var result = transact([next], applyThrough: 0);
            if (result is not TransactionResult.Committed)
            {
                if (_unsaved.Any(save => !save.WaitsForSpace))
                {
                    connection.Require(result);
                }

                return;
            }

            _unsaved.Dequeue();
        }
    }
}
