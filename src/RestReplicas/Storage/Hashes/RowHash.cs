using System.Buffers.Binary;
using System.IO.Hashing;

namespace RestReplicas.Storage.Hashes;

/// <summary>
/// The hash stored in each row of the replicated state (PROTOCOL.md, Damage): 128-bit XXH3 over a letter for the table and the row's
/// columns. Numbers take eight bytes, little-endian. Text and blobs are preceded by their length. The hash detects damage by disks and
/// bugs. A cryptographic hash costs twenty times as much and detects no more, because an attacker who can change a row can also change its
/// hash.
/// </summary>
internal ref struct RowHash
{
    /// <summary>Must be increased when the hashed data or the algorithm changes. Digests of different versions are not compared.</summary>
    public const int Version = 3;

    /// <summary>No time and no length has this value.</summary>
    private const long CreationMark = long.MinValue;

    private byte[] _bytes;
    private int _length;

    private RowHash(char table)
    {
        _bytes = ArrayPool<byte>.Shared.Rent(1024);
        _bytes[_length++] = (byte)table;
    }

    /// <summary>An expiry time, a creation and an author are hashed only if present, so the hashes of earlier levels stay valid.</summary>
    public static UInt128 OfDocument(string collection, in ListedDocument document, long? expiresAt = null, bool isCreation = false)
    {
        var hash = new RowHash('d').Add(collection).Add(document.Id).Add(document.Version).Add(document.UpdatedAt).Add(document.Body);
        hash = expiresAt is { } time ? hash.Add(time) : hash;
        hash = isCreation ? hash.Add(CreationMark) : hash;
        return (document.Author.IsEmpty ? hash : hash.Add(document.Author)).Finish();
    }

    public static UInt128 OfKey(
        string owner, string key, Position at, long timestamp, ReadOnlySpan<byte> fingerprint, ReadOnlySpan<byte> outcome) =>
        new RowHash('k').Add(owner).Add(key).Add(at).Add(timestamp).Add(fingerprint).Add(outcome).Finish();

    /// <summary>
    /// The digest does not contain this hash, because each node divides the keys into rows of <c>RecentKeys</c> differently.
    /// </summary>
    public static UInt128 OfKeys(long last, long after, long forgotten, ReadOnlySpan<byte> keys) =>
        new RowHash('m').Add(last).Add(after).Add(forgotten).Add(keys).Finish();

    public static UInt128 OfIndex(string collection, string name, string path, Position version, long updatedAt) =>
        new RowHash('i').Add(collection).Add(name).Add(path).Add(version).Add(updatedAt).Finish();

    public static UInt128 OfConstraint(
        string collection,
        string name,
        Position version,
        long updatedAt,
        ReadOnlySpan<byte> definition,
        long state,
        string reached,
        string holder,
        long documents) =>
        new RowHash('r').Add(collection).Add(name).Add(version).Add(updatedAt).Add(definition)
            .Add(state).Add(reached).Add(holder).Add(documents).Finish();

    public static UInt128 OfUniqueEntry(long constraint, ReadOnlySpan<byte> key, string id) =>
        new RowHash('c').Add(constraint).Add(key).Add(id).Finish();

    public static UInt128 OfRevocation(string key) => new RowHash('v').Add(key).Finish();

    public static UInt128 OfBulkRecord(ReadOnlySpan<byte> record) => new RowHash('b').Add(record).Finish();

    public static UInt128 OfNode(
        string clusterName,
        ReadOnlySpan<byte> disk,
        ReadOnlySpan<byte> cluster,
        long term,
        ReadOnlySpan<byte> votedFor,
        long replacement) =>
        new RowHash('n').Add(clusterName).Add(disk).Add(cluster).Add(term).Add(votedFor).Add(replacement).Finish();

    private RowHash Add(scoped ReadOnlySpan<byte> value)
    {
        Add(value.Length);
        value.CopyTo(Reserve(value.Length));
        _length += value.Length;
        return this;
    }

    private RowHash Add(string value)
    {
        var length = Encoding.UTF8.GetByteCount(value);
        Add(length);
        Encoding.UTF8.GetBytes(value, Reserve(length));
        _length += length;
        return this;
    }

    private RowHash Add(Position version) => Add(version.Term.Value).Add(version.Index);

    private RowHash Add(long value)
    {
        BinaryPrimitives.WriteInt64LittleEndian(Reserve(sizeof(long)), value);
        _length += sizeof(long);
        return this;
    }

    private Span<byte> Reserve(int length)
    {
        if (_bytes.Length - _length < length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(_length + length + 1024);
            _bytes.AsSpan(0, _length).CopyTo(larger);
            ArrayPool<byte>.Shared.Return(_bytes);
            _bytes = larger;
        }

        return _bytes.AsSpan(_length);
    }

    private readonly UInt128 Finish()
    {
        var hash = XxHash128.HashToUInt128(_bytes.AsSpan(0, _length));
        ArrayPool<byte>.Shared.Return(_bytes);
        return hash;
    }
}
