using RestReplicas.Common.Credentials;
using RestReplicas.Storage.Files;

namespace RestReplicas.CommandLine.Keys;

/// <summary>The <see cref="RevocationList"/> beside a keys file, as the commands write it: with each key's name as a comment.</summary>
internal sealed class KeyRevocationRecord
{
    private readonly List<string> _lines;

    public KeyRevocationRecord(string keysFile)
    {
        FilePath = RevocationList.Beside(keysFile);
        _lines = File.Exists(FilePath) ? [.. File.ReadLines(FilePath)] : [];
    }

    public string FilePath { get; }

    public bool IsChanged { get; private set; }

    public string Text => string.Concat(_lines.Select(line => line + "\n"));

    /// <summary>The revoked keys, the oldest first. A key without a comment has its hash as its name.</summary>
    public IEnumerable<(string Hash, string Name)> Keys => _lines
        .Select(line => line.Split('#', 2, StringSplitOptions.TrimEntries))
        .Select(parts => (Hash: parts[0].ToLowerInvariant(), Name: parts[^1]))
        .Where(key => RevocationList.IsHash(key.Hash));

    public HashSet<string> Hashes() => [.. Keys.Select(key => key.Hash)];

    /// <summary>Returns whether any of the hashes is new.</summary>
    public bool Add(string name, IEnumerable<string> hashes)
    {
        var added = hashes.Where(RevocationList.IsHash).Except(Hashes()).ToList();
        _lines.AddRange(added.Select(hash => $"{hash} # {name}"));
        IsChanged |= added.Count > 0;
        return added.Count > 0;
    }

    /// <summary>Writes in place. Everybody may read a new file, because it has no secret, and the node runs as another user.</summary>
    public void Save()
    {
        var isNew = !File.Exists(FilePath);
        DurableFile.Overwrite(FilePath, Encoding.UTF8.GetBytes(Text));
        if (isNew)
        {
            FilePermissions.AllowReading(FilePath);
        }
    }
}
