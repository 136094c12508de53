namespace RestReplicas.Harness.Processes;

/// <summary>A program of a Linux system, such as stat or mount. Other systems have other options, so the test is skipped there.</summary>
internal static class Utility
{
    public static (int ExitCode, string Output) Run(string program, params string[] arguments)
    {
        Needs.Linux($"run {program}");
        var start = new ProcessStartInfo(Needs.Program(program), arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return (process.ExitCode, output);
    }
}
