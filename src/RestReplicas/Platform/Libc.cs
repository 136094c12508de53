using Microsoft.Win32.SafeHandles;

namespace RestReplicas.Platform;

/// <summary>The functions of the C library that .NET does not offer, or whose errors it discards.</summary>
internal static class Libc
{
    private const string Library = "libc";

    /// <summary>The C library as SQLite and .NET see it, with the functions that a preloaded library replaces.</summary>
    private const string MainProgram = "main program";

    static Libc() => NativeLibrary.SetDllImportResolver(
        typeof(Libc).Assembly, (name, _, _) => name == MainProgram ? NativeLibrary.GetMainProgramHandle() : 0);

    /// <summary>Repeats a call that a signal has interrupted. Returns its errno; 0 if it succeeds.</summary>
    public static int ErrorOf(Func<int> call)
    {
        int error;
        do
        {
            error = call() >= 0 ? 0 : Marshal.GetLastPInvokeError();
        }
        while (error == SystemErrors.Interrupted);

        return error;
    }

    /// <summary>Opens an existing file or directory, without .NET's checks and locks. Child processes do not inherit it.</summary>
    /// <param name="action">The action that an error names, as in "Could not sync".</param>
    public static SafeFileHandle OpenExisting(string path, FileAccess access, string action)
    {
        var closeOnExec = CurrentSystem.IsMacOS ? 0x1000000 : 0x80000; // O_CLOEXEC
        var accessMode = access switch
        {
            FileAccess.Read => 0, // O_RDONLY
            FileAccess.Write => 1, // O_WRONLY
            _ => 2, // O_RDWR
        };
        var descriptor = -1;
        var error = ErrorOf(() => descriptor = Open(path, accessMode | closeOnExec));
        if (error == 0)
        {
            return new SafeFileHandle(descriptor, ownsHandle: true);
        }

        var message = $"Could not {action} '{path}': {Marshal.GetPInvokeErrorMessage(error)}.";
        throw error == SystemErrors.AccessDenied ? new UnauthorizedAccessException(message) : new IOException(message, error);
    }

    [DllImport(MainProgram, EntryPoint = "close", SetLastError = true)]
    public static extern int Close(int descriptor);

    [DllImport(MainProgram, EntryPoint = "flock", SetLastError = true)]
    public static extern int Lock(SafeFileHandle file, int operation);

    /// <summary>Only for commands without an argument: on Apple silicon, .NET cannot pass the variable arguments of a C function.</summary>
    [DllImport(MainProgram, EntryPoint = "fcntl", SetLastError = true)]
    public static extern int Control(SafeFileHandle file, int command);

    [DllImport(MainProgram, EntryPoint = "fsync", SetLastError = true)]
    public static extern int Sync(SafeFileHandle file);

    [DllImport(MainProgram, EntryPoint = "fdatasync")]
    public static extern int SyncData(SafeFileHandle file);

    [DllImport(MainProgram, EntryPoint = "sync_file_range", SetLastError = true)]
    public static extern int SyncRange(SafeFileHandle file, long offset, long length, uint flags);

    [DllImport(MainProgram, EntryPoint = "syncfs", SetLastError = true)]
    public static extern int SyncFileSystem(SafeFileHandle file);

    [DllImport(Library, EntryPoint = "fallocate", SetLastError = true)]
    public static extern int Allocate(SafeFileHandle file, int mode, long offset, long length);

    [DllImport(Library, EntryPoint = "posix_fallocate")]
    public static extern int PosixAllocate(SafeFileHandle file, long offset, long length);

    [DllImport(Library, EntryPoint = "posix_fadvise")]
    public static extern int Advise(SafeFileHandle file, long offset, long length, int advice);

    [DllImport(Library, EntryPoint = "statx", SetLastError = true)]
    public static extern int ReadStatus(
        int folder, [MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags, uint fields, out FileStatus status);

    [DllImport(Library, EntryPoint = "lchown", SetLastError = true)]
    public static extern int ChangeOwner([MarshalAs(UnmanagedType.LPUTF8Str)] string path, uint user, uint group);

    [DllImport(Library, EntryPoint = "geteuid")]
    public static extern uint EffectiveUser();

    [DllImport(Library, EntryPoint = "nice")]
    public static extern int Nice(int by);

    /// <summary>Sets a variable for <see cref="Execute"/>. .NET's own method changes only a copy of the environment.</summary>
    [DllImport(Library, EntryPoint = "setenv")]
    public static extern int SetVariable(
        [MarshalAs(UnmanagedType.LPUTF8Str)] string name, [MarshalAs(UnmanagedType.LPUTF8Str)] string value, int overwrite);

    [DllImport(Library, EntryPoint = "execv")]
    public static extern int Execute([MarshalAs(UnmanagedType.LPUTF8Str)] string program, nint[] arguments);

    [DllImport(Library, EntryPoint = "poll")]
    public static extern int Poll(ref PollEntry entries, nuint count, int timeout);

    [DllImport(Library, EntryPoint = "clock_gettime")]
    public static extern int ReadClock(int clock, out TimeSpec time);

    /// <summary>It cannot create a file, because the permissions are a variable argument.</summary>
    [DllImport(MainProgram, EntryPoint = "open", SetLastError = true)]
    private static extern int Open([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags);

    /// <summary>struct pollfd.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public readonly record struct PollEntry(int Descriptor, short Events, short Returned);

    /// <summary>struct timespec: two pointer-sized numbers. On 32-bit ARM, too, <c>clock_gettime</c> uses this layout.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public readonly record struct TimeSpec(nint Seconds, nint Nanoseconds);
}
