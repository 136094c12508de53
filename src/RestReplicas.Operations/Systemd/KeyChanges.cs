using RestReplicas.Api.Access;
using RestReplicas.CommandLine.Keys;
using RestReplicas.Configuration;
using RestReplicas.Operations.ClusterFolders;
using RestReplicas.Operations.Common;
using RestReplicas.Storage.Revocations;

namespace RestReplicas.Operations.Systemd;

/// <summary>Finds what a delivery does to the node's API keys.</summary>
/// <param name="dataDirectory">The node's data directory, which also has the revocations that no folder records.</param>
internal sealed class KeyChanges(FolderDelivery delivery, string dataDirectory)
{
    private readonly HashSet<string> _revoked = [.. delivery.ReadRevokedKeys(), .. new RevokedKeys(dataDirectory).All];

    public bool HasRevokedMonitorKey(NodeFolder folder) =>
        _revoked.Contains(KeyEntries.HashOf(File.ReadAllText(folder.PathOf(FileNames.MonitorKey)).Trim()));

    /// <summary>Returns a sentence for each kind of change.</summary>
    public IEnumerable<string> Describe()
    {
        var delivered = Read(delivery.Source, delivery.Locate);
        var valid = delivered.FindAll(key => !_revoked.Contains(key.Hash));
        var revoked = Sentence("API keys in the folder that stay revoked", delivered.Except(valid));
        if (ReadInstalled() is not { } installed)
        {
            return [.. Sentence("API keys in the folder", valid), .. revoked];
        }

        var added = valid.Where(key => !installed.Exists(key.IsSame));
        var removed = installed.Where(key => !delivered.Exists(key.IsSame));
        var changed = valid.Where(key => installed.Exists(other => key.IsSame(other) && key.Rights != other.Rights));
        return
        [
            .. Sentence("API keys that the folder adds", added),
            .. Sentence("API keys that the folder removes", removed),
            .. Sentence("API keys whose scopes or collections the folder changes", changed),
            .. revoked,
        ];
    }

    /// <summary>Returns the names of the keys that the delivery removes, although they are not revoked.</summary>
    public IEnumerable<string> FindLost()
    {
        var delivered = Read(delivery.Source, delivery.Locate);
        return (ReadInstalled() ?? []).Where(key => !delivered.Exists(key.IsSame) && !_revoked.Contains(key.Hash)).Select(key => key.Label);
    }

    private static string[] Sentence(string subject, IEnumerable<Key> keys)
    {
        var names = string.Join(", ", keys.Select(key => key.Label).Order(StringComparer.Ordinal));
        return names == "" ? [] : [$"{subject}: {names}."];
    }

    private static List<Key> Read(NodeFolder folder, Func<string, string> locate)
    {
        var access = folder.Settings.Access;
        var entries = access.Keys.ToList();
        if (access.KeysFile is { } file)
        {
            entries.AddRange(KeysFile.Parse(file, File.ReadAllBytes(locate(file)), access.Keys, mayReachNothing: true));
        }

        return [.. entries.SelectMany(entry => entry.Value.Hashes(), (entry, hash) => new Key(entry.Key, hash, entry.Value))];
    }

    /// <summary>Returns null if no folder is installed, or a damaged one, which the delivery may repair.</summary>
    private List<Key>? ReadInstalled()
    {
        try
        {
            return Read(delivery.Installed, delivery.Installed.PathOf);
        }
        catch (Exception e) when (e is IOException or StartupException or UserErrorException)
        {
            return null;
        }
    }

    private sealed record Key(string Name, string Hash, KeyOptions Entry)
    {
        public string Label => Hash == Entry.Hashes().First() ? Name : $"{Name} (previous key)";

        public (string? Scopes, string? Collections) Rights => (Entry.Scopes, Entry.Collections);

        public bool IsSame(Key other) => Hash == other.Hash;
    }
}
