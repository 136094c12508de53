namespace RestReplicas.Storage.Files;

/// <summary>Gives files to the node's user: a recovery often runs as root, and the node could not open root's files.</summary>
internal static class DataDirectoryOwner
{
    /// <summary>Makes the directory's owner the owner of all that it contains, if this process runs as root.</summary>
    public static void GiveAll(string directory)
    {
        if (!OperatingSystem.IsLinux() || !Environment.IsPrivilegedProcess)
        {
            return;
        }

        var owner = FileStatus.Of(directory);
        var all = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        foreach (var entry in Directory.EnumerateFileSystemEntries(directory, "*", all))
        {
            if (ChangeOwner(entry, owner.User, owner.Group) != 0)
            {
                throw new IOException($"The owner of '{entry}' cannot be set: {Marshal.GetLastPInvokeErrorMessage()}.");
            }
        }
    }

    [DllImport("libc", EntryPoint = "lchown", SetLastError = true)]
    private static extern int ChangeOwner([MarshalAs(UnmanagedType.LPUTF8Str)] string path, uint user, uint group);
}
