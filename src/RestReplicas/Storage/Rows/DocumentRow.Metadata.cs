using System.Buffers.Binary;
using RestReplicas.Storage.Hashes;
using RestReplicas.Storage.Sqlite;

namespace RestReplicas.Storage.Rows;

internal readonly partial struct DocumentRow
{
    /// <summary>
    /// The blob in the column <c>hash</c>. It holds all that later levels added to a row, because SQLite reads a whole STRICT table to add
    /// a column. Numbers are big-endian.
    /// <code>
    /// plain form:     hash (16), expiry time (8; 0 for none), trail. Without an expiry time and a trail, only the hash.
    /// extended form:  hash (16), flags (1), the parts that the flags name, trail.
    /// </code>
    /// The first flag is always set, which no time does. The extended form is written only for an author or a deletion, from
    /// <see cref="ClusterLevel.Authors"/> on, or for an earlier life or a creation.
    /// </summary>
    public readonly ref struct Metadata
    {
        private const int PlainLength = HashColumn.Size + sizeof(long);

        /// <summary>The parts follow in this order. A name is its length (1) and its UTF-8.</summary>
        [Flags]
        private enum Parts : byte
        {
            Extended = 0x80,
            Expiry = 1,
            Author = 2,

            /// <summary>The index of the last change (8), and the name of its author.</summary>
            LastChange = 4,

            /// <summary>Has no bytes.</summary>
            Expired = 8,

            /// <summary>Has no bytes.</summary>
            IdReused = 16,

            /// <summary>The number of its last version (8), and the time of its end (8).</summary>
            EarlierLife = 32,

            /// <summary>Has no bytes.</summary>
            Creation = 64,
        }

        /// <summary>
        /// The stored hash, which is what the row adds to the digest. Zero, which matches no row, if the blob is malformed.
        /// </summary>
        public UInt128 Hash { get; init; }

        /// <summary>When the version expires, in Unix milliseconds; null if never.</summary>
        public long? ExpiresAt { get; init; }

        /// <summary>Who wrote the version, in UTF-8; empty if that is unknown.</summary>
        public ReadOnlySpan<byte> Author { get; init; }

        /// <summary>Whether the version created its document. False below <see cref="ClusterLevel.AllVersions"/>. It is hashed.</summary>
        public bool IsCreation { get; init; }

        /// <summary>The links to the earlier versions (<see cref="VersionTrail"/>).</summary>
        public ReadOnlySpan<byte> Trail { get; init; }

        /// <summary>
        /// On the last stored version of a document that is gone: the index of the entry that deleted it, or that wrote the version that
        /// expired. Null if there is no more to say than that the entry that ended this version deleted the document.
        /// </summary>
        public long? LastChange { get; init; }

        /// <summary>With <see cref="LastChange"/>: whether the document has expired, and was not deleted.</summary>
        public bool HasExpired { get; init; }

        /// <summary>With <see cref="LastChange"/>: who deleted this version, in UTF-8; empty if that is unknown.</summary>
        public ReadOnlySpan<byte> DeletedBy { get; init; }

        /// <summary>Whether the document was deleted after this version, and another one was created with its id.</summary>
        public bool IsIdReused { get; init; }

        /// <summary>
        /// The deleted document that had the id before this one was created. Null if there is none in the history, or if this one was
        /// created below <see cref="ClusterLevel.Lives"/>.
        /// </summary>
        public EarlierLife? EarlierLife { get; init; }

        public static Metadata Parse(ReadOnlySpan<byte> blob)
        {
            if (blob.Length <= HashColumn.Size)
            {
                return new() { Hash = HashColumn.Decode(blob) };
            }

            try
            {
                return ((Parts)blob[HashColumn.Size]).HasFlag(Parts.Extended) ? ParseExtended(blob) : ParsePlain(blob);
            }
            catch (Exception e) when (e is ArgumentOutOfRangeException or IndexOutOfRangeException)
            {
                return default;
            }
        }

        public SqliteStatement BindTo(SqliteStatement statement, int at)
        {
            Span<byte> blob = stackalloc byte[PlainLength + (3 * sizeof(long)) + 3 + Author.Length + DeletedBy.Length + Trail.Length];
            BinaryPrimitives.WriteUInt128BigEndian(blob, Hash);
            var rest = blob[HashColumn.Size..];
            if (!Author.IsEmpty || LastChange is not null || IsIdReused || IsCreation || EarlierLife is not null)
            {
                rest = WriteParts(rest);
            }
            else if (ExpiresAt is not null || !Trail.IsEmpty)
            {
                rest = Write(rest, ExpiresAt ?? 0);
            }

            Trail.CopyTo(rest);
            return statement.Bind(at, blob[..(blob.Length - rest.Length + Trail.Length)]);
        }

        private static Metadata ParsePlain(ReadOnlySpan<byte> blob)
        {
            var time = BinaryPrimitives.ReadInt64BigEndian(blob[HashColumn.Size..]);
            var trail = blob[PlainLength..];
            long? expiresAt = time == 0 && !trail.IsEmpty ? null : time;
            return new() { Hash = HashColumn.Decode(blob[..HashColumn.Size]), ExpiresAt = expiresAt, Trail = trail };
        }

        private static Metadata ParseExtended(ReadOnlySpan<byte> blob)
        {
            var parts = (Parts)blob[HashColumn.Size];
            var rest = blob[(HashColumn.Size + 1)..];

            // The parts are read in the order of these lines.
            return new()
            {
                Hash = HashColumn.Decode(blob[..HashColumn.Size]),
                ExpiresAt = parts.HasFlag(Parts.Expiry) ? ReadNumber(ref rest) : null,
                Author = parts.HasFlag(Parts.Author) ? ReadName(ref rest) : [],
                LastChange = parts.HasFlag(Parts.LastChange) ? ReadNumber(ref rest) : null,
                DeletedBy = parts.HasFlag(Parts.LastChange) ? ReadName(ref rest) : [],
                EarlierLife = parts.HasFlag(Parts.EarlierLife) ? new EarlierLife(ReadNumber(ref rest), ReadNumber(ref rest)) : null,
                HasExpired = parts.HasFlag(Parts.Expired),
                IsIdReused = parts.HasFlag(Parts.IdReused),
                IsCreation = parts.HasFlag(Parts.Creation),
                Trail = rest,
            };
        }

        private static long ReadNumber(scoped ref ReadOnlySpan<byte> rest)
        {
            var number = BinaryPrimitives.ReadInt64BigEndian(rest);
            rest = rest[sizeof(long)..];
            return number;
        }

        private static ReadOnlySpan<byte> ReadName(scoped ref ReadOnlySpan<byte> rest)
        {
            var name = rest.Slice(1, rest[0]);
            rest = rest[(1 + name.Length)..];
            return name;
        }

        private static Span<byte> Write(Span<byte> rest, long number)
        {
            BinaryPrimitives.WriteInt64BigEndian(rest, number);
            return rest[sizeof(long)..];
        }

        private static Span<byte> Write(Span<byte> rest, scoped ReadOnlySpan<byte> name)
        {
            rest[0] = checked((byte)name.Length);
            name.CopyTo(rest[1..]);
            return rest[(1 + name.Length)..];
        }

        /// <summary>Writes the flags and their parts. Returns the space after them.</summary>
        private Span<byte> WriteParts(Span<byte> into)
        {
            var parts = Parts.Extended;
            parts |= HasExpired ? Parts.Expired : 0;
            parts |= IsIdReused ? Parts.IdReused : 0;
            parts |= IsCreation ? Parts.Creation : 0;
            var rest = into[1..];
            if (ExpiresAt is { } time)
            {
                parts |= Parts.Expiry;
                rest = Write(rest, time);
            }

            if (!Author.IsEmpty)
            {
                parts |= Parts.Author;
                rest = Write(rest, Author);
            }

            if (LastChange is { } index)
            {
                parts |= Parts.LastChange;
                rest = Write(Write(rest, index), DeletedBy);
            }

            if (EarlierLife is { } earlier)
            {
                parts |= Parts.EarlierLife;
                rest = Write(Write(rest, earlier.LastVersion), earlier.EndedAt);
            }

            into[0] = (byte)parts;
            return rest;
        }
    }
}

/// <summary>A life is the versions of an id from a creation to a deletion or an expiry. An expiry hides only its own life.</summary>
/// <param name="LastVersion">The number of its last stored version in the table <c>versions</c>.</param>
/// <param name="EndedAt">When it was deleted, in Unix milliseconds.</param>
internal readonly record struct EarlierLife(long LastVersion, long EndedAt);
