using Microsoft.Win32.SafeHandles;

namespace RestReplicas.Storage.Files;

/// <summary>
/// Sends a file's changes to the disk in small parts. A sync of all changes together would fill the disk's queue, and the syncs of the WAL,
/// and so all clients' writes, would wait behind it.
/// </summary>
internal static class WriteBack
{
    /// <summary>The size of a part of a file that is written in order: a hundredth of a second on a cloud's standard disk.</summary>
    public const int PartBytes = 1 << 20;

    /// <summary>SYNC_FILE_RANGE_WAIT_BEFORE, _WRITE and _WAIT_AFTER.</summary>
    private const uint WriteAndWait = 7;

    /// <summary>
    /// Writes the changes in a range, and waits for them. That does not make them durable. The handle is not the one that SQLite syncs, so
    /// an error is still reported there. Does nothing on other systems than Linux.
    /// </summary>
    public static void Range(SafeFileHandle file, long start, long end)
    {
        if (OperatingSystem.IsLinux() && start < end)
        {
            _ = SyncRange(file, start, end - start, WriteAndWait);
        }
    }

    [DllImport("libc", EntryPoint = "sync_file_range")]
    private static extern int SyncRange(SafeFileHandle file, long offset, long length, uint flags);
}
