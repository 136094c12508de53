using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.ClusterFolders;

/// <summary>Keeps two commands from changing one folder concurrently. The system releases the lock when its process ends.</summary>
internal static class FolderLock
{
    public static FileStream Acquire(string folder)
    {
        var file = Path.Combine(folder, FileNames.Lock);
        try
        {
            return new FileStream(file, FileMode.OpenOrCreate, FileAccess.Read, FileShare.None);
        }
        catch (IOException) when (File.Exists(file))
        {
            throw new UserErrorException($"Another command is changing {folder}. Run this again when it has ended. Nothing was changed.");
        }
    }
}
