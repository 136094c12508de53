using RestReplicas.Storage.Log;
using RestReplicas.Storage.Sqlite;
using RestReplicas.Storage.State;

namespace RestReplicas.Storage.Restore;

/// <summary>
/// Applies the archived log to a copy of a backup. It trims the log and the history meanwhile, so that the file stays about as large as its
/// documents, however much was written.
/// </summary>
internal sealed class LogReplay
{
    /// <summary>
    /// The size of the last entries, which stay in the file. Readers of the change feed continue from them, and the new cluster
    /// archives them before the entry that created it.
    /// </summary>
    private const long KeptLogBytes = 2 << 20;

    /// <summary>The history may take a quarter as much as the rest of the file, but at least this much.</summary>
    private const long MinHistoryBytes = 2 << 20;

    /// <summary>The size of the entries that are applied between two trims.</summary>
    private const long BatchBytes = 1 << 20;

    /// <summary>The approximate size of an entry without its payload, in bytes.</summary>
    private const int EntryOverhead = 48;

    private readonly SqliteConnection _connection;
    private readonly LogTable _log;
    private readonly StateMachine _state;
    private readonly LogSizeTracker _logSizes;

    private LogReplay(SqliteConnection connection)
    {
        _connection = connection;
        _log = new(connection);
        _state = new(connection);
        var limits = new StorageOptions { LogWindowBytes = KeptLogBytes, LogBytes = KeptLogBytes };
        _logSizes = LogSizeTracker.Read(connection, limits, _log.Base, _state.LastIndex);
    }

    /// <param name="connection">The only connection to the copy. If this method throws, the copy must be deleted.</param>
    /// <param name="log">The entries after the last one of the backup, without gaps.</param>
    public static void Run(SqliteConnection connection, IEnumerable<Entry> log)
    {
        // A WAL would only take space: nothing is ever rolled back, and the file is synced when it is complete.
        connection.Run("PRAGMA journal_mode = OFF; PRAGMA synchronous = OFF");
        LogReplay? replay = null;
        foreach (var batch in Batches(log))
        {
            replay ??= new(connection);
            using var transaction = connection.BeginTransaction();
            replay.Apply(batch);
            replay.TrimLog();
            replay.TrimHistory();
            transaction.Commit();
        }

        connection.Run("PRAGMA journal_mode = WAL");
    }

    private static IEnumerable<List<Entry>> Batches(IEnumerable<Entry> log)
    {
        var batch = new List<Entry>();
        var bytes = 0L;
        foreach (var entry in log)
        {
            batch.Add(entry);
            bytes += entry.Payload.Length + EntryOverhead;
            if (bytes >= BatchBytes)
            {
                yield return batch;
                batch = [];
                bytes = 0;
            }
        }

        if (batch.Count > 0)
        {
            yield return batch;
        }
    }

    private void Apply(List<Entry> batch)
    {
        _state.Begin();
        foreach (var entry in batch)
        {
            _log.Append(entry);
            _state.Apply(entry);
            _logSizes.Add(entry.Index, entry.Payload.Length + _state.OutcomeBytes);
        }

        _state.Finish();
    }

    private void TrimLog()
    {
        var through = _logSizes.Bounds.Idle;
        if (through > _log.Base)
        {
            _state.Keys.SaveThrough(through, _state.LastIndex); // until now, the latest keys are only in the log
            _log.TrimThrough(through);
            _logSizes.Trim(through);
        }
    }

    private void TrimHistory()
    {
        var others = DatabaseSize.Of(_connection).Used - _state.History.Bytes;
        _state.History.TrimTo(Math.Max(others / 4, MinHistoryBytes));
    }
}
