using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Indexes;

namespace RestReplicas.Storage.Writer;

/// <summary>Builds, converts and clears the contents of indexes.</summary>
internal sealed class IndexBuilding(WriteConnection connection, IndexContents indexes, TimeProvider time) : IMaintenanceJob
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMilliseconds(5);

    public StorageWork Work => StorageWork.BuildIndexes;

    public bool IsDue => indexes.MayHaveWork;

    public TransactionResult Step() => connection.Transact(Work, Build);

    private void Build()
    {
        var started = time.GetTimestamp();
        indexes.Continue(isOver: () => time.GetElapsedTime(started) >= TimeLimit);
    }
}
