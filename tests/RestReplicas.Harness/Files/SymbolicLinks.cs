namespace RestReplicas.Harness.Files;

/// <summary>Creates symbolic links. On Windows it skips the test, because ordinary users have no permission to create them.</summary>
internal static class SymbolicLinks
{
    public static FileSystemInfo CreateToFile(string path, string target)
    {
        Needs.Unix("create a symbolic link");
        return File.CreateSymbolicLink(path, target);
    }

    public static FileSystemInfo CreateToFolder(string path, string target)
    {
        Needs.Unix("create a symbolic link");
        return Directory.CreateSymbolicLink(path, target);
    }
}
