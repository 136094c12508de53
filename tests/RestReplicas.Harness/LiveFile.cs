using RestReplicas.Platform;

namespace RestReplicas.Harness;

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
}
