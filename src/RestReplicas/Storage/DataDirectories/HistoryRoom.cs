using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.DataDirectories;

/// <summary>
/// Limits the history, so that the disk has room for backups and snapshots. Removing history later would not help, because the file
/// never shrinks. So the history may enlarge the file only while the disk has room for copies of the whole file, which the documents
/// may fill one day.
/// </summary>
internal sealed class HistoryRoom(StorageOptions options)
{
    /// <summary>
    /// The size up to which the history may fill the file. It may use pages that the file already has, because removing it from there
    /// frees nothing on the disk.
    /// </summary>
    private long _maxFileBytes = long.MaxValue;

    /// <summary>Returns the maximum size of the history in bytes.</summary>
    /// <param name="history">The present size of the history.</param>
    /// <param name="freeBytes">The free space on the disk.</param>
    public long Measure(DatabaseSize database, long history, long freeBytes)
    {
        var file = database.Used + database.Unused;
        var others = database.Used - history;
        var space = (double)file + freeBytes - (2 * options.Reserve); // with less than twice the reserve, the disk is short of space
        for (var copies = options.BackupCopies; copies > 0; copies--)
        {
            var share = (long)(space / (copies + 1));
            if (others <= share)
            {
                _maxFileBytes = Math.Max(share, Math.Min(_maxFileBytes, file));
                return _maxFileBytes - others;
            }
        }

        return long.MaxValue; // no copy would fit even without the history
    }
}
