using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Disk;

namespace RestReplicas.Storage.Writer;

// Trims the log in short transactions between saves.
public sealed partial class DatabaseWriter
{
    /// <summary>
    /// The time limit for trimming the log in a transaction. It is short, because votes and clients' writes may be waiting.
    /// </summary>
    private static readonly TimeSpan TrimLimit = TimeSpan.FromMilliseconds(2);

    /// <summary>Entries removed by one statement. Removing many costs little more than removing one.</summary>
    private const int TrimBatch = 64;

    /// <summary>The pages that rows of idempotency keys may need in addition to the size of the keys.</summary>
    private const int KeyRowPages = 16;

    private long _trimThrough;
    private long _keepAfter = long.MaxValue;

    /// <summary>
    /// The last index that may be trimmed. Unapplied entries stay, because an entry and its outcome are trimmed together.
    /// </summary>
    private long Trimmable
    {
        get
        {
            var through = Math.Min(_trimThrough, _stateMachine.LastIndex);
            if (through <= _keepAfter || _disk.Level >= DiskLevel.Low)
            {
                return through;
            }

            // Entries after _keepAfter stay, except those that make the log larger than its limit.
            var beyondLimit = Math.Min(through, _log.Bounds.Full);
            return Math.Max(_keepAfter, beyondLimit);
        }
    }

    /// <summary>
    /// Whether there are entries to trim. Trimming needs a little space itself, and pauses if it has found none. A damaged state cannot
    /// save the entries' idempotency keys, and a restart needs them if the damage was only a failed read.
    /// </summary>
    private bool TrimsLog => !IsDamaged && Trimmable > _log.Base && _disk.MayRun(StorageWork.TrimLog);

    /// <summary>Keeps entries after this index while the disk is not low, up to <see cref="StorageOptions.LogBytes"/>.</summary>
    public void KeepAfter(long index) => Wake(() => _keepAfter = index);

    /// <summary>
    /// Requests, without waiting, to remove entries up to this index and their outcomes, once they are applied. Their terms stay.
    /// </summary>
    public void Trim(long through) => Wake(() => _trimThrough = Math.Max(_trimThrough, through));

    /// <summary>
    /// Tries to save the idempotency keys that are only in memory and in the log. The task never ends if the store stops first, or if this
    /// method is called again meanwhile.
    /// </summary>
    public Task SaveKeys()
    {
        var tried = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Request("keys", () =>
        {
            if (!IsDamaged)
            {
                RunOptional(StorageWork.Repair, () => _stateMachine.Keys.SaveThrough(_stateMachine.LastIndex, _stateMachine.LastIndex));
            }

            tried.SetResult();
        });
        return tried.Task;
    }

    private void TrimEntries(long through)
    {
        var started = _time.GetTimestamp();
        if (RunOptional(StorageWork.TrimLog, () => TrimAndSaveKeys(through, started)))
        {
            _log.RecordTrimmed();
        }
    }

    /// <summary>
    /// Saves the idempotency keys after the entries are removed, because a full database has no other pages for them. If the last trim
    /// found no space, this one exceeds its time limit until it has freed enough.
    /// </summary>
    private void TrimAndSaveKeys(long through, long started)
    {
        var keyBytes = _stateMachine.Keys.PrepareTrim(through);
        do
        {
            _log.TrimThrough(Math.Min(_log.Base + TrimBatch, through));
        }
        while (_log.Base < through && (_time.GetElapsedTime(started) < TrimLimit || LacksSpaceForKeys()));

        _stateMachine.Erasures.TrimThrough(_log.Base);
        _stateMachine.Keys.SaveThrough(through, _stateMachine.LastIndex);

        bool LacksSpaceForKeys() =>
            _disk.FoundNoSpace(StorageWork.TrimLog) && keyBytes > 0 && DatabaseSize.Of(_connection).Unused < keyBytes + (KeyRowPages * _writes.PageSize);
    }
}
