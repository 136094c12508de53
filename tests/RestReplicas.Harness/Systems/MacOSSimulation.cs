namespace RestReplicas.Harness.Systems;

/// <summary>
/// Gives a process on Linux these rules of macOS, and makes RestReplicas take its branches for macOS:
/// <list type="bullet">
/// <item>A <c>flock</c> and a lock of <c>fcntl</c> exclude each other, even within one process.</item>
/// <item>A reserved port cannot be bound again, and 127.0.0.1 is the only loopback address.</item>
/// <item>Signals, <c>O_CLOEXEC</c> and <c>F_FULLFSYNC</c> have the numbers of macOS.</item>
/// <item>A thread's stack has 1.5 MB.</item>
/// </list>
/// </summary>
internal static class MacOSSimulation
{
    private static readonly PreloadedLibrary Library = new("Systems/macos.c");

    /// <summary>Returns the environment variables of such a process.</summary>
    public static async Task<Dictionary<string, string>> Variables() => new()
    {
        ["LD_PRELOAD"] = await Library.Compiled,
        ["DOTNET_Thread_DefaultStackSize"] = "180000", // hexadecimal
    };
}
