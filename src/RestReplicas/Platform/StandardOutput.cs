using Microsoft.Win32.SafeHandles;

namespace RestReplicas.Platform;

/// <summary>The standard output, as a pipe, file or terminal. <see cref="Console"/> ignores failed writes to a closed pipe.</summary>
internal static class StandardOutput
{
    public const string Path = "/dev/stdout";

    private const int Descriptor = 1;

    /// <summary>POLLERR, POLLHUP and POLLNVAL, which <c>poll</c> reports without being asked for them.</summary>
    private const short ClosedEvents = 0x8 | 0x10 | 0x20;

    /// <summary>Whether the commands that a user reads here are pasted into PowerShell, and not into a POSIX shell.</summary>
    public static bool IsReadInPowerShell => CurrentSystem.IsWindows;

    private static SafeFileHandle Handle => new(Descriptor, ownsHandle: false);

    /// <summary>True if the pipe has no reader any more, or the terminal was closed. Always false on other systems than Linux.</summary>
    public static bool IsClosed()
    {
        var output = new Libc.PollEntry(Descriptor, Events: 0, Returned: 0);
        return CurrentSystem.IsLinux && Libc.Poll(ref output, count: 1, timeout: 0) > 0 && (output.Returned & ClosedEvents) != 0;
    }

    /// <summary>Returns a <see cref="FileStream"/> for a pipe on Unix, and otherwise a <see cref="BufferedStream"/>.</summary>
    public static Stream Open(int bufferSize)
    {
        // For a pipe, use a FileStream: .NET's console stream hides that the reader has ended.
        if (!CurrentSystem.IsWindows)
        {
            var stream = new FileStream(Handle, FileAccess.Write, bufferSize);
            if (!stream.CanSeek)
            {
                return stream;
            }
        }

        // For a file, use the console stream: a FileStream would not move the position from which other programs continue.
        return new BufferedStream(Console.OpenStandardOutput(), bufferSize);
    }

    /// <summary>Brings the output to the disk, if it is a file. Does nothing on Windows.</summary>
    public static void Sync()
    {
        if (!CurrentSystem.IsWindows)
        {
            FileCalls.Sync(Handle, Path);
        }
    }
}
