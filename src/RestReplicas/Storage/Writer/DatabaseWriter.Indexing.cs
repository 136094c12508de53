using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Storage.Writer;

// Builds and clears indexes in short transactions between the other work of the writer thread.
public sealed partial class DatabaseWriter
{
    /// <summary>The time limit for building indexes in a transaction. It is short, because a save may be waiting.</summary>
    private static readonly TimeSpan BuildLimit = TimeSpan.FromMilliseconds(5);

    /// <summary>Whether the writer thread has index work to do, even if nothing is requested.</summary>
    private bool BuildsIndexes => _stateMachine.Indexes.MayHaveWork && _disk.MayRun(StorageWork.BuildIndexes) && !IsDamaged;

    private void BuildIndexes()
    {
        if (!BuildsIndexes)
        {
            return;
        }

        var started = _time.GetTimestamp();
        RunOptional(StorageWork.BuildIndexes, () => _stateMachine.Indexes.Continue(IsTimeOver));

        bool IsTimeOver() => _time.GetElapsedTime(started) >= BuildLimit;
    }
}
