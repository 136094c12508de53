using Microsoft.Win32.SafeHandles;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Disk;

/// <summary>
/// Preallocates space in the database file for every page in the WAL, before the commit. So on a full disk a write can fail, but never a
/// checkpoint or a start. On other systems than Linux, and on file systems without preallocation, only the disk reserve helps.
/// </summary>
internal sealed class FilePreallocation(string file) : IDisposable
{
    /// <summary>Bytes to allocate at a time, if available: enough for some thousand commits.</summary>
    private const long ChunkBytes = 1 << 20;

    /// <summary>FALLOC_FL_KEEP_SIZE: the length of the file stays the same.</summary>
    private const int KeepSize = 1;

    /// <summary>Bytes to write back at a time. A sync of the WAL, and so a write, may wait for one such part.</summary>
    private const long PartBytes = 256 << 10;

    /// <summary>SYNC_FILE_RANGE_WAIT_BEFORE, _WRITE and _WAIT_AFTER.</summary>
    private const uint WriteAndWait = 7;

    private const int NoSpace = 28;

    private readonly SafeFileHandle _file = File.OpenHandle(file, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
    private long _reserved;

    /// <summary>Preallocates space if needed. Throws <see cref="SqliteException"/> with SQLITE_FULL if the disk is full.</summary>
    /// <param name="bytes">The length of the file after the next checkpoint.</param>
    public void Reserve(long bytes)
    {
        if (bytes <= _reserved)
        {
            return;
        }

        var wholeChunks = ((bytes / ChunkBytes) + 1) * ChunkBytes;
        if (TryReserve(wholeChunks))
        {
            _reserved = wholeChunks;
        }
        else if (TryReserve(bytes))
        {
            _reserved = bytes;
        }
        else
        {
            throw new SqliteException($"There is not enough disk space for {bytes} bytes in '{file}'.", SQLITE_FULL);
        }
    }

    /// <summary>Must be called after a checkpoint, which truncates the file and so frees the preallocated space.</summary>
    public void Reset() => _reserved = 0;

    /// <summary>
    /// Writes changed pages to the disk in small parts. Syncing some ten thousand pages together would delay syncs of the WAL, and so every
    /// write, by a third of a second. Errors are ignored here: the later sync of the file reports them.
    /// </summary>
    public void WriteBack()
    {
        if (OperatingSystem.IsLinux())
        {
            var length = RandomAccess.GetLength(_file);
            for (var part = 0L; part < length; part += PartBytes)
            {
                _ = SyncRange(_file, part, PartBytes, WriteAndWait);
            }
        }
    }

    /// <summary>
    /// Must be called after SQLite has closed the file: closing any handle releases all POSIX locks of the process on it.
    /// </summary>
    public void Dispose() => _file.Dispose();

    /// <summary>Returns false if the disk is full. Does nothing on 32-bit Linux, where <c>fallocate</c> takes 32-bit lengths.</summary>
    private bool TryReserve(long bytes)
    {
        if (!OperatingSystem.IsLinux() || !Environment.Is64BitProcess)
        {
            return true;
        }

        var failed = Allocate(_file, KeepSize, 0, bytes) != 0;
        var isFull = failed && Marshal.GetLastPInvokeError() is (NoSpace or DiskErrors.QuotaExceeded);
        return !isFull;
    }

    [DllImport("libc", EntryPoint = "fallocate", SetLastError = true)]
    private static extern int Allocate(SafeFileHandle file, int mode, long offset, long length);

    [DllImport("libc", EntryPoint = "sync_file_range")]
    private static extern int SyncRange(SafeFileHandle file, long offset, long length, uint flags);
}
