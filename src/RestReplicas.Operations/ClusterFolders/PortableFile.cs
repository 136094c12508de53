using System.Text.Unicode;

namespace RestReplicas.Operations.ClusterFolders;

/// <summary>Reads the files of a cluster's folder independently of their line ends, which Git or an editor may convert.</summary>
internal static class PortableFile
{
    /// <summary>Returns a text file with Linux's line ends, and any other file unchanged.</summary>
    public static byte[] Read(string path)
    {
        var content = File.ReadAllBytes(path);
        var isText = Utf8.IsValid(content) && !content.Contains((byte)0);
        if (!isText)
        {
            return content;
        }

        var text = Encoding.UTF8.GetString(content);
        return Encoding.UTF8.GetBytes(text.Replace("\r\n", "\n", StringComparison.Ordinal));
    }
}
