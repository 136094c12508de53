using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.History;

namespace RestReplicas.Storage.Writer;

/// <summary>Removes the former versions that exceed the history's limits, or were forgotten.</summary>
internal sealed class HistoryTrimming(WriteConnection connection, HistoryWriter history, TimeProvider time) : IMaintenanceJob
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMilliseconds(2);

    /// <summary>The limit for a step that has more to remove, because the writes since the last step have added more.</summary>
    private static readonly TimeSpan CatchUpLimit = TimeSpan.FromMilliseconds(50);

    /// <summary>The history's size after the last step, if that step has left work.</summary>
    private long _bytesLeft = long.MaxValue;

    public StorageWork Work => StorageWork.TrimHistory;

    public bool IsDue => history.IsDue;

    public TransactionResult Step() => connection.Transact(Work, Trim);

    private void Trim()
    {
        var started = time.GetTimestamp();
        var others = Math.Max(0, connection.ReadUsedBytes() - history.Bytes);
        do
        {
            history.Trim(time.GetUtcNow().ToUnixTimeMilliseconds(), others);
        }
        while (history.IsDue && time.GetElapsedTime(started) < (history.Bytes > _bytesLeft ? CatchUpLimit : TimeLimit));
        _bytesLeft = history.IsDue ? history.Bytes : long.MaxValue;
    }
}
