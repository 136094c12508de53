using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Storage.Writer;

// What the writer thread does if even the reserve is used up (PROTOCOL.md, Disks that fail). Such a transaction is rolled back
// completely, so the store stays open and tries again.
public sealed partial class DatabaseWriter
{
    private const int SpaceRetryMilliseconds = 250;

    /// <summary>The saves that are taken from the queue and not done yet, in order.</summary>
    private readonly List<QueuedSave> _unsaved = [];

    private bool IsFull => _disk.Level == DiskLevel.Full;

    /// <summary>Saves and applies in one transaction, or separately if there is no space for that.</summary>
    private void CommitWhatFits(List<QueuedSave> saves, long applyThrough)
    {
        if (!IsFull)
        {
            if (TryCommit(saves.ConvertAll(queued => queued.Save), applyThrough) is null)
            {
                return;
            }

            _writes.TruncateWal();
        }

        _unsaved.AddRange(saves);
        if (saves.Count > 0 || _disk.MayRun(StorageWork.Commit))
        {
            var wasFull = IsFull;
            _disk.RecordAttempt(StorageWork.Commit, foundSpace: false);
            var allSaved = SaveOneByOne();
            var applied = TryCommit([], applyThrough) is null;
            SetOutOfSpace(!allSaved || !applied, wasFull);
        }
    }

    /// <summary>Returns false if a save found no space. The store fails if that save, or one behind it, must not wait.</summary>
    private bool SaveOneByOne()
    {
        while (_unsaved.Count > 0)
        {
            if (TryCommit([_unsaved[0].Save], applyThrough: 0) is { } full)
            {
                if (!_unsaved.TrueForAll(queued => queued.WaitsForSpace))
                {
                    _writes.Require(full);
                }

                return false;
            }

            _unsaved.RemoveAt(0);
        }

        return true;
    }

    private TransactionResult.NoSpace? TryCommit(List<Save> saves, long applyThrough) =>
        Commit(saves, applyThrough) as TransactionResult.NoSpace;

    private void SetOutOfSpace(bool outOfSpace, bool wasFull)
    {
        _disk.RecordAttempt(StorageWork.Commit, foundSpace: !outOfSpace);
        if (outOfSpace != wasFull && _writes.Failure is null)
        {
            _callbacks.Report(new OutOfSpace(outOfSpace));
        }
    }

    private readonly record struct QueuedSave(Save Save, bool WaitsForSpace);
}
