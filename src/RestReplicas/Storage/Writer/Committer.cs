using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.State;

namespace RestReplicas.Storage.Writer;

/// <param name="WaitsForSpace">Whether a save that finds no space is tried again until there is some. If not, the store fails.</param>
internal readonly record struct QueuedSave(Save Save, bool WaitsForSpace);

/// <summary>Makes log entries durable in SQLite, and applies committed entries to the documents, usually in one transaction.</summary>
internal sealed class Committer(
    WriteConnection connection,
    SpaceMonitor disk,
    FlowControl flow,
    LogStore log,
    EntryApplier applier,
    DamageLatch damage,
    StoreCallbacks callbacks)
{
    /// <summary>The time limit for applying entries in a transaction. It is short, because a vote may be waiting to be saved.</summary>
    private static readonly TimeSpan ApplyLimit = TimeSpan.FromMilliseconds(20);

    /// <summary>The shorter limit for a transaction that also saves entries, because clients wait for the saves.</summary>
    private static readonly TimeSpan ApplyLimitBesideSaves = TimeSpan.FromMilliseconds(5);

    private readonly FullDiskCommitter _fullDisk = new(connection, disk, callbacks);

    /// <summary>Whether entries can be applied or, if there was no space, it is time to try again.</summary>
    public bool IsDue(long applyThrough) => _fullDisk.IsFull ? disk.MayRun(StorageWork.Commit) : applier.CanApply(applyThrough);

    /// <summary>Does the saves, and applies some of the entries up to an index. The saves do not wait for a large entry.</summary>
    public void Commit(List<QueuedSave> saves, long applyThrough)
    {
        if (applier.IsNextEntryLarge && !_fullDisk.IsFull)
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
        if (_fullDisk.IsFull)
        {
            _fullDisk.TryAgain(saves, applyThrough, Transact);
        }
        else if (Transact(saves, applyThrough) is TransactionResult.NoSpace)
        {
            _fullDisk.TakeOver(saves, applyThrough, Transact);
        }
    }

    // Step 4 of a write (PROTOCOL.md, The life of a write): all queued entries become durable in one transaction. The same transaction also
    // applies committed entries, so that no second one is needed.
    private TransactionResult Transact(List<QueuedSave> saves, long applyThrough)
    {
        var hasSaves = saves.Count > 0;
        if (!hasSaves && !applier.CanApply(applyThrough))
        {
            return TransactionResult.Committed.Instance;
        }

        AppliedRun? run = null;
        var started = Stopwatch.GetTimestamp();
        var result = connection.Transact(StorageWork.Commit, Write, syncs: hasSaves);
        if (result is not TransactionResult.Committed)
        {
            return result is TransactionResult.Damaged damaged ? SaveDespite(damaged, saves, applyThrough) : result;
        }

        var took = Stopwatch.GetElapsedTime(started);
        flow.ChargeCommit(CollectionsMarshal.AsSpan(run?.Weights), took);
        if (hasSaves)
        {
            callbacks.Report(new Saved(saves[^1].Save.Ticket));
            callbacks.SaveTook(took);
        }

        if (run is not null)
        {
            applier.Publish(run);
        }

        return result;

        void Write()
        {
            foreach (var (save, _) in saves)
            {
                log.Save(save, applier.LastApplied);
            }

            run = applier.CanApply(applyThrough) ? applier.Apply(applyThrough, hasSaves ? ApplyLimitBesideSaves : ApplyLimit) : null;
        }
    }

    /// <summary>If only the state is damaged, saving continues. Otherwise the store fails.</summary>
    private TransactionResult SaveDespite(TransactionResult.Damaged damaged, List<QueuedSave> saves, long applyThrough)
    {
        var saved = applyThrough > 0 ? Transact(saves, applyThrough: 0) : connection.Require(damaged);
        if (saved is not TransactionResult.Failed)
        {
            damage.Report(damaged.Damage);
        }

        return saved;
    }
}
