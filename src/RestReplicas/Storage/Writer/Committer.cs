using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.State;

namespace RestReplicas.Storage.Writer;

/// <summary>
/// Makes log entries durable in SQLite, and applies committed entries to the documents. This file has the transaction that does both.
/// Committer.Troubles.cs has the calls that lead to it, which deal with large entries, full disks and damage.
/// </summary>
internal sealed partial class Committer(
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
