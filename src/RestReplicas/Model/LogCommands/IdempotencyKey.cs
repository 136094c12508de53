using System.Buffers.Binary;
using System.IO.Hashing;

namespace RestReplicas.Model.LogCommands;

/// <summary>Identifies a request, so that it is applied once however often it is sent.</summary>
public sealed class IdempotencyKey
{
    /// <summary>
    /// The prefix of keys that are made by relays: load balancers, and nodes that forward requests. It is followed by the time, in
    /// milliseconds or in nginx's format, and a unique text: <c>relay:1766300000000-0198…</c>, <c>relay:1766300000.000-5d0e…</c>.
    /// </summary>
    public const string RelayPrefix = "relay:";

    private readonly Func<ReadOnlyMemory<byte>> _fingerprint;

    /// <param name="owner">A hash of the caller's credentials, so that callers do not share keys. Empty without credentials.</param>
    /// <param name="fingerprint">
    /// Returns the SHA-256 of the request as the client sent it. A relay's key needs none, because it is new for each request.
    /// </param>
    public IdempotencyKey(string owner, string value, Func<ReadOnlyMemory<byte>> fingerprint)
    {
        Owner = owner;
        Value = value;
        _fingerprint = fingerprint;
        var madeAt = TimeOf(value);
        Hash = new(HashOf(owner, value), madeAt is null ? FirstBytes(fingerprint().Span) : 0, madeAt ?? 0);
    }

    /// <summary>A key of which only the hash is known.</summary>
    public IdempotencyKey(KeyHash hash)
    {
        Owner = "";
        Value = "";
        _fingerprint = () => default;
        Hash = hash;
    }

    public string Owner { get; }

    public string Value { get; }

    public ReadOnlyMemory<byte> Fingerprint => _fingerprint();

    public KeyHash Hash { get; }

    /// <summary>Returns the key of a part of the same request. It has a space, so no client can use it.</summary>
    public IdempotencyKey Derive(string part) => new(Owner, $"{Value} {part}", _fingerprint);

    public static string ForRelay(long madeAt) => $"{RelayPrefix}{madeAt}-{Guid.NewGuid():N}";

    /// <summary>Returns the time when a relay made the key; null for a client's own key.</summary>
    internal static long? TimeOf(string key)
    {
        if (!key.StartsWith(RelayPrefix, StringComparison.Ordinal) || key.IndexOf('-', StringComparison.Ordinal) is not (> 0 and var end))
        {
            return null;
        }

        var time = key.AsSpan()[RelayPrefix.Length..end];
        return time is [.. var seconds, '.', _, _, _] ? (Parse(seconds) * 1000) + Parse(time[^3..]) : Parse(time);

        static long? Parse(ReadOnlySpan<char> digits) =>
            digits.Length <= 13 && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    private static UInt128 HashOf(string owner, string value) => XxHash128.HashToUInt128(Encoding.UTF8.GetBytes($"{owner}\n{value}"));

    private static long FirstBytes(ReadOnlySpan<byte> fingerprint)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        fingerprint[..Math.Min(bytes.Length, fingerprint.Length)].CopyTo(bytes);
        return BinaryPrimitives.ReadInt64LittleEndian(bytes);
    }
}

/// <summary>
/// The hashed form of a key. From <see cref="Protocol.ClusterLevel.KeysInMemory"/> on, log entries contain only this form.
/// </summary>
/// <param name="Name">A hash of owner and value.</param>
/// <param name="Request">
/// The first bytes of the fingerprint, which distinguish different requests with the same key; 0 for a relay's key.
/// </param>
/// <param name="MadeAt">The time when a relay made the key, in Unix milliseconds; 0 for a client's own key.</param>
public readonly record struct KeyHash(UInt128 Name, long Request, long MadeAt)
{
    public bool IsRelays => MadeAt > 0;

    /// <summary>The same key without the relay's time, so that it is stored with the keys of clients.</summary>
    public KeyHash AsClients => new(Name, 0, 0);
}
