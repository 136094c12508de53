using RestReplicas.Platform;

namespace RestReplicas.Harness.Files;

/// <summary>Uses a file that SQLite may have open. The methods of <see cref="File"/> cannot do that on macOS and Windows.</summary>
internal static class LiveFile
{
    public static FileStream OpenWrite(string path) => SqliteFiles.Open(path, FileAccess.Write);

    public static byte[] ReadAllBytes(string path)
    {
        using var file = SqliteFiles.Open(path, FileAccess.Read);
        using var content = new MemoryStream();
        file.CopyTo(content);
        return content.ToArray();
    }

    public static void Copy(string source, string target)
    {
        using var file = SqliteFiles.Open(source, FileAccess.Read);
        using var copy = File.Create(target);
        file.CopyTo(copy);
    }

    /// <summary>Copies a data directory that is in use, as a crash would leave it.</summary>
    public static void CopyDataDirectory(string source, string target)
    {
        Directory.CreateDirectory(target);
        foreach (var directory in Directory.EnumerateDirectories(source, "*", SearchOption.AllDirectories))
        {
            Directory.CreateDirectory(InTarget(directory));
        }

        foreach (var file in Directory.EnumerateFiles(source, "*", SearchOption.AllDirectories))
        {
            if (IsLocked(file))
            {
                File.WriteAllBytes(InTarget(file), []);
            }
            else
            {
                Copy(file, InTarget(file));
            }
        }

        string InTarget(string path) => Path.Combine(target, Path.GetRelativePath(source, path));
    }

    /// <summary>
    /// Whether a lock may prevent reading the file. The directory's lock file has no content. On Windows, SQLite's writer locks a part of
    /// the WAL's index, which SQLite rebuilds after a crash.
    /// </summary>
    private static bool IsLocked(string file) => Path.GetFileName(file) == "lock" || file.EndsWith("-shm", StringComparison.Ordinal);
}
