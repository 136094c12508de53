using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.State;

namespace RestReplicas.Storage.Writer;

/// <param name="WaitsForSpace">Whether a save that finds no space is tried again until there is some. If not, the store fails.</param>
internal readonly record struct QueuedSave(Save Save, bool WaitsForSpace);

/// <summary>
/// Saves and applies entries, in one transaction if possible. If even the reserve is used up, it commits what fits, and tries the rest
/// again every second (PROTOCOL.md, Disks that fail).
/// </summary>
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
            CommitWhatFits(saves, applyThrough: 0);
            CommitWhatFits([], applyThrough);
        }
        else
        {
            CommitWhatFits(saves, applyThrough);
        }
    }

    /// <summary>Like <see cref="Commit"/>, but leaves a large entry unapplied.</summary>
    public void CommitBriefly(List<QueuedSave> saves, long applyThrough) =>
        CommitWhatFits(saves, applier.IsNextEntryLarge ? 0 : applyThrough);

    private void CommitWhatFits(List<QueuedSave> saves, long applyThrough)
    {
        if (IsDiskFull)
        {
            if (saves.Count > 0 || disk.MayRun(StorageWork.Commit))
            {
                CommitSeparately(saves, applyThrough);
            }
        }
        else if (CommitTogether(saves, applyThrough) is TransactionResult.NoSpace)
        {
            connection.TruncateWal();
            CommitSeparately(saves, applyThrough);
        }
    }

    private void CommitSeparately(List<QueuedSave> saves, long applyThrough)
    {
        var wasFull = IsDiskFull;
        disk.RecordAttempt(StorageWork.Commit, foundSpace: false); // so that the reserve is not restored meanwhile
        saves.ForEach(_unsaved.Enqueue);
        SaveOneByOne();
        var applied = CommitTogether([], applyThrough);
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
            var result = CommitTogether([next], applyThrough: 0);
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
    /// Commits the saves and applies together. Deals with damage itself: if only the state is damaged, saving continues; otherwise the
    /// store fails.
    /// </summary>
    private TransactionResult CommitTogether(List<QueuedSave> saves, long applyThrough)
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

        var saved = applyThrough > 0 ? CommitTogether(saves, applyThrough: 0) : connection.Require(damaged);
        if (saved is not TransactionResult.Failed)
        {
            damage.Report(damaged.Damage);
        }

        return saved;
    }

    // Step 4 of a write (PROTOCOL.md, The life of a write): all queued entries become durable in one transaction. The same transaction also
    // applies committed entries, so that no second one is needed.
    private TransactionResult Transact(List<QueuedSave> saves, long applyThrough)
    {
        AppliedRun? run = null;
        var hasSaves = saves.Count > 0;
        var started = Stopwatch.GetTimestamp();
        var result = connection.Transact(StorageWork.Commit, Write, syncs: hasSaves);
        if (result is not TransactionResult.Committed)
        {
            return result;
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
}
