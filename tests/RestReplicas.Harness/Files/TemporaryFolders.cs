using RestReplicas.Platform;

namespace RestReplicas.Harness.Files;

/// <summary>What a test leaves on disk.</summary>
internal static class TemporaryFolders
{
    private const string Prefix = "restreplicas-run-";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>Creates a temporary folder. Its name has the id of this process, for <see cref="DeleteAbandoned"/>.</summary>
    public static DirectoryInfo CreateFolder() => Directory.CreateTempSubdirectory($"{Prefix}{Environment.ProcessId}-");

    /// <summary>Deletes the folders of test processes that were interrupted or killed.</summary>
    /// <param name="temporary">The folder that has the temporary ones.</param>
    public static void DeleteAbandoned(string temporary)
    {
        var mounts = Mounts.Read();
        foreach (var folder in Directory.GetDirectories(temporary, $"{Prefix}*-*"))
        {
            var name = Path.GetFileName(folder);
            var isOfTest = int.TryParse(name[Prefix.Length..name.LastIndexOf('-')], CultureInfo.InvariantCulture, out var process);

            // A disk may be frozen, and a deletion would never end.
            var hasDisk = mounts.Any(mount => mount.Contains(name, StringComparison.Ordinal));
            if (!isOfTest || ProcessTable.Runs(process) || hasDisk)
            {
                continue;
            }

            try
            {
                Directory.Delete(folder, recursive: true);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // Another run is deleting it, or it is another user's.
            }
        }
    }

    /// <summary>
    /// Deletes a folder, although files may still appear in it, or be open: the workers of a server may outlive it, and Windows closes the
    /// files of a killed process late.
    /// </summary>
    public static void Delete(string folder)
    {
        var watch = Stopwatch.StartNew();
        while (Directory.Exists(folder))
        {
            try
            {
                Directory.Delete(folder, recursive: true);
            }
            catch (Exception error) when (IsInUse(error) && watch.Elapsed < Limit)
            {
                Thread.Sleep(Pause);
            }
        }
    }

    /// <summary>Windows denies access to a file that is still open, or mapped.</summary>
    private static bool IsInUse(Exception error) =>
        error is IOException || (CurrentSystem.IsWindows && error is UnauthorizedAccessException);
}
