namespace RestReplicas.Platform;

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
        return FilePermissions.Open(path, options, FilePermissions.ForOwner);
    }

    /// <summary>Creates an unbuffered file that the system deletes when it is closed, even if the process is killed.</summary>
    public static FileStream CreateScratch(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.ReadWrite, BufferSize = 0 };
        if (CurrentSystem.IsWindows)
        {
            options.Options = FileOptions.DeleteOnClose;
            return new FileStream(path, options);
        }

        var file = FilePermissions.Open(path, options, FilePermissions.ForOwner);
        File.Delete(path);
        return file;
    }
}
