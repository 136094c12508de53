using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Storage.Writer;

/// <param name="WaitsForSpace">Whether a save that finds no space is tried again until there is some. If not, the store fails.</param>
internal readonly record struct QueuedSave(Save Save, bool WaitsForSpace);

// Splits a transaction that cannot run as one: because an entry is large, the disk is full, or the state is damaged.
internal sealed partial class Committer
{
    /// <summary>The saves that have found no space, or are behind one that has.</summary>
    private readonly Queue<QueuedSave> _unsaved = [];

    private bool IsDiskFull => disk.Level == SpaceLevel.Full;

    /// <summary>Whether entries can be applied or, if there was no space, it is time to try again.</summary>
    public bool IsDue(long applyThrough) => IsDiskFull ? disk.MayRun(StorageWork.Commit) : applier.CanApply(applyThrough);

    /// <summary>Does the saves, and applies some of the entries up to an index. The saves do not wait for a large entry.</summary>
    public void Commit(List<QueuedSave> saves, long applyThrough)
    {
        if (applier.IsNextEntryLarge && !IsDiskFull)
        {
            WriteWhatFits(saves, applyThrough: 0);
            WriteWhatFits([], applyThrough);
        }
        else
        {
            WriteWhatFits(saves, applyThrough);
        }
    }

    /// <summary>Like <see cref="Commit"/>, but leaves a large entry unapplied.</summary>
    public void CommitBriefly(List<QueuedSave> saves, long applyThrough) =>
        WriteWhatFits(saves, applier.IsNextEntryLarge ? 0 : applyThrough);

    private void WriteWhatFits(List<QueuedSave> saves, long applyThrough)
    {
        if (IsDiskFull)
        {
            if (saves.Count > 0 || disk.MayRun(StorageWork.Commit))
            {
                WriteOnFullDisk(saves, applyThrough);
            }
        }
        else if (TransactDespiteDamage(saves, applyThrough) is TransactionResult.NoSpace)
        {
            connection.TruncateWal();
            WriteOnFullDisk(saves, applyThrough);
        }
    }

    /// <summary>Commits what fits, and tries the rest again every second (PROTOCOL.md, Disks that fail).</summary>
    private void WriteOnFullDisk(List<QueuedSave> saves, long applyThrough)
    {
        var wasFull = IsDiskFull;
        disk.RecordAttempt(StorageWork.Commit, foundSpace: false); // so that the reserve is not restored meanwhile
        saves.ForEach(_unsaved.Enqueue);
        SaveOneByOne();
        var applied = TransactDespiteDamage([], applyThrough);
        disk.RecordAttempt(StorageWork.Commit, foundSpace: _unsaved.Count == 0 && applied is not TransactionResult.NoSpace);
        if (IsDiskFull != wasFull && connection.Failure is null)
        {
            callbacks.Report(new OutOfSpace(IsDiskFull));
        }
    }

    /// <summary>
    /// Commits each save separately. Stops at a save that finds no space. The store fails if that save, or one behind it, must not wait.
    /// </summary>
    private void SaveOneByOne()
    {
        while (_unsaved.TryPeek(out var next))
        {
            var result = TransactDespiteDamage([next], applyThrough: 0);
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

    /// <summary>
    /// Runs the transaction, and deals with damage: if only the state is damaged, saving continues; otherwise the store fails.
    /// </summary>
    private TransactionResult TransactDespiteDamage(List<QueuedSave> saves, long applyThrough)
    {
        if (saves.Count == 0 && !applier.CanApply(applyThrough))
        {
            return TransactionResult.Committed.Instance;
        }

        var result = Transact(saves, applyThrough);
        if (result is not TransactionResult.Damaged damaged)
        {
            return result;
        }

        var saved = applyThrough > 0 ? TransactDespiteDamage(saves, applyThrough: 0) : connection.Require(damaged);
        if (saved is not TransactionResult.Failed)
        {
            damage.Report(damaged.Damage);
        }

        return saved;
    }
}
