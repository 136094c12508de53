namespace RestReplicas.Storage.Files;

/// <summary>
/// Creates files that need no sync, and that only their owner may read. On Windows, the directory's permissions apply.
/// </summary>
public static class PrivateFile
{
    /// <summary>
    /// Creates a file. Deletes an existing one instead of overwriting it, because other users may have permission to read it.
    /// </summary>
    public static FileStream Create(string path, int bufferSize = 256 * 1024)
    {
        File.Delete(path);
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            BufferSize = bufferSize,
        };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        return new(path, options);
    }
}
