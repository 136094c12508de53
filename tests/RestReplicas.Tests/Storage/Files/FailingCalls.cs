namespace RestReplicas.Tests.Storage.Files;

/// <summary>Controls failing-calls.c, which must be preloaded into this process.</summary>
internal static class FailingCalls
{
    /// <summary>The number that stands for every sync and write-back. They then lose nothing.</summary>
    public const int AllSyncs = -1;

    private const string Library = "failing-calls.so";

    /// <summary>The kind of the call that has failed; null if the operation had fewer calls.</summary>
    public static string? Failed => Marshal.PtrToStringUTF8(FailedCall());

    [DllImport(Library, EntryPoint = "fail_call")]
    internal static extern void Fail([MarshalAs(UnmanagedType.LPUTF8Str)] string folder, int number, int error);

    [DllImport(Library, EntryPoint = "lose_cache")]
    internal static extern void LoseCache();

    [DllImport(Library, EntryPoint = "failed_call")]
    private static extern nint FailedCall();
}
