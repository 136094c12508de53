namespace RestReplicas.Storage.Files;

/// <summary>
/// Creates the folders of a data directory. Missing parents are created too, so a process that removes its data as it ends first calls
/// <see cref="StopCreating"/>. Otherwise another thread could bring the directory back, and write documents into it.
/// </summary>
internal static class DataFolders
{
    private static readonly Lock Gate = new();
    private static bool _isStopped;

    /// <param name="isPrivate">Whether only this user can read the folder, if it is new.</param>
    /// <exception cref="IOException">The folder cannot be created, or the process is ending.</exception>
    public static void Create(string path, bool isPrivate = false)
    {
        lock (Gate)
        {
            if (_isStopped)
            {
                throw new IOException("The process is ending.");
            }

            if (isPrivate)
            {
                FilePermissions.CreatePrivateDirectory(path);
            }
            else
            {
                Directory.CreateDirectory(path);
            }
        }
    }

    /// <summary>After this returns, no folder is created for as long as the process runs.</summary>
    public static void StopCreating()
    {
        lock (Gate)
        {
            _isStopped = true;
        }
    }
}
