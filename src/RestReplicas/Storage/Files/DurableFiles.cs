using Microsoft.Win32.SafeHandles;

namespace RestReplicas.Storage.Files;

/// <summary>Writes files so that a power failure loses none. Even a synced file can be lost if its directory is not synced.</summary>
internal static class DurableFiles
{
    /// <summary>Calls fsync itself, because .NET cannot open directories. Windows needs no sync: NTFS journals directory entries.</summary>
    public static void SyncDirectory(string path)
    {
        if (!OperatingSystem.IsWindows())
        {
            Sync(path, FSync);
        }
    }

    /// <summary>
    /// Syncs the entry of a directory in its parent. If the user has no permission to read the parent, Linux syncs the whole file system
    /// instead, and other systems do nothing.
    /// </summary>
    public static void SyncParentOf(string path)
    {
        try
        {
            SyncDirectory(Path.GetDirectoryName(path) ?? path);
        }
        catch (UnauthorizedAccessException)
        {
            if (OperatingSystem.IsLinux())
            {
                Sync(path, SyncFileSystem);
            }
        }
    }

    public static void SyncFile(string file)
    {
        using var handle = File.OpenHandle(file, access: FileAccess.ReadWrite);
        RandomAccess.FlushToDisk(handle);
    }

    /// <summary>Returns whether the file exists. Unlike <see cref="File.Exists"/>, throws if the disk cannot be read.</summary>
    public static bool Exists(string file)
    {
        try
        {
            _ = File.GetAttributes(file);
            return true;
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return false;
        }
    }

    /// <summary>Replaces a file atomically and durably.</summary>
    public static void Replace(string file, ReadOnlySpan<byte> content) => Commit(Prepare(file, content), file);

    /// <summary>Writes and syncs a temporary file for <see cref="Commit"/>. Returns its path.</summary>
    public static string Prepare(string file, ReadOnlySpan<byte> content)
    {
        var temporary = file + ".new";
        using var stream = new FileStream(temporary, FileMode.Create, FileAccess.Write, FileShare.None);
        stream.Write(content);
        stream.Flush(flushToDisk: true);
        return temporary;
    }

    /// <summary>Renames a synced file, replacing the target, and syncs the directory.</summary>
    public static void Commit(string temporary, string file)
    {
        File.Move(temporary, file, overwrite: true);
        SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(file))!);
    }

    private static void Sync(string path, Func<SafeFileHandle, int> sync)
    {
        const int accessDenied = 13; // EACCES
        using var directory = Open(path, flags: 0);
        if (directory.IsInvalid || sync(directory) != 0)
        {
            var error = Marshal.GetLastPInvokeError();
            var message = $"Could not sync directory '{path}': {Marshal.GetPInvokeErrorMessage(error)}";
            throw error == accessDenied ? new UnauthorizedAccessException(message) : new IOException(message);
        }
    }

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern SafeFileHandle Open([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags);

    [DllImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static extern int FSync(SafeFileHandle directory);

    [DllImport("libc", EntryPoint = "syncfs", SetLastError = true)]
    private static extern int SyncFileSystem(SafeFileHandle directory);
}
