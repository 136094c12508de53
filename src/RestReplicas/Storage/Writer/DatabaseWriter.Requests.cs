using Dapper;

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
            RunOptional(() => RunTransactionOnce(syncs: false, () => _stateMachine.Indexes.Rebuild(number)));
        }
    });

    /// <summary>The position of the entry at an index of the log. Can be called from any thread.</summary>
    public Position PositionAt(long index) => _readers.Use(reader =>
    {
        var term = reader.Connection.QueryFirstOrDefault<long>(
            "SELECT term FROM terms WHERE first <= @index ORDER BY first DESC LIMIT 1", new { index });
        return new Position(new Term(term), index);
    });

    /// <summary>
    /// The position of the applied entry at an index, and its timestamp unless it is trimmed or damaged. Null if it is not applied. Can be
    /// called from any thread.
    /// </summary>
    public (Position Position, long? Timestamp)? AppliedEntryAt(long index) => _readers.Use<(Position, long?)?>(reader =>
    {
        var (term, baseTimestamp) = reader.Connection.QuerySingle<(long?, long?)>(
            """
            SELECT
                (SELECT term FROM terms WHERE first <= @index AND @index <= (SELECT idx FROM applied) ORDER BY first DESC LIMIT 1),
                (SELECT timestamp FROM base WHERE idx = @index)
            """,
            new { index });
        return term is { } known ? (new(new(known), index), baseTimestamp ?? reader.Entries.ReadIntact(index)?.Timestamp) : null;
    });

    /// <summary>
    /// The first index that the log has, including entries that are kept only for the archive. Can be called from any thread.
    /// </summary>
    public long FirstEntry() => _readers.Use(reader => reader.Connection.QuerySingle<long>("SELECT idx + 1 FROM base"));

    /// <summary>
    /// Replaces an applied entry with an intact copy. Ignores a copy whose position is not in the log. The entry can come from any node:
    /// two entries with the same index and term are equal (PROTOCOL.md, Invariants).
    /// </summary>
    public void RepairEntry(Entry entry) => Request("entry", () =>
    {
        if (entry.Index <= _stateMachine.LastIndex)
        {
            RunTransaction(syncs: false, () => _log.Repair(entry));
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
