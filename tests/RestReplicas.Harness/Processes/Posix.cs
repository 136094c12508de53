using RestReplicas.Platform;

namespace RestReplicas.Harness.Processes;

/// <summary>The signals of Linux and macOS.</summary>
internal static class Posix
{
    public const int SigHup = 1;
    public const int SigInt = 2;
    public const int SigQuit = 3;
    public const int SigKill = 9;
    public const int SigAlrm = 14;
    public const int SigTerm = 15;

    /// <summary>The C library, with the functions that a preloaded library replaces.</summary>
    private const string MainProgram = "main program";

    static Posix() => NativeLibrary.SetDllImportResolver(
        typeof(Posix).Assembly, (name, _, _) => name == MainProgram ? NativeLibrary.GetMainProgramHandle() : 0);

    public static int SigStop => CurrentSystem.IsMacOS ? 17 : 19;

    public static int SigCont => CurrentSystem.IsMacOS ? 19 : 18;

    /// <summary>Returns 0 if the signal was sent. Skips the test on Windows.</summary>
    public static int Kill(int process, int signal)
    {
        Needs.Unix("send a signal");
        return SendSignal(process, signal);
    }

    /// <summary>Gives a signal its default action again if this process ignores it. Child processes inherit what is ignored.</summary>
    public static void StopIgnoring(int signal)
    {
        const nint Default = 0;
        const nint Ignore = 1;

        // Larger than struct sigaction, which begins with the handler.
        var action = new nint[64];
        if (!CurrentSystem.IsWindows && ReadAction(signal, 0, action) == 0 && action[0] == Ignore)
        {
            _ = SetHandler(signal, Default);
        }
    }

    [DllImport(MainProgram, EntryPoint = "kill")]
    private static extern int SendSignal(int process, int signal);

    [DllImport(MainProgram, EntryPoint = "sigaction")]
    private static extern int ReadAction(int signal, nint none, [Out] nint[] action);

    [DllImport(MainProgram, EntryPoint = "signal")]
    private static extern nint SetHandler(int signal, nint handler);
}
