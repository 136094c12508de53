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

    /// <summary>So many digits of a hash tell the keys of one name apart.</summary>
    public const int ShownDigits = 6;

    private const int MaxLength = 3 + KeyOptions.MaxNameLength + 1 + SecretLength;

    private readonly Lock _changing = new();
    private IReadOnlySet<string> _revoked = FrozenSet<string>.Empty;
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

    /// <summary>Returns a name's entry in the settings or the keys file, even if its keys are revoked; null if there is none.</summary>
    public KeyOptions? EntryOf(string name) => Volatile.Read(ref _entries).GetValueOrDefault(name)?.Options;

    /// <summary>Returns the valid keys of each name, as the beginnings of their hashes.</summary>
    public Dictionary<string, string[]> ListValid() => Volatile.Read(ref _entries).Where(entry => entry.Value.Keys.Any())
        .ToDictionary(entry => entry.Key, entry => entry.Value.Keys.Select(key => key.Hash[..ShownDigits]).ToArray());

    /// <summary>Replaces all keys. Ends the old ones, with their open feeds, unless their hash and permissions stay the same.</summary>
    /// <returns>A sentence for each key that changed.</returns>
    public IReadOnlyList<string> Replace(IEnumerable<KeyValuePair<string, KeyOptions>> keys)
    {
        lock (_changing)
        {
            var before = _entries;
            var now = keys.ToFrozenDictionary(
                key => key.Key, key => Entry.Of(key.Key, key.Value, before.GetValueOrDefault(key.Key), _revoked), StringComparer.Ordinal);
            Volatile.Write(ref _entries, now);
            foreach (var ended in before.Values.SelectMany(entry => entry.Keys).Except(now.Values.SelectMany(entry => entry.Keys)))
            {
                ended.Dispose();
            }

            return Describe(before, now);
        }
    }

    /// <summary>Sets the hashes of the keys that are not valid, whatever the settings and the keys file say.</summary>
    /// <returns>A sentence for each key that changed.</returns>
    public IReadOnlyList<string> Revoke(IReadOnlySet<string> hashes)
    {
        lock (_changing)
        {
            _revoked = hashes;
            return Replace(_entries.Select(entry => KeyValuePair.Create(entry.Key, entry.Value.Options)));
        }
    }

    /// <summary>Returns a hash that is equal for two nodes if they accept the same keys with the same rights.</summary>
    public string Fingerprint()
    {
        var lines =
            from entry in Volatile.Read(ref _entries)
            let options = entry.Value.Options
            from key in entry.Value.Keys
            select $"{entry.Key} {key.Hash} {Normalize(options.Scopes?.ToLowerInvariant())} {Normalize(options.Collections)}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', lines.Order(StringComparer.Ordinal)))));

        static string Normalize(string? list) => string.Join(',', KeyOptions.Split(list).Distinct().Order(StringComparer.Ordinal));
    }

    private static List<string> Describe(FrozenDictionary<string, Entry> before, FrozenDictionary<string, Entry> now)
    {
        var changed = Valid(now).Intersect(Valid(before)).Where(name => !before[name].Keys.SequenceEqual(now[name].Keys));
        return
        [
            .. Valid(before).Except(Valid(now)).Select(name => $"The key '{name}' was revoked."),
            .. Valid(now).Except(Valid(before)).Select(name => $"The key '{name}' was added."),
            .. changed.Select(name => $"The key '{name}' was changed."),
        ];

        static IEnumerable<string> Valid(FrozenDictionary<string, Entry> entries) =>
            entries.Where(entry => entry.Value.Keys.Any()).Select(entry => entry.Key);
    }

    /// <param name="Valid">The name's present and previous key, unless they are revoked.</param>
    private sealed record Entry(KeyOptions Options, (byte[] Hash, ApiKey Key)[] Valid)
    {
        public IEnumerable<ApiKey> Keys => Valid.Select(valid => valid.Key);

        public static Entry Of(string name, KeyOptions options, Entry? before, IReadOnlySet<string> revoked)
        {
            var hashes = options.Hashes().Where(hash => !revoked.Contains(hash));
            return new(options, [.. hashes.Select(hash => (Convert.FromHexString(hash), KeyOf(hash)))]);

            ApiKey KeyOf(string hash)
            {
                var hasSameRights = before?.Options is { } old && old.Scopes == options.Scopes && old.Collections == options.Collections;
                var same = hasSameRights ? before!.Keys.FirstOrDefault(key => key.Hash == hash) : null;
                return same ?? new ApiKey(name, options) { Hash = hash };
            }
        }

        public ApiKey? Find(ReadOnlySpan<byte> hash)
        {
            foreach (var valid in Valid)
            {
                if (CryptographicOperations.FixedTimeEquals(hash, valid.Hash))
                {
                    return valid.Key;
                }
            }

            return null;
        }
    }
}
