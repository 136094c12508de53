using RestReplicas.Common.Credentials;

namespace RestReplicas.CommandLine.Keys;

/// <summary>The keys that <c>key revoke</c> names.</summary>
/// <param name="IsPrevious">Whether only the key that the name had before is meant.</param>
/// <param name="KeysFile">The value of <c>--file</c>.</param>
internal sealed record KeyRevocation(string Name, bool IsPrevious, string? KeysFile)
{
    public string Subject => IsPrevious ? "previous key" : "key";

    /// <summary>Removes the keys from the file, and records them. Returns their hashes; null if the file has no such key.</summary>
    /// <param name="ownHash">The hash of the key with which the command asks the cluster; null if there is none.</param>
    public List<string>? RemoveFrom(KeysEditor editor, string? ownHash = null)
    {
        if (editor.Entries[Name] is not JsonObject entry)
        {
            return null;
        }

        var present = HashIn(entry, nameof(KeyOptions.Hash));
        var previous = HashIn(entry, nameof(KeyOptions.PreviousHash));
        var isRemoved = IsPrevious ? entry.Remove(nameof(KeyOptions.PreviousHash)) : editor.Entries.Remove(Name);
        if (!isRemoved)
        {
            return null;
        }

        List<string> hashes = [.. IsPrevious ? previous.Except(present) : previous.Union(present)];
        if (ownHash is not null && hashes.Contains(ownHash))
        {
            throw new StartupException("The command cannot revoke its own key. Name another one with --key-file. Nothing was changed.");
        }

        editor.Revoked.Add(Name, hashes);
        editor.Save();
        return hashes;
    }

    /// <summary>Returns the refusal for a file that has no such key.</summary>
    public string DescribeMissing(KeysEditor editor) => editor.Entries[Name] is JsonObject
        ? $"'{Name}' has no previous key. No file was changed."
        : $"There is no key '{Name}'. 'key list' shows the names. No file was changed.";

    private static string[] HashIn(JsonObject entry, string field) =>
        entry[field]?.ToString().ToLowerInvariant() is { } hash && RevocationList.IsHash(hash) ? [hash] : [];
}
