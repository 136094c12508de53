namespace RestReplicas.Platform;

/// <summary>
/// Starts the program again in the same process, with the same arguments and standard streams. .NET reads some settings only while it
/// starts, before a program can choose them.
/// </summary>
internal static class RuntimeRestart
{
    /// <summary>Returns only if the restart is not possible. Must be called before the program has done any work.</summary>
    /// <param name="variables">Variables for the environment. Those that are set already keep their values.</param>
    public static unsafe void TryWith(IReadOnlyDictionary<string, string> variables)
    {
        const string CommandLine = "/proc/self/cmdline";
        if (!CurrentSystem.IsLinux || Environment.ProcessPath is not { } program || !File.Exists(CommandLine))
        {
            return;
        }

        if (variables.Any(variable => Libc.SetVariable(variable.Key, variable.Value, overwrite: 0) != 0))
        {
            return;
        }

        // Each argument ends with a zero byte, as execv needs it.
        var arguments = File.ReadAllBytes(CommandLine);
        fixed (byte* first = arguments)
        {
            var address = (nint)first;
            var starts = Enumerable.Range(0, arguments.Length).Where(i => i == 0 || arguments[i - 1] == 0);
            DeleteDiagnosticsSocket();
            _ = Libc.Execute(program, [.. starts.Select(start => address + start), 0]);
        }
    }

    /// <summary>Frees the socket's name for the next runtime, so that tools such as dotnet-counters can connect.</summary>
    private static void DeleteDiagnosticsSocket()
    {
        try
        {
            Array.ForEach(Directory.GetFiles(Path.GetTempPath(), $"dotnet-diagnostic-{Environment.ProcessId}-*-socket"), File.Delete);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A container may have no folder for temporary files, or a read-only one. The runtime has no socket then.
        }
    }
}
