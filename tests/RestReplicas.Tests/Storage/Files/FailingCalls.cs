namespace RestReplicas.Tests.Storage.Files;

/// <summary>Controls failing-calls.c, which must be preloaded into this process.</summary>
internal static class FailingCalls
{
    /// <summary>The number that stands for every sync and write-back. They then lose nothing.</summary>
    public const int AllSyncs = -1;

    private const string Library = "failing-calls.so";

    /// <summary>The kinds of calls. "directory" is the sync of a directory.</summary>
    public static readonly string[] Kinds = ["close", "directory", "rename", "sync", "write", "write-back"];

    [DllImport(Library, EntryPoint = "fail_call")]
    internal static extern void Fail(
        [MarshalAs(UnmanagedType.LPUTF8Str)] string folder, [MarshalAs(UnmanagedType.LPUTF8Str)] string call, int number, int error);

    [DllImport(Library, EntryPoint = "lose_cache")]
    internal static extern void LoseCache();

    /// <summary>False if the operation had fewer calls.</summary>
    [DllImport(Library, EntryPoint = "has_failed")]
    internal static extern bool HasFailed();
}
