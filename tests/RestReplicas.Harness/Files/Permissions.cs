using RestReplicas.Platform;

namespace RestReplicas.Harness.Files;

/// <summary>The permissions of secrets. On Windows, a file has those of its folder, so nothing is set or checked.</summary>
internal static class Permissions
{
    /// <summary>Lets only the owner read a file, because nodes warn of other secrets.</summary>
    public static void MakePrivate(string file)
    {
        if (!CurrentSystem.IsWindows)
        {
            File.SetUnixFileMode(file, FilePermissions.ForOwner);
        }
    }

    public static void AssertPrivate(string file)
    {
        if (!CurrentSystem.IsWindows)
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file));
        }
    }
}
