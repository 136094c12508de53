namespace RestReplicas.Storage.Log;

/// <summary>
/// The log of an open database, with the term and vote: its table, the entries that wait to be applied, and its size. Only the thread that
/// has the write connection uses it. Methods named <c>Record…</c> are called after a commit; other changes belong to a transaction.
/// </summary>
/// <param name="applied">The last applied index.</param>
/// <param name="rolledBackFolder">The folder for commands that are removed from the end of the log.</param>
internal sealed partial class LogStore(
    SqliteConnection connection, StorageOptions options, long applied, string rolledBackFolder, ILogger logger) : IDisposable
{
    private const int ReadAheadBytes = 1 << 20;

    /// <summary>Applying entries of this size takes up to about a second.</summary>
    private const int BacklogBytes = 2 << 20;

    private readonly LogTable _table = new(connection);
    private readonly EntryReader _entries = new(connection);
    private readonly UnappliedEntries _unapplied = new(options.UnappliedBytes);
    private readonly LogSizeTracker _sizes = LogSizeTracker.Read(connection, options, LogTable.BaseOf(connection), applied);

    /// <summary>
    /// The ticket of the last save whose removed commands were written to <c>rolled-back/</c>. A save runs again if it found no space, and
    /// must not write the commands twice.
    /// </summary>
    private long _rolledBackTicket;

    /// <inheritdoc cref="LogTable.Base"/>
    public long Base => _table.Base;

    /// <inheritdoc cref="LogTable.LastIndex"/>
    public long LastIndex => _table.LastIndex;

    public LogBounds Bounds => _sizes.Bounds;

    /// <inheritdoc cref="LogSizeTracker.Space"/>
    public void SetSpace(LogSpace space) => _sizes.Space = space;

    /// <summary>Writes the term and vote, removes conflicting entries, and appends the new ones.</summary>
    /// <param name="lastApplied">The last applied index.</param>
    public void Save(Save save, long lastApplied)
    {
        if (save.Hard is { } hard)
        {
            NodeRow.SaveHardState(connection, hard);
        }

        if (save.RemoveFrom is { } from && from <= LastIndex)
        {
            Ensure.That(from > lastApplied, "what is applied is never removed (invariant 3)");
            RemoveFrom(from, save.Ticket);
        }

        foreach (var entry in save.Entries)
        {
            _table.Append(entry);
            _unapplied.Add(entry);
        }
    }

    /// <summary>Returns an entry that waits to be applied, without reading the file. Null if it is not in memory.</summary>
    public Entry? PeekUnapplied(long index) => _unapplied.Find(index);

    /// <summary>Whether much waits to be applied. The next entry does not count, so that one large entry is no backlog.</summary>
    public bool HasBacklog(long lastApplied)
    {
        var next = lastApplied + 1;
        return LastIndex > next && (_unapplied.Find(LastIndex) is null || _unapplied.BytesBeside(next) > BacklogBytes);
    }

    /// <summary>Reads entries that wait to be applied, from memory if possible.</summary>
    public IEnumerable<Entry> ReadUnapplied(long first, long last)
    {
        for (var index = first; index <= last;)
        {
            var entries = _unapplied.Find(index) is { } entry ? [entry] : _entries.Read(index, last, ReadAheadBytes);
            if (entries.Count == 0)
            {
                throw new InvalidDataException($"The log entry at index {index} is missing.");
            }

            foreach (var next in entries)
            {
                index++;
                yield return next;
            }
        }
    }

    /// <summary>Returns true if <see cref="Bounds"/> may have changed.</summary>
    /// <param name="bytes">The size of the entry with its outcome.</param>
    public bool RecordApplied(long index, long bytes)
    {
        _unapplied.Remove(index);
        return _sizes.Add(index, bytes);
    }

    /// <inheritdoc cref="LogTable.TrimThrough"/>
    public void TrimThrough(long index) => _table.TrimThrough(index);

    public void RecordTrimmed() => _sizes.Trim(Base);

    /// <inheritdoc cref="LogTable.Repair"/>
    public void Repair(Entry intact) => _table.Repair(intact);

    /// <summary>Makes what is in memory match the file again, after a rollback.</summary>
    public void Reload()
    {
        _unapplied.RemoveAfter(0);
        _table.Load();
    }

    public void Dispose() => _entries.Dispose();

    private void RemoveFrom(long index, long ticket)
    {
        if (ticket > _rolledBackTicket)
        {
            _rolledBackTicket = ticket;
            SaveRolledBack(index);
        }

        _unapplied.RemoveAfter(index - 1);
        _table.RemoveFrom(index);
    }

    /// <summary>Saves the removed commands before the removal commits, so that a crash cannot lose them. Only logs a failure.</summary>
    private void SaveRolledBack(long from)
    {
        try
        {
            var commands = RolledBackFile.Write(rolledBackFolder, _entries.Read(from, LastIndex));
            if (commands > 0)
            {
                LogRolledBack(logger, commands, from, LastIndex);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            LogRolledBackNotSaved(logger, from, LastIndex, e);
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Rolled back {Count} writes in entries {First} to {Last}, which are not in the leader's log. "
            + "They were never committed. GET /cluster/rolled-back shows them.")]
    private static partial void LogRolledBack(ILogger logger, long count, long first, long last);

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "Entries {First} to {Last} are replaced by those of another leader, and could not be saved in rolled-back/.")]
    private static partial void LogRolledBackNotSaved(ILogger logger, long first, long last, Exception exception);
}
