using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.State;

namespace RestReplicas.Storage.Writer;

/// <summary>
/// Deals with damage that others have found. Any thread can make a request, and does not wait. A request that finds no space, or still
/// waits when the store closes, is dropped: it is made again when its cause is found again.
/// </summary>
/// <param name="wake">Called after each request.</param>
internal sealed partial class Repairs(
    WriteConnection connection, DataDirectory directory, LogStore log, StateMachine state, DamageLatch damage, ILogger logger, Action wake)
    : IMaintenanceJob
{
    private const string DamageMarkSubject = "state";

    private readonly Lock _lock = new();

    /// <summary>The waiting requests, by subject. A later request replaces an earlier one with the same subject.</summary>
    private readonly OrderedDictionary<string, Func<TransactionResult>> _requests = [];

    public StorageWork Work => StorageWork.Repair;

    public bool IsDue
    {
        get
        {
            lock (_lock)
            {
                return _requests.Count > 0;
            }
        }
    }

    /// <summary>
    /// Records that the state is damaged. The next store that opens this generation reports it as <see cref="StartState.Damaged"/>. A
    /// failure to read the disk is not recorded, because the data may be intact.
    /// </summary>
    public void MarkDamaged(MarkDamaged mark)
    {
        if (mark.IsPermanent)
        {
            Request(DamageMarkSubject, () => WriteDamageMark(mark.Why));
        }
    }

    /// <summary>Clears a damaged index, and builds it again.</summary>
    public void RebuildIndex(long number) => Request($"index {number}", () => ChangeState(() => state.Indexes.Rebuild(number)));

    /// <summary>Removes a damaged version of a document, and all earlier versions in its collection.</summary>
    /// <param name="through">The index of the entry that replaced or deleted the version.</param>
    public void DropHistory(string collection, long through) =>
        Request($"history {collection}", () => ChangeState(() => state.History.Drop(collection, through)));

    /// <summary>
    /// Replaces an applied entry with an intact copy. Ignores a copy whose position is not in the log. The entry can come from any node:
    /// two entries with the same index and term are equal (PROTOCOL.md, Invariants).
    /// </summary>
    public void ReplaceEntry(Entry entry) => Request("entry", () =>
        entry.Index <= state.LastIndex ? connection.Transact(Work, () => log.Repair(entry)) : TransactionResult.Committed.Instance);

    /// <summary>Saves the commits of a WAL that was deleted. Without them, a restart would go back on votes and replies.</summary>
    /// <param name="report">Gets whether all are saved, on the store's thread.</param>
    public void RescueWal(Action<bool> report) => Request("wal", () => connection.CopyWal(report));

    /// <summary>Finds out whether idempotency keys are lost, before a retry depends on them.</summary>
    public void CheckKeys() => Request("check", () => ChangeState(state.Keys.CheckSaved));

    /// <summary>
    /// Tries to save the idempotency keys that are only in memory and in the log. The task never ends if the store closes first, or if this
    /// method is called again meanwhile.
    /// </summary>
    public Task SaveKeys()
    {
        var tried = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Request("keys", () =>
        {
            var result = ChangeState(() => state.Keys.SaveThrough(state.LastIndex, state.LastIndex));
            tried.SetResult();
            return result;
        });
        return tried.Task;
    }

    public TransactionResult Step()
    {
        Func<TransactionResult> oldest;
        lock (_lock)
        {
            oldest = _requests.GetAt(0).Value;
            _requests.RemoveAt(0);
        }

        return oldest();
    }

    /// <summary>Writes a mark of damage that still waits, because the next start must know about it.</summary>
    public void Close()
    {
        Func<TransactionResult>? mark;
        lock (_lock)
        {
            _requests.Remove(DamageMarkSubject, out mark);
        }

        mark?.Invoke();
    }

    private void Request(string subject, Func<TransactionResult> work)
    {
        lock (_lock)
        {
            _requests[subject] = work;
        }

        wake();
    }

    private TransactionResult ChangeState(Action change) =>
        damage.IsDamaged ? TransactionResult.Committed.Instance : connection.Transact(Work, change);

    private TransactionResult.Committed WriteDamageMark(string reason)
    {
        try
        {
            directory.MarkDamaged(reason);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The damage will be detected again.
            LogNotMarked(logger, e);
        }

        return TransactionResult.Committed.Instance;
    }

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "The state is damaged, but the mark that says so could not be written to the data directory.")]
    private static partial void LogNotMarked(ILogger logger, Exception exception);
}
