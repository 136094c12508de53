using Microsoft.Win32.SafeHandles;

namespace RestReplicas.Platform;

/// <summary>Allocates and prefetches the blocks of a file.</summary>
internal static class DiskBlocks
{
    /// <summary>macOS lacks these calls, and on 32-bit Linux they take 32-bit lengths.</summary>
    private static bool HasCalls => CurrentSystem.IsLinux && Environment.Is64BitProcess;

    /// <summary>
    /// Allocates a range without changing the file's length. Returns false if the disk is full. Does nothing on other systems than Linux.
    /// </summary>
    public static bool TryPreallocate(SafeFileHandle file, long start, long end)
    {
        const int KeepSize = 1; // FALLOC_FL_KEEP_SIZE
        if (start >= end || !HasCalls)
        {
            return true;
        }

        var failed = Libc.Allocate(file, KeepSize, start, end - start) != 0;
        return !failed || !SystemErrors.IsDiskFull(Marshal.GetLastPInvokeError());
    }

    /// <summary>Gives an empty file a length, and its blocks: a sparse file would reserve nothing. Returns false if that fails.</summary>
    public static bool TryAllocate(SafeFileHandle file, long bytes)
    {
        if (!HasCalls)
        {
            // NTFS allocates the full length unless a file is sparse. APFS does not, so a Mac has no reserve.
            RandomAccess.SetLength(file, bytes);
            return true;
        }

        return IsNoLackOfSpace(Libc.PosixAllocate(file, 0, bytes));
    }

    /// <summary>Starts to read a range into the page cache. Does nothing on other systems than Linux.</summary>
    public static void Prefetch(SafeFileHandle file, long start, long length)
    {
        const int WillNeed = 3; // POSIX_FADV_WILLNEED
        if (HasCalls)
        {
            _ = Libc.Advise(file, start, length, WillNeed);
        }
    }

    /// <summary>
    /// Whether space was allocated, or the file system cannot allocate any. musl returns an error then; glibc writes to every block
    /// instead. Such a disk has no reserve, but does not count as full.
    /// </summary>
    internal static bool IsNoLackOfSpace(int error) => error == 0 || SystemErrors.IsUnsupported(error);
}
