namespace RestReplicas.Platform;

/// <summary>The users that own files. They are known only on Linux.</summary>
internal static class FileOwners
{
    /// <summary>The user as which this process runs; null on other systems.</summary>
    public static uint? CurrentUser => CurrentSystem.IsLinux ? Libc.EffectiveUser() : null;

    /// <summary>Returns the owner of a file or directory, following links; null on other systems.</summary>
    public static uint? Of(string path) => CurrentSystem.IsLinux ? FileStatus.Of(path).User : null;

    /// <summary>
    /// Makes the directory's owner the owner of all that it contains, if this process runs as root. A recovery often runs as root, and the
    /// node could not open root's files.
    /// </summary>
    public static void GiveAllToOwnerOf(string directory)
    {
        if (!CurrentSystem.IsLinux || !Environment.IsPrivilegedProcess)
        {
            return;
        }

        var owner = FileStatus.Of(directory);
        var all = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        foreach (var entry in Directory.EnumerateFileSystemEntries(directory, "*", all))
        {
            if (Libc.ChangeOwner(entry, owner.User, owner.Group) != 0)
            {
                throw new IOException($"The owner of '{entry}' cannot be set: {Marshal.GetLastPInvokeErrorMessage()}.");
            }
        }
    }
}
