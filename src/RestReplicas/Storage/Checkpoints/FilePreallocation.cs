using Microsoft.Win32.SafeHandles;
using static SQLitePCL.raw;

namespace RestReplicas.Storage.Checkpoints;

/// <summary>
/// Preallocates space in the database file for every page in the WAL, before the commit. So on a full disk a write can fail, but never a
/// checkpoint or a start. On other systems than Linux, and on file systems without preallocation, only the disk reserve helps.
/// </summary>
internal sealed class FilePreallocation : IDisposable
{
    /// <summary>Bytes to allocate at a time, if available: enough for some thousand commits.</summary>
    private const long ChunkBytes = 1 << 20;

    private readonly string _path;
    private readonly FileStream _file;

    /// <summary>The offset up to which the file is known to have its space. Only the writer thread uses it.</summary>
    private long _reserved;

    // The writer thread sets _needed and then reads _mayBeTruncated; the checkpoint thread does the reverse. So after a truncation, at
    // least one of them allocates the space. With a lock, a commit would wait for a thread of low priority.
    private long _needed;
    private bool _mayBeTruncated;

    public FilePreallocation(string file)
    {
        _path = file;
        _file = SqliteFiles.Open(file, FileAccess.Write);
        Handle = _file.SafeFileHandle;
    }

    /// <summary>A handle of the database file that stays open for as long as SQLite's.</summary>
    public SafeFileHandle Handle { get; }

    /// <summary>
    /// Preallocates space if needed. Throws <see cref="SqliteException"/> with SQLITE_FULL if the disk is full. Runs on the writer thread.
    /// </summary>
    /// <param name="bytes">The length of the file after the next checkpoint.</param>
    public void Reserve(long bytes)
    {
        var neededBefore = Interlocked.Exchange(ref _needed, bytes);
        if (Interlocked.Exchange(ref _mayBeTruncated, false))
        {
            Reset();
        }

        if (bytes > _reserved && !TryReserve(Math.Min(neededBefore, bytes), bytes))
        {
            Volatile.Write(ref _needed, neededBefore);
            throw new SqliteException($"There is not enough disk space for {bytes} bytes in '{_path}'.", SQLITE_FULL);
        }
    }

    /// <summary>
    /// Must be called after a checkpoint on the writer thread. A complete checkpoint truncates the file, and so frees the preallocated
    /// space.
    /// </summary>
    public void Reset() => _reserved = 0;

    /// <summary>
    /// Must be called after a checkpoint on another thread. Allocates the space of concurrent commits again, because the checkpoint may
    /// have freed it. If the disk is full, the next <see cref="Reserve"/> reports that.
    /// </summary>
    public void Restore()
    {
        Interlocked.Exchange(ref _mayBeTruncated, true);
        _ = TryAllocateInChunks(RandomAccess.GetLength(Handle), Volatile.Read(ref _needed));
    }

    /// <summary>
    /// Must be called after SQLite has closed the file: closing any handle releases all POSIX locks of the process on it.
    /// </summary>
    public void Dispose() => _file.Dispose();

    /// <summary>
    /// Allocates only what the file may lack, because XFS needs the whole length of a call free, even where the file has those blocks.
    /// Returns false if the disk is full.
    /// </summary>
    private bool TryReserve(long neededBefore, long bytes)
    {
        var known = Math.Max(_reserved, RandomAccess.GetLength(Handle));
        if (!TryAllocateInChunks(known, neededBefore))
        {
            return false;
        }

        // Allocate the new part in one call. With chunks, a transaction that does not fit would use up the rest of the disk.
        var start = Math.Max(known, neededBefore);
        var wholeChunks = ((bytes / ChunkBytes) + 1) * ChunkBytes;
        if (TryAllocate(start, wholeChunks))
        {
            _reserved = wholeChunks;
            return true;
        }

        if (TryAllocate(start, bytes))
        {
            _reserved = bytes;
            return true;
        }

        return false;
    }

    /// <summary>Allocates a range that the file may still have. XFS then needs only one chunk free for the blocks that exist.</summary>
    private bool TryAllocateInChunks(long start, long end)
    {
        for (var chunk = start; chunk < end; chunk += ChunkBytes)
        {
            if (!TryAllocate(chunk, Math.Min(chunk + ChunkBytes, end)))
            {
                return false;
            }
        }

        return true;
    }

    private bool TryAllocate(long start, long end) => DiskBlocks.TryPreallocate(Handle, start, end);
}
