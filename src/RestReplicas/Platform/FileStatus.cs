namespace RestReplicas.Platform;

/// <summary>Properties of a file on Linux that .NET does not provide: struct statx, which is the same on every architecture.</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
public readonly struct FileStatus
{
    private const int CurrentFolder = -100; // AT_FDCWD
    private const uint Fields = 0x119; // STATX_TYPE | STATX_UID | STATX_GID | STATX_INO
    private const int KindBits = 0xf000; // S_IFMT
    private const int PlainFile = 0x8000; // S_IFREG

    [FieldOffset(20)]
    internal readonly uint User;

    [FieldOffset(24)]
    internal readonly uint Group;

    [FieldOffset(32)]
    private readonly ulong _inode;

    [FieldOffset(28)]
    private readonly ushort _mode;

    /// <summary>False for directories, pipes, devices and sockets. On systems other than Linux, false only for paths in /dev/.</summary>
    public static bool IsPlainFile(string path) =>
        CurrentSystem.IsLinux ? (Of(path)._mode & KindBits) == PlainFile : !path.StartsWith("/dev/", StringComparison.Ordinal);

    /// <summary>Whether the path names a file that is already open, such as /proc/self/fd/3. Its link need not lead to a file.</summary>
    internal static bool IsOpenFile(string path) => path.StartsWith("/proc/", StringComparison.Ordinal);

    /// <summary>
    /// Returns the number that identifies a file on its disk; null if it cannot be read, and on other systems than Linux.
    /// </summary>
    internal static ulong? InodeOf(string path)
    {
        try
        {
            return CurrentSystem.IsLinux ? Of(path)._inode : null;
        }
        catch (Exception e) when (e is IOException or EntryPointNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Returns whether the file exists. Unlike <see cref="File.Exists"/>, throws if the disk cannot be read.</summary>
    internal static bool Exists(string file)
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

    /// <summary>Reads the properties of a file, following links. Only Linux can.</summary>
    internal static FileStatus Of(string path)
    {
        if (Libc.ReadStatus(CurrentFolder, path, flags: 0, Fields, out var status) != 0)
        {
            throw new IOException($"'{path}' cannot be examined: {Marshal.GetLastPInvokeErrorMessage()}.");
        }

        return status;
    }
}
