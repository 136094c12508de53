using Microsoft.Win32.SafeHandles;

namespace RestReplicas.Storage.Files;

/// <summary>
/// The system calls that bring a file to the disk. .NET discards their errors on Linux. Here, a failure throws
/// <see cref="FileWriteException"/>, and a call that the file system lacks does nothing. Paths only name the file in errors.
/// </summary>
internal static class FileCalls
{
    /// <summary>The C library as SQLite and .NET see it, with the functions that a preloaded library replaces.</summary>
    private const string Library = "main program";

    private const int NotPermitted = 1; // EPERM
    private const int Interrupted = 4; // EINTR
    private const int AccessDenied = 13; // EACCES
    private const int Invalid = 22; // EINVAL

    static FileCalls() => NativeLibrary.SetDllImportResolver(
        typeof(FileCalls).Assembly, (name, _, _) => name == Library ? NativeLibrary.GetMainProgramHandle() : 0);

    /// <summary>
    /// Writes the changes in a range, and waits for them. That does not make them durable. But one sync of all changes would fill the
    /// disk's queue, and clients' writes would wait behind it. Does nothing on other systems than Linux.
    /// </summary>
    public static void WriteBack(SafeFileHandle file, string path, long start, long end)
    {
        const uint WriteAndWait = 7; // SYNC_FILE_RANGE_WAIT_BEFORE, _WRITE and _WAIT_AFTER
        if (!OperatingSystem.IsLinux() || start >= end)
        {
            return;
        }

        var error = ErrorOf(() => SyncRange(file, start, end - start, WriteAndWait));
        if (error != NotPermitted) // a sandbox may forbid the call
        {
            Check(error, path);
        }
    }

    public static void Sync(SafeFileHandle file, string path)
    {
        if (OperatingSystem.IsWindows())
        {
#pragma warning disable RS0030 // on Windows, it reports errors
            RandomAccess.FlushToDisk(file);
#pragma warning restore RS0030
        }
        else if (!OperatingSystem.IsMacOS() || !TrySyncFully(file, path))
        {
            Check(ErrorOf(() => FSync(file)), path);
        }
    }

    /// <summary>Closes a file that no other thread uses. A network disk may report a failed write only now.</summary>
    public static void Close(SafeFileHandle file, string path)
    {
        if (OperatingSystem.IsWindows())
        {
            file.Dispose();
            return;
        }

        // The descriptor is released whatever the result is, so the call is never repeated.
        var descriptor = (int)file.DangerousGetHandle();
        file.SetHandleAsInvalid();
        if (Close(descriptor) != 0)
        {
            Check(Marshal.GetLastPInvokeError(), path);
        }
    }

    /// <summary>Makes the names in a directory durable. Windows needs no sync: NTFS journals directory entries.</summary>
    public static void SyncDirectory(string path)
    {
        if (!OperatingSystem.IsWindows())
        {
            using var directory = OpenToSync(path);
            Check(ErrorOf(() => FSync(directory)), path);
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
            if (OperatingSystem.IsLinux())
            {
                using var child = OpenToSync(path);
                Check(ErrorOf(() => SyncFileSystem(child)), path);
            }
        }
    }

    /// <summary>On macOS, only F_FULLFSYNC empties the drive's cache. Returns false if the file does not support it.</summary>
    private static bool TrySyncFully(SafeFileHandle file, string path)
    {
        const int FullSync = 51;
        var error = ErrorOf(() => Control(file, FullSync));
        if (error is 5 or 28 or 69) // EIO, ENOSPC and EDQUOT
        {
            Check(error, path);
        }

        return error == 0;
    }

    /// <summary>.NET cannot open directories.</summary>
    private static SafeFileHandle OpenToSync(string path)
    {
        var descriptor = Open(path, flags: 0);
        if (descriptor >= 0)
        {
            return new SafeFileHandle(descriptor, ownsHandle: true);
        }

        var error = Marshal.GetLastPInvokeError();
        var message = $"Could not sync '{path}': {Marshal.GetPInvokeErrorMessage(error)}.";
        throw error == AccessDenied ? new UnauthorizedAccessException(message) : new IOException(message, error);
    }

    /// <summary>Returns the errno of a call; 0 if it succeeds.</summary>
    private static int ErrorOf(Func<int> call)
    {
        int error;
        do
        {
            error = call() == 0 ? 0 : Marshal.GetLastPInvokeError();
        }
        while (error == Interrupted);

        return error;
    }

    private static void Check(int error, string path)
    {
        // ENOSYS, ENOTSUP and EOPNOTSUPP have other numbers on each system.
        var isUnsupported = OperatingSystem.IsLinux() ? error is Invalid or 38 or 95 : error is Invalid or 45 or 78 or 102;
        if (error != 0 && !isUnsupported)
        {
            throw new FileWriteException($"'{path}' did not reach the disk: {Marshal.GetPInvokeErrorMessage(error)}.", error);
        }
    }

    [DllImport(Library, EntryPoint = "open", SetLastError = true)]
    private static extern int Open([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags);

    [DllImport(Library, EntryPoint = "sync_file_range", SetLastError = true)]
    private static extern int SyncRange(SafeFileHandle file, long offset, long length, uint flags);

    [DllImport(Library, EntryPoint = "fsync", SetLastError = true)]
    private static extern int FSync(SafeFileHandle file);

    [DllImport(Library, EntryPoint = "syncfs", SetLastError = true)]
    private static extern int SyncFileSystem(SafeFileHandle file);

    [DllImport(Library, EntryPoint = "fcntl", SetLastError = true)]
    private static extern int Control(SafeFileHandle file, int command);

    [DllImport(Library, EntryPoint = "close", SetLastError = true)]
    private static extern int Close(int descriptor);
}
