using System.ComponentModel;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.Systemd;

/// <summary>Runs the system's own programs, without a shell.</summary>
internal static class SystemCommand
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);
    private static readonly string[] Folders = ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];

    public static bool Succeeds(params string[] words) => Execute(words).Code == 0;

    /// <summary>Returns the standard output, whatever the exit code is.</summary>
    public static string Read(params string[] words) => Execute(words).Output;

    /// <exception cref="UserErrorException">The program has failed.</exception>
    public static void Run(params string[] words)
    {
        if (Execute(words) is { Code: not 0 } failed)
        {
            throw new UserErrorException($"'{string.Join(' ', words)}' has failed: {failed.Error}\nFix that, and run this command again.");
        }
    }

    private static (int Code, string Output, string Error) Execute(string[] words)
    {
        // .NET would look in the working directory first, whose files root must not run.
        var program = Folders.Select(folder => Path.Combine(folder, words[0])).FirstOrDefault(File.Exists) ?? $"/usr/bin/{words[0]}";
        var start = new ProcessStartInfo(program, words[1..]) { RedirectStandardOutput = true, RedirectStandardError = true };
        try
        {
            using var process = Process.Start(start)!;
            var output = process.StandardOutput.ReadToEndAsync();
            var error = process.StandardError.ReadToEndAsync();
            if (!process.WaitForExit(Limit))
            {
                process.Kill();
                throw new UserErrorException($"'{string.Join(' ', words)}' has not ended within {Limit.TotalMinutes} minutes.");
            }

            return (process.ExitCode, output.Result.Trim(), error.Result.Trim());
        }
        catch (Win32Exception e)
        {
            throw new UserErrorException($"This command needs the program '{words[0]}': {e.Message}");
        }
    }
}
