using System.Runtime.Versioning;

namespace RestReplicas.Platform;

/// <summary>The operating system whose rules apply. Only this folder asks for it; all other code asks for what it needs.</summary>
internal static class CurrentSystem
{
    /// <summary>
    /// The tests preload a library that gives Linux the rules of macOS, and that exports this symbol. A setting would let a user select
    /// macOS's branches without the library, which they need.
    /// </summary>
    private const string SimulationSymbol = "restreplicas_simulates_macos";

    private static readonly bool IsSimulation =
        OperatingSystem.IsLinux() && NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), SimulationSymbol, out _);

    [SupportedOSPlatformGuard("linux")]
    public static bool IsLinux => OperatingSystem.IsLinux() && !IsSimulation;

    public static bool IsMacOS => OperatingSystem.IsMacOS() || IsSimulation;

    [SupportedOSPlatformGuard("windows")]
    public static bool IsWindows => OperatingSystem.IsWindows();
}
