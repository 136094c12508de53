using RestReplicas.Platform;

namespace RestReplicas.Harness.Processes;

/// <summary>
/// Debian's libfaketime: another wall clock for one process. Its monotonic clocks, CLOCK_BOOTTIME among them, and its waits
/// stay as they are.
/// </summary>
internal static class WallClock
{
    private static readonly string? Library = CurrentSystem.IsLinux ? FindLibrary() : null;

    /// <summary>Whether the library is installed.</summary>
    public static bool CanBeMoved => Library is not null;

    public static void Set(ReplicaProcess node, TimeSpan offset)
    {
        Needs.Linux("preload a library");
        node.Preload(Library ?? throw Needs.NotInstalled("faketime"));
        node.Settings["FAKETIME"] = $"{(offset < TimeSpan.Zero ? "-" : "+")}{offset.Duration().TotalSeconds:0}";
        node.Settings["FAKETIME_DONT_FAKE_MONOTONIC"] = "1";
        node.Settings["FAKETIME_FORCE_MONOTONIC_FIX"] = "0"; // else waits end at once
    }

    private static string? FindLibrary()
    {
        // Links are not followed: some lead back to where they are, and one who has not installed it would look for ever.
        var withoutLinks = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        return Directory.EnumerateFiles("/usr/lib", "libfaketime.so.1", withoutLinks).FirstOrDefault();
    }
}
