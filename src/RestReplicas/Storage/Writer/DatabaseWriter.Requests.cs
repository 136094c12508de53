using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Storage.Writer;

// Requests to the writer thread besides saving, applying and trimming. Their senders do not wait.
public sealed partial class DatabaseWriter
{
    /// <summary>The subject of the request that marks the state as damaged.</summary>
    private const string DamageSubject = "state";

    /// <summary>The waiting requests, by subject. A later request replaces an earlier one with the same subject.</summary>
    private Dictionary<string, Action> _requests = [];

    /// <summary>
    /// Records that the state is damaged. The next store that loads this generation reports it as <see cref="StartState.Damaged"/>. A
    /// failure to read the disk is not recorded, because the data may be intact.
    /// </summary>
    public void MarkDamaged(MarkDamaged damage)
    {
        if (damage.IsPermanent)
        {
            Request(DamageSubject, () => WriteDamageMark(damage.Why));
        }
    }

    /// <summary>Clears a damaged index, and builds it again.</summary>
    public void RebuildIndex(long number) => Request($"index {number}", () =>
    {
        if (!IsDamaged)
        {
            RunOptional(StorageWork.Repair, () => _stateMachine.Indexes.Rebuild(number));
        }
    });

    /// <summary>
    /// Replaces an applied entry with an intact copy. Ignores a copy whose position is not in the log. The entry can come from any node:
    /// two entries with the same index and term are equal (PROTOCOL.md, Invariants).
    /// </summary>
    public void RepairEntry(Entry entry) => Request("entry", () =>
    {
        if (entry.Index <= _stateMachine.LastIndex)
        {
            RunOptional(StorageWork.Repair, () => _log.Repair(entry));
        }
    });

    private void Request(string subject, Action work) => Wake(() => _requests[subject] = work);

    private void WriteDamageMark(string reason)
    {
        try
        {
            _directory.MarkDamaged(reason);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The damage will be detected again.
            LogNotMarked(_logger, e);
        }
    }

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "The state is damaged, but the mark that says so could not be written to the data directory.")]
    private static partial void LogNotMarked(ILogger logger, Exception exception);
}
