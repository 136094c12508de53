namespace RestReplicas.Harness;

internal static class Posix
{
    public const int SigInt = 2;
    public const int SigKill = 9;
    public const int SigAlrm = 14;
    public const int SigTerm = 15;
    public const int SigCont = 18;
    public const int SigStop = 19;

    [DllImport("libc", EntryPoint = "kill", SetLastError = true)]
    public static extern int Kill(int process, int signal);
}
