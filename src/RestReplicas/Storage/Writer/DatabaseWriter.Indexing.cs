using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Disk;

namespace RestReplicas.Storage.Writer;

// Builds and clears indexes in short transactions between the other work of the writer thread.
public sealed partial class DatabaseWriter
{
    /// <summary>The time limit for building indexes in a transaction. It is short, because a save may be waiting.</summary>
    private static readonly TimeSpan BuildLimit = TimeSpan.FromMilliseconds(5);

    private bool _hasIndexWork;

    /// <summary>Whether the writer thread has index work to do, even if nothing is requested.</summary>
    private bool BuildsIndexes => _hasIndexWork && _disk.MayRun(StorageWork.BuildIndexes) && !IsDamaged;

    private void CheckIndexWork() => RunOptional(() => _hasIndexWork = !IsDamaged && _stateMachine.Indexes.HasWork);

    private void BuildIndexes()
    {
        if (!BuildsIndexes)
        {
            return;
        }

        var started = _time.GetTimestamp();
        RunOptional(() => RunTransactionOnce(syncs: false, () => _stateMachine.Indexes.Continue(IsTimeOver)));

        bool IsTimeOver() => _time.GetElapsedTime(started) >= BuildLimit;
    }

    /// <summary>
    /// Runs work whose failure must not stop the log or the documents. A failed transaction is rolled back, and tried again later.
    /// </summary>
    private void RunOptional(Action work, StorageWork kind = StorageWork.BuildIndexes)
    {
        try
        {
            work();
        }
        catch (Exception e) when (DamageEvidence.Evidence(e) is { } reason && IsRolledBack)
        {
            OnDamaged(reason);
        }
        catch (SqliteException e) when (DiskErrors.IsFull(e) && IsRolledBack)
        {
            // The reserve is not used for indexes.
            _stateMachine.Indexes.Reset();
            _stateMachine.History.Load();
            _disk.RecordAttempt(kind, foundSpace: false);
        }
    }
}
