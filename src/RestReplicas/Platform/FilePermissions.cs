namespace RestReplicas.Platform;

/// <summary>Unix's permissions of files and directories. On Windows, a file inherits the permissions of its folder instead.</summary>
public static class FilePermissions
{
    public const UnixFileMode ForOwner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    public const UnixFileMode ForAll = ForOwner | ReadByAll;

    private const UnixFileMode ReadByAll = UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    /// <summary>False on Windows, and for a path that does not exist: the code that needs the file reports that.</summary>
    public static bool AreOpenToOthers(string path) =>
        !CurrentSystem.IsWindows
        && Path.Exists(path)
        && (File.GetUnixFileMode(path) & (UnixFileMode.OtherRead | UnixFileMode.OtherExecute)) != 0;

    /// <summary>Lets all users read a file, whatever the umask is.</summary>
    public static void AllowReading(string path)
    {
        if (!CurrentSystem.IsWindows)
        {
            File.SetUnixFileMode(path, File.GetUnixFileMode(path) | ReadByAll);
        }
    }

    /// <param name="permissions">The permissions of a new file; null for the default.</param>
    public static FileStream Open(string path, FileStreamOptions options, UnixFileMode? permissions)
    {
        if (!CurrentSystem.IsWindows)
        {
            options.UnixCreateMode = permissions;
        }

        return new FileStream(path, options);
    }

    /// <summary>
    /// Creates a directory that only this user can read. Its parents, and an existing directory, have their usual permissions.
    /// </summary>
    public static void CreatePrivateDirectory(string path)
    {
        if (CurrentSystem.IsWindows || Directory.Exists(path))
        {
            Directory.CreateDirectory(path);
            return;
        }

        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        Directory.CreateDirectory(path, ForOwner | UnixFileMode.UserExecute);
    }
}
