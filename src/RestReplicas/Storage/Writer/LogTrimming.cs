using RestReplicas.Storage.DataDirectories;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.State;

namespace RestReplicas.Storage.Writer;

/// <summary>
/// Removes applied entries from the log, and saves their idempotency keys. It needs no sync: the WAL keeps transactions in order, so if a
/// trim survives a crash, the saves before it do too.
/// </summary>
internal sealed class LogTrimming(WriteConnection connection, SpaceMonitor disk, LogStore log, StateMachine state, TimeProvider time)
    : IMaintenanceJob
{
    /// <summary>Entries removed by one statement. Removing many costs little more than removing one.</summary>
    private const int Batch = 64;

    /// <summary>The pages that rows of idempotency keys may need in addition to the size of the keys.</summary>
    private const int KeyRowPages = 16;

    private static readonly TimeSpan TimeLimit = TimeSpan.FromMilliseconds(2);

    private long _requested;
    private long _keepAfter = long.MaxValue;

    public StorageWork Work => StorageWork.TrimLog;

    public bool IsDue => Trimmable > log.Base;

    /// <summary>
    /// The last index that may be trimmed. Unapplied entries stay, because an entry and its outcome are trimmed together.
    /// </summary>
    private long Trimmable
    {
        get
        {
            var through = Math.Min(Volatile.Read(ref _requested), state.LastIndex);
            var keepAfter = Volatile.Read(ref _keepAfter);
            if (through <= keepAfter || disk.Level >= SpaceLevel.Low)
            {
                return through;
            }

            // The entries that are to be kept stay, except those that make the log larger than its limit.
            var beyondLimit = Math.Min(through, log.Bounds.Full);
            return Math.Max(keepAfter, beyondLimit);
        }
    }

    /// <summary>Requests that the entries up to this index are removed. One thread at a time may call this.</summary>
    public void Request(long through) => Volatile.Write(ref _requested, Math.Max(_requested, through));

    /// <summary>Keeps entries after this index while the disk is not low, up to <see cref="StorageOptions.LogBytes"/>.</summary>
    public void KeepAfter(long index) => Volatile.Write(ref _keepAfter, index);

    public TransactionResult Step()
    {
        var through = Trimmable;
        if (through <= log.Base)
        {
            return TransactionResult.Committed.Instance; // another thread has just asked to keep these entries
        }

        var result = connection.Transact(Work, () => Trim(through));
        if (result is TransactionResult.Committed)
        {
            log.RecordTrimmed();
        }

        return result;
    }

    /// <summary>
    /// Saves the idempotency keys after the entries are removed, because a full database has no other pages for them. If the last step
    /// found no space, this step exceeds its time limit until it has freed enough.
    /// </summary>
    private void Trim(long through)
    {
        var started = time.GetTimestamp();
        var keyBytes = state.Keys.PrepareTrim(through);
        do
        {
            log.TrimThrough(Math.Min(log.Base + Batch, through));
        }
        while (log.Base < through && (time.GetElapsedTime(started) < TimeLimit || LacksSpaceForKeys()));

        state.Erasures.TrimThrough(log.Base);
        state.Keys.SaveThrough(through, state.LastIndex);

        bool LacksSpaceForKeys() =>
            disk.FoundNoSpace(Work) && keyBytes > 0 && connection.ReadSize().Unused < keyBytes + (KeyRowPages * connection.PageSize);
    }
}
