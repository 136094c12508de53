using RestReplicas.Storage.Files;

namespace RestReplicas.Operations.ClusterFolders;

/// <summary>Writes files that only their owner can read. A reader sees the old content or the new, also after a crash.</summary>
internal static class AtomicFile
{
    public static void Write(string path, string text, Action<string>? setAccess = null) =>
        Write(path, Encoding.UTF8.GetBytes(text), setAccess);

    public static void Copy(string source, string path, Action<string>? setAccess = null) =>
        Write(path, File.ReadAllBytes(source), setAccess);

    /// <param name="setAccess">Changes the new file's permissions before it gets its name.</param>
    public static void Write(string path, byte[] content, Action<string>? setAccess = null)
    {
        using var file = DurableFile.Create($"{path}.unfinished");
        file.Write(content);
        setAccess?.Invoke(file.Name);
        file.CompleteAs(path);
    }
}
