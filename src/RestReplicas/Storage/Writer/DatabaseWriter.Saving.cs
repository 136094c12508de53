using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Storage.Writer;

// The writer thread. All queued saves go into one synced transaction, which also applies committed entries
// (DatabaseWriter.Applying.cs).
public sealed partial class DatabaseWriter
{
    private readonly object _lock = new();
    private List<QueuedSave> _queue = [];
    private long _applyThrough;
    private bool _stopping;
    private Thread? _writer;

    /// <summary>Whether entries can be applied or, if there was no space, it is time to try again.</summary>
    private bool IsCommitDue => IsFull ? _disk.MayRun(StorageWork.Commit) : HasEntriesToApply;

    private bool HasEntriesToApply => !IsDamaged && Math.Min(_applyThrough, _log.LastIndex) > _stateMachine.LastIndex;

    private bool HasWork => _queue.Count > 0 || _maintenance.IsDue || IsCommitDue || _writes.IsCheckpointDue;

    /// <summary>Starts the writer thread and the state checker.</summary>
    public void Start(StoreCallbacks callbacks)
    {
        _callbacks = callbacks;
        _writer = new(Write) { IsBackground = true, Name = "storage" };
        _writer.Start();
        if (_directory.Damage is null)
        {
            _stateChecker.Start();
        }

        _disk.Watch(ReadSizes, OnDiskMeasured);
    }

    /// <summary>
    /// Queues a save, without waiting. The caller limits how much is queued, and must not change the payloads. After a failure, saves are
    /// ignored.
    /// </summary>
    /// <param name="waitsForSpace">
    /// What happens if the save finds no space. True: the save is tried again until there is space. False: the store fails.
    /// </param>
    public void Enqueue(Save save, bool waitsForSpace = false) => Wake(() =>
    {
        if (!_stopping)
        {
            _queue.Add(new QueuedSave(save, waitsForSpace));
        }
    });

    /// <summary>Requests, without waiting, that committed entries up to this index are applied once they are saved.</summary>
    public void Apply(long through) => Wake(() => _applyThrough = Math.Max(_applyThrough, through));

    /// <summary>Changes what the writer thread has to do, and wakes it. A borrower does that when it is done.</summary>
    private void Wake(Action change)
    {
        lock (_lock)
        {
            change();
            if (_user == ConnectionUser.Nobody)
            {
                Monitor.Pulse(_lock);
            }
        }
    }

    private void Write()
    {
        _callbacks.Report(_log.Bounds);
        while (WaitForWork() is { } work)
        {
            SaveAndApply(work);
            _maintenance.Step();
            _writes.Checkpoint();
            ReportFailure();
        }
    }

    private void SaveAndApply(CommitWork work)
    {
        if (IsNextEntryLarge && !IsFull)
        {
            CommitWhatFits(work.Saves, applyThrough: 0);
            CommitWhatFits([], work.ApplyThrough);
        }
        else
        {
            CommitWhatFits(work.Saves, work.ApplyThrough);
        }
    }

    private void ReportFailure()
    {
        if (_writes.Failure is not { Cause: var cause })
        {
            return;
        }

        lock (_lock)
        {
            _stopping = true;
            _queue = [];
        }

        _callbacks.Failed(cause);
    }

    /// <summary>
    /// Waits for work; returns null when the store stops. All parts are read under one lock, so that saves requested before
    /// an apply are written before it.
    /// </summary>
    private CommitWork? WaitForWork()
    {
        lock (_lock)
        {
            _user = ConnectionUser.Nobody;
            while (_user == ConnectionUser.Borrower || (!_stopping && !HasWork))
            {
                Monitor.Wait(_lock, _disk.HasPausedWork ? SpaceRetryMilliseconds : Timeout.Infinite);
            }

            _user = ConnectionUser.WriterThread;
            if (_stopping)
            {
                return null;
            }

            return TakeCommitWork();
        }
    }

    /// <summary>Must be called under the lock.</summary>
    private CommitWork TakeCommitWork()
    {
        var applies = _applyThrough > _stateMachine.LastIndex && !IsDamaged;
        var work = new CommitWork(_queue, applies ? _applyThrough : 0);
        _queue = [];
        return work;
    }

    // Step 4 of a write (PROTOCOL.md, The life of a write): all queued entries become durable in one transaction. The same transaction also
    // applies committed entries, so that no second one is needed.
    /// <param name="applyThrough">The last committed index; 0 to apply nothing.</param>
    private TransactionResult Commit(List<Save> saves, long applyThrough)
    {
        if (saves.Count == 0 && Math.Min(applyThrough, _log.LastIndex) <= _stateMachine.LastIndex)
        {
            return TransactionResult.Committed.Instance;
        }

        AppliedRun? run = null;
        var started = Stopwatch.GetTimestamp();
        var result = _writes.Transact(StorageWork.Commit, Write, syncs: saves.Count > 0);
        if (result is TransactionResult.Damaged damaged)
        {
            // If only the state is damaged, saving continues.
            var saved = applyThrough > 0 ? Commit(saves, applyThrough: 0) : _writes.Require(damaged);
            if (saved is not TransactionResult.Failed)
            {
                _damage.Report(damaged.Damage);
            }

            return saved;
        }

        if (result is not TransactionResult.Committed)
        {
            return result;
        }

        if (saves.Count > 0)
        {
            _callbacks.Report(new Saved(saves[^1].Ticket));
            _callbacks.SaveTook(Stopwatch.GetElapsedTime(started));
        }

        if (run is not null)
        {
            ReportApplied(run);
        }

        return result;

        void Write()
        {
            saves.ForEach(save => _log.Save(save, _stateMachine.LastIndex));
            var through = Math.Min(applyThrough, _log.LastIndex);
            var limit = saves.Count > 0 ? ApplyLimitBesideSaves : ApplyLimit;
            run = through > _stateMachine.LastIndex ? ApplyEntries(through, limit) : null;
        }
    }

    private void StopWriting()
    {
        Wake(() => _stopping = true);
        _writer?.Join();
        Repairs.Close();
    }

    /// <param name="ApplyThrough">The last committed index; 0 to apply nothing.</param>
    private readonly record struct CommitWork(List<QueuedSave> Saves, long ApplyThrough);
}
