using Microsoft.Win32.SafeHandles;

namespace RestReplicas.Platform;

/// <summary>
/// The system calls that bring a file to the disk. .NET discards their errors on Linux. Here, a failure throws
/// <see cref="FileWriteException"/>, and a call that the file system lacks does nothing. Paths only name the file in errors.
/// </summary>
internal static class FileCalls
{
    /// <summary>Whether <see cref="TrySyncData"/> can be called. On macOS, fdatasync would leave the data in the drive's cache.</summary>
    public static bool CanSyncData => CurrentSystem.IsLinux;

    /// <summary>
    /// Writes the changes in a range, and waits for them. That does not make them durable. But one sync of all changes would fill the
    /// disk's queue, and clients' writes would wait behind it. Does nothing on other systems than Linux.
    /// </summary>
    public static void WriteBack(SafeFileHandle file, string path, long start, long end)
    {
        const uint WriteAndWait = 7; // SYNC_FILE_RANGE_WAIT_BEFORE, _WRITE and _WAIT_AFTER
        if (!CurrentSystem.IsLinux || start >= end)
        {
            return;
        }

        var error = Libc.ErrorOf(() => Libc.SyncRange(file, start, end - start, WriteAndWait));
        if (error != SystemErrors.NotPermitted) // a sandbox may forbid the call
        {
            Check(error, path);
        }
    }

    public static void Sync(SafeFileHandle file, string path)
    {
        if (CurrentSystem.IsWindows)
        {
            RandomAccess.FlushToDisk(file); // on Windows, it reports errors
        }
        else if (!CurrentSystem.IsMacOS || !TrySyncFully(file, path))
        {
            Check(Libc.ErrorOf(() => Libc.Sync(file)), path);
        }
    }

    /// <summary>
    /// Syncs a file without its timestamps, which a journaling file system would have to commit. Returns false if that fails.
    /// </summary>
    public static bool TrySyncData(SafeFileHandle file) => Libc.SyncData(file) == 0;

    /// <summary>Closes a file that no other thread uses. A network disk may report a failed write only now.</summary>
    public static void Close(SafeFileHandle file, string path)
    {
        if (CurrentSystem.IsWindows)
        {
            file.Dispose();
            return;
        }

        // The descriptor is released whatever the result is, so the call is never repeated.
        var descriptor = (int)file.DangerousGetHandle();
        file.SetHandleAsInvalid();
        if (Libc.Close(descriptor) != 0)
        {
            Check(Marshal.GetLastPInvokeError(), path);
        }
    }

    /// <summary>Makes the names in a directory durable. Windows needs no sync: NTFS journals directory entries.</summary>
    public static void SyncDirectory(string path)
    {
        if (!CurrentSystem.IsWindows)
        {
            using var directory = OpenToSync(path);
            Check(Libc.ErrorOf(() => Libc.Sync(directory)), path);
        }
    }

    /// <summary>
    /// Makes the name of a file or directory durable. If the user has no permission to read the parent, Linux syncs the whole file system
    /// instead, and other systems do nothing.
    /// </summary>
    public static void SyncParentOf(string path)
    {
        try
        {
            SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(path)) ?? path);
        }
        catch (UnauthorizedAccessException)
        {
            if (CurrentSystem.IsLinux)
            {
                using var child = OpenToSync(path);
                Check(Libc.ErrorOf(() => Libc.SyncFileSystem(child)), path);
            }
        }
    }

    /// <summary>On macOS, only F_FULLFSYNC empties the drive's cache. Returns false if the file does not support it.</summary>
    private static bool TrySyncFully(SafeFileHandle file, string path)
    {
        const int FullSync = 51;
        var error = Libc.ErrorOf(() => Libc.Control(file, FullSync));
        if (error == SystemErrors.InputOutput || SystemErrors.IsDiskFull(error))
        {
            Check(error, path);
        }

        return error == 0;
    }

    /// <summary>.NET cannot open directories.</summary>
    private static SafeFileHandle OpenToSync(string path) => Libc.OpenExisting(path, FileAccess.Read, action: "sync");

    private static void Check(int error, string path)
    {
        if (error != 0 && !SystemErrors.IsUnsupported(error))
        {
            throw new FileWriteException($"'{path}' did not reach the disk: {Marshal.GetPInvokeErrorMessage(error)}.", error);
        }
    }
}
