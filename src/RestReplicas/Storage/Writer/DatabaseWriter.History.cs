using RestReplicas.Storage.DataDirectories;

namespace RestReplicas.Storage.Writer;

// Trims the history, in short transactions between saves.
public sealed partial class DatabaseWriter
{
    private bool TrimsHistory => _stateMachine.History.IsDue && _disk.MayRun(StorageWork.TrimHistory) && !IsDamaged;

    /// <summary>Removes a damaged version of a document, and all earlier versions in its collection.</summary>
    /// <param name="through">The index of the entry that replaced or deleted the version.</param>
    public void DropHistory(string collection, long through) => Request($"history {collection}", () =>
    {
        if (!IsDamaged)
        {
            RunOptional(StorageWork.Repair, () => _stateMachine.History.Drop(collection, through));
        }
    });

    private void TrimHistory()
    {
        if (!TrimsHistory)
        {
            return;
        }

        var started = _time.GetTimestamp();
        var history = _stateMachine.History;
        RunOptional(StorageWork.TrimHistory, () =>
        {
            do
            {
                history.Trim(_time.GetUtcNow().ToUnixTimeMilliseconds(), _writes.FileBytes - history.Bytes);
            }
            while (history.IsDue && _time.GetElapsedTime(started) < TrimLimit);
        });
    }
}
