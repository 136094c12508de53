namespace RestReplicas.Platform;

/// <summary>
/// Renames files and directories. Windows refuses that while another program has a file open, and virus scanners and indexers briefly open
/// every new file. So a refused rename is retried there.
/// </summary>
internal static class Renames
{
    /// <summary>The pauses between the attempts: two seconds in all. Most scans take milliseconds.</summary>
    private static readonly int[] PauseMilliseconds = [1, 2, 5, 10, 20, 50, 100, 200, 300, 400, 400, 500];

    /// <summary>Renames a file, and replaces the target if it exists.</summary>
    public static void MoveFile(string source, string target) => Run(() => File.Move(source, target, overwrite: true));

    /// <summary>Renames a directory. The target must not exist.</summary>
    public static void MoveDirectory(string source, string target) => Run(() => Directory.Move(source, target));

    /// <summary>Throws the error of the last attempt.</summary>
    internal static void Retry(Action rename, Action<int> pause)
    {
        foreach (var milliseconds in PauseMilliseconds)
        {
            try
            {
                rename();
                return;
            }
            catch (Exception e) when (SystemErrors.MayBeOpenElsewhere(e.HResult))
            {
                pause(milliseconds);
            }
        }

        rename();
    }

    private static void Run(Action rename)
    {
        if (CurrentSystem.IsWindows)
        {
            Retry(rename, Thread.Sleep);
        }
        else
        {
            rename();
        }
    }
}
