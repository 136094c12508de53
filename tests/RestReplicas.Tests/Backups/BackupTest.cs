namespace RestReplicas.Tests.Backups;

/// <summary>A test with files of keys, secrets and content in its folder.</summary>
public abstract class BackupTest : FolderTest
{
    /// <returns>The file's path.</returns>
    protected string Write(string name, string text)
    {
        File.WriteAllText(Path.Combine(Folder, name), text);
        Permissions.MakePrivate(Path.Combine(Folder, name));
        return Path.Combine(Folder, name);
    }

    /// <summary>Writes the file for Backups:KeyFile, with that end of its line.</summary>
    protected string WriteKey(string end = "") => Write("key", "correct horse battery staple" + end);

    /// <summary>All warnings but the one that any node has while other programs keep the machine busy.</summary>
    private protected static List<string> WarningsOf(WebNode node) => node.Status.WarningsExceptSlowness();
}
