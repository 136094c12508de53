using RestReplicas.CommandLine.Keys;

namespace RestReplicas.Operations.ClusterFolders;

/// <summary>
/// The states that the nodes' folders have had, one in each line. A folder descends from these states. Revisions cannot show that,
/// because two copies count their changes independently.
/// </summary>
internal sealed class FolderHistory(ClusterFolder folder)
{
    private string FilePath => folder.PathOf(FileNames.History);

    /// <summary>Whether a node's folder was changed by hand, or by a release that keeps no history.</summary>
    public bool HasUnrecordedChange => File.Exists(FilePath) && !Read().Contains(ComputeState());

    public HashSet<string> Read() => [.. ReadLines()];

    /// <summary>Returns the revision, and a hash of the files in all nodes' folders.</summary>
    public string ComputeState()
    {
        var files = folder.Description.Nodes.Keys.Order(StringComparer.Ordinal).SelectMany(folder.HashFiles);
        return $"{folder.Revision} {KeyEntries.HashOf(string.Join('\n', files))[..32]}";
    }

    public void Record() => AtomicFile.Write(FilePath, string.Join('\n', ReadLines().Union([ComputeState()])) + "\n");

    private string[] ReadLines() => File.Exists(FilePath) ? File.ReadAllLines(FilePath) : [];
}
