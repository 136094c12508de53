using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.History;

namespace RestReplicas.Storage.Writer;

/// <summary>Removes the former versions that exceed the history's limits, or were forgotten.</summary>
internal sealed class HistoryTrimming(WriteConnection connection, HistoryWriter history, TimeProvider time) : IMaintenanceJob
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMilliseconds(2);

    public StorageWork Work => StorageWork.TrimHistory;

    public bool IsDue => history.IsDue;

    public TransactionResult Step() => connection.Transact(Work, Trim);

    private void Trim()
    {
        var started = time.GetTimestamp();
        do
        {
            history.Trim(time.GetUtcNow().ToUnixTimeMilliseconds(), others: connection.FileBytes - history.Bytes);
        }
        while (history.IsDue && time.GetElapsedTime(started) < TimeLimit);
    }
}
