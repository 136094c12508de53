namespace RestReplicas.Common.Credentials;

/// <summary>The number that tells which of two copies of a cluster's folder, or of a node's folder, is newer.</summary>
internal static class FolderRevision
{
    public const string FileName = "revision";

    /// <summary>Returns null if the folder has no revision that can be read. Folders of release 1.0.1785 have none.</summary>
    public static long? Read(string folder)
    {
        var file = Path.Combine(folder, FileName);
        try
        {
            var text = File.Exists(file) ? File.ReadAllText(file).Trim() : "";
            return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var revision) ? revision : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
