namespace RestReplicas.Common.Credentials;

/// <summary>The permissions that other users of this machine have for a file or a directory.</summary>
public static class FilePermissions
{
    /// <summary>False on Windows, and for a path that does not exist: the code that needs the file reports that.</summary>
    public static bool AreOpenToOthers(string path) =>
        !OperatingSystem.IsWindows()
        && Path.Exists(path)
        && (File.GetUnixFileMode(path) & (UnixFileMode.OtherRead | UnixFileMode.OtherExecute)) != 0;
}
