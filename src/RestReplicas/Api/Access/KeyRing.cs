using System.Collections.Frozen;

namespace RestReplicas.Api.Access;

/// <summary>
/// The valid keys. The node stores only the SHA-256 of <c>rr_{name}_{secret}</c>: nobody can guess a random secret from it.
/// </summary>
public sealed class KeyRing
{
    public const string Prefix = "rr_";

    /// <summary>32 random bytes in base64url.</summary>
    public const int SecretLength = 43;

    private const int MaxLength = 3 + KeyOptions.MaxNameLength + 1 + SecretLength;

    private FrozenDictionary<string, Entry> _entries = FrozenDictionary<string, Entry>.Empty;

    /// <summary>Returns null if the key is not valid. Hashes are compared in constant time.</summary>
    public ApiKey? Find(string key)
    {
        Span<byte> text = stackalloc byte[MaxLength];
        if (key.Length <= Prefix.Length + 1 + SecretLength || !Encoding.UTF8.TryGetBytes(key, text, out var length))
        {
            return null;
        }

        Span<byte> hash = stackalloc byte[SHA256.HashSizeInBytes];
        SHA256.HashData(text[..length], hash);
        var names = Volatile.Read(ref _entries).GetAlternateLookup<ReadOnlySpan<char>>();
        return names.TryGetValue(key.AsSpan()[Prefix.Length..^(SecretLength + 1)], out var entry) ? entry.Find(hash) : null;
    }

    /// <summary>Replaces all keys. Revokes the old ones, with their open feeds, unless their hash and permissions stay the same.</summary>
    /// <returns>A sentence for each key that changed.</returns>
    public IReadOnlyList<string> Replace(IEnumerable<KeyValuePair<string, KeyOptions>> keys)
    {
        var before = _entries;
        var now = keys.ToFrozenDictionary(
            key => key.Key, key => Entry.Of(key.Key, key.Value, before.GetValueOrDefault(key.Key)), StringComparer.Ordinal);
        Volatile.Write(ref _entries, now);
        foreach (var ended in before.Values.SelectMany(entry => entry.Keys).Except(now.Values.SelectMany(entry => entry.Keys)))
        {
            _ = Task.Run(ended.Dispose); // on another thread, because this ends the key's feeds
        }

        var changed = now.Where(key => before.TryGetValue(key.Key, out var old) && old.Options != key.Value.Options);
        return
        [
            .. before.Keys.Except(now.Keys).Select(name => $"The key '{name}' was revoked."),
            .. now.Keys.Except(before.Keys).Select(name => $"The key '{name}' was added."),
            .. changed.Select(key => $"The key '{key.Key}' was changed."),
        ];
    }

    /// <param name="First">The key of <see cref="KeyOptions.Hash"/>.</param>
    /// <param name="Second">
    /// The key of <see cref="KeyOptions.PreviousHash"/>. Without one, the second hash is empty, and matches no key.
    /// </param>
    private sealed record Entry(KeyOptions Options, byte[] FirstHash, ApiKey First, byte[] SecondHash, ApiKey Second)
    {
        public IEnumerable<ApiKey> Keys => [First, Second];

        public static Entry Of(string name, KeyOptions options, Entry? before)
        {
            var first = Convert.FromHexString(options.Hash!);
            var second = Convert.FromHexString(options.PreviousHash ?? "");
            return new(options, first, KeyOf(first), second, KeyOf(second));

            ApiKey KeyOf(byte[] hash)
            {
                var hasSameRights = before?.Options is { } old && old.Scopes == options.Scopes && old.Collections == options.Collections;
                return hasSameRights && before!.Find(hash) is { } same ? same : new ApiKey(name, options);
            }
        }

        public ApiKey? Find(ReadOnlySpan<byte> hash)
        {
            if (CryptographicOperations.FixedTimeEquals(hash, FirstHash))
            {
                return First;
            }

            return CryptographicOperations.FixedTimeEquals(hash, SecondHash) ? Second : null;
        }
    }
}
