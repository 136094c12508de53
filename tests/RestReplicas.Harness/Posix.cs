namespace RestReplicas.Harness;

internal static class Posix
{
    public const int SigHup = 1;
    public const int SigInt = 2;
    public const int SigQuit = 3;
    public const int SigKill = 9;
    public const int SigAlrm = 14;
    public const int SigTerm = 15;
    public const int SigCont = 18;
    public const int SigStop = 19;

    [DllImport("libc", EntryPoint = "kill", SetLastError = true)]
    public static extern int Kill(int process, int signal);

    /// <summary>Gives a signal its default action again if this process ignores it. Child processes inherit what is ignored.</summary>
    public static void StopIgnoring(int signal)
    {
        const nint Default = 0;
        const nint Ignore = 1;

        // Larger than struct sigaction, which begins with the handler.
        var action = new nint[64];
        if (ReadAction(signal, 0, action) == 0 && action[0] == Ignore)
        {
            _ = SetHandler(signal, Default);
        }
    }

    [DllImport("libc", EntryPoint = "sigaction")]
    private static extern int ReadAction(int signal, nint none, [Out] nint[] action);

    [DllImport("libc", EntryPoint = "signal")]
    private static extern nint SetHandler(int signal, nint handler);
}
