using RestReplicas.CommandLine.Keys;
using RestReplicas.Operations.Common;

namespace RestReplicas.Operations.ClusterFolders;

/// <summary>Writes the configuration of another program. A file that the operator has written or edited is kept.</summary>
internal static class GeneratedFile
{
    public static void Write(string path, string text)
    {
        var content = text.ReplaceLineEndings("\n").TrimEnd() + "\n";
        var withHeader = $"{HeaderOf(content)}\n{content}";
        var proposal = $"{path}.new";
        if (IsEdited(path))
        {
            AtomicFile.Write(proposal, withHeader);
            ProgressBar.Say(
                $"Warning: {path} was edited, so it is NOT updated. Take the changes from {Path.GetFileName(proposal)} beside it, "
                + "or replace it with that file.");
            return;
        }

        AtomicFile.Write(path, withHeader);
        File.Delete(proposal);
    }

    private static bool IsEdited(string path) =>
        File.Exists(path)
        && !(File.ReadAllText(path).ReplaceLineEndings("\n").Split('\n', 2) is [var header, var content] && header == HeaderOf(content));

    private static string HeaderOf(string content) =>
        $"# The 'restreplicas cluster' commands update this file, unless you edit it. Checksum: {KeyEntries.HashOf(content)[..8]}";
}
