namespace RestReplicas.Backups.Locations;

/// <summary>Says what a failed access to a directory of backups means, and what to do.</summary>
internal static class DirectoryFailure
{
    /// <summary>
    /// Runs work on a file or folder, and explains the errors of the operating system. A missing path is left to the caller.
    /// </summary>
    /// <param name="action">What is done with the path, as in "cannot be read".</param>
    public static T Explain<T>(string path, string action, Func<T> work)
    {
        try
        {
            return work();
        }
        catch (UnauthorizedAccessException e)
        {
            throw new UnauthorizedAccessException($"'{path}' cannot be {action}: permission is denied. {PermissionAdvice(path)}", e);
        }
        catch (IOException e) when (SystemErrors.IsDiskFull(e.HResult))
        {
            throw new LocationFullException(
                $"'{path}' has no space: its disk is full, or a quota is used up. Free some, or lower Backups:Keep and restart a node.", e);
        }
        catch (IOException e) when (e is not (FileNotFoundException or DirectoryNotFoundException))
        {
            throw new IOException($"'{path}' cannot be {action}: {e.Message.TrimEnd('.')}. Check that disk, and how it is mounted.", e);
        }
    }

    private static string PermissionAdvice(string path)
    {
        if (FileOwners.CurrentUser is { } user && NearestOwner(path) is var (owned, owner) && owner != user)
        {
            return $"'{owned}' belongs to user {owner}, and this process runs as user {user}. "
                + "Give the nodes' user the same number on all machines that share the directory, "
                + "and make that user the owner of all files in it.";
        }

        return "Allow this process's user to read and write there.";
    }

    /// <summary>Returns the path's owner. If a folder above the path hides it, returns that folder and its owner.</summary>
    private static (string Path, uint? Owner)? NearestOwner(string path)
    {
        for (var nearest = Path.GetFullPath(path); nearest is not null; nearest = Path.GetDirectoryName(nearest))
        {
            try
            {
                return (nearest, FileOwners.Of(nearest));
            }
            catch (IOException)
            {
                // Tries the folder above.
            }
        }

        return null;
    }
}
