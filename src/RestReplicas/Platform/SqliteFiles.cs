namespace RestReplicas.Platform;

/// <summary>Opens the files that SQLite locks.</summary>
internal static class SqliteFiles
{
    /// <summary>
    /// Returns the name under which SQLite opens a database. On Unix, the process locks the file as a whole. Connections then lock each
    /// other without system calls, and the index of the WAL is in memory. As a memory-mapped file, the index could crash the process when
    /// the disk is full.
    /// </summary>
    public static string DataSourceOf(string file)
    {
        if (CurrentSystem.IsWindows)
        {
            return file;
        }

        var escaped = Path.GetFullPath(file)
            .Replace("%", "%25", StringComparison.Ordinal)
            .Replace("?", "%3f", StringComparison.Ordinal)
            .Replace("#", "%23", StringComparison.Ordinal);
        return $"file:{escaped}?vfs=unix-excl";
    }

    /// <summary>
    /// Opens a file that SQLite has open, or may open meanwhile. .NET takes a <c>flock</c> on every file that it opens, and SQLite locks
    /// with <c>fcntl</c>. On macOS, each of these locks excludes the other, even within one process, so the stream has no lock there.
    /// </summary>
    /// <remarks>On Unix, closing the stream releases the locks that SQLite has on the file in this process.</remarks>
    /// <param name="permissions">The permissions of a new file.</param>
    public static FileStream Open(
        string path, FileAccess access, FileMode mode = FileMode.Open, UnixFileMode? permissions = null, int bufferSize = 0)
    {
        if (CurrentSystem.IsMacOS && mode == FileMode.Open && File.Exists(path)) // .NET explains a missing file
        {
            return new FileStream(Libc.OpenExisting(path, access, action: "open"), access, bufferSize);
        }

        var options = new FileStreamOptions
        {
            Mode = mode,
            Access = access,
            Share = FileShare.ReadWrite | FileShare.Delete,
            BufferSize = bufferSize,
        };
        var stream = FilePermissions.Open(path, options, permissions);
        if (CurrentSystem.IsMacOS)
        {
            // Only .NET can create the file. SQLite does not know a new file yet, so it is enough to release the lock.
            const int Unlock = 8; // LOCK_UN
            _ = Libc.Lock(stream.SafeFileHandle, Unlock);
        }

        return stream;
    }
}
