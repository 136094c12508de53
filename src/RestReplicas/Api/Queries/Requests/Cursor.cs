using System.Buffers.Text;
using RestReplicas.Api.Http.Parameters;

namespace RestReplicas.Api.Queries.Requests;

/// <summary>
/// An opaque cursor: the position of the last document that was read, and a checksum of that position and the query. The
/// checksum is not a secret. It detects a cursor that was edited or belongs to another query, which would silently return
/// wrong pages.
/// </summary>
public static class Cursor
{
    private const byte Format = 2;

    /// <summary>The same format, for a position with keys.</summary>
    private const byte FormatWithKeys = 3;

    /// <summary>The format in which a <see cref="QueryPosition.Record"/> follows the id.</summary>
    private const byte FormatWithRecord = 4;

    /// <summary>The first format, for a position with <see cref="QueryPosition.IsUnicode"/> and keys that depend on it.</summary>
    private const byte FormatWithUnicodeKeys = 5;

    private const int ChecksumLength = 8;

    private const int MaxLength = 4096;

    /// <param name="queryKey">The parts of the query that all its pages share.</param>
    public static string After(QueryPosition position, ReadOnlySpan<byte> queryKey)
    {
        var packed = new ByteWriter(256);
        packed.Byte(position switch
        {
            { Record: not null } => FormatWithRecord,
            { IsUnicode: true } when position.Keys.Any(QueryPosition.DependsOnCollation) => FormatWithUnicodeKeys,
            { Keys.Count: > 0 } => FormatWithKeys,
            _ => Format,
        });
        packed.Int(position.Keys.Count);
        foreach (var key in position.Keys)
        {
            packed.Blob(key);
        }

        packed.Text(position.Id);
        if (position.Record is { } record)
        {
            BulkCodec.Write(packed, record);
        }
        else if (position.FirstStep is { } firstStep)
        {
            packed.Position(firstStep);
        }

        return Seal(packed, queryKey);
    }

    /// <summary>Returns null if the text is not a cursor of this query.</summary>
    public static QueryPosition? Read(string text, ReadOnlySpan<byte> queryKey) => Open(text, queryKey, ReadPosition);

    internal static string Seal(ByteWriter packed, ReadOnlySpan<byte> queryKey) =>
        Base64Url.EncodeToString([.. Checksum(packed.Written.Span, queryKey), .. packed.Written.Span]);

    /// <summary>Reads the content of <see cref="Seal"/>. Returns null if the text is not a cursor of this query.</summary>
    internal static T? Open<T>(string text, ReadOnlySpan<byte> queryKey, Func<ByteReader, T?> read)
        where T : class
    {
        if (text.Length > MaxLength || !Base64Url.IsValid(text) || Base64Url.DecodeFromChars(text) is not { Length: > ChecksumLength } bytes
            || !bytes.AsSpan(0, ChecksumLength).SequenceEqual(Checksum(bytes.AsSpan(ChecksumLength), queryKey)))
        {
            return null;
        }

        try
        {
            var packed = new ByteReader(bytes.AsMemory(ChecksumLength));
            var content = read(packed);
            return packed.AtEnd ? content : null;
        }
        catch (InvariantBrokenException)
        {
            // The checksum matches, but the content is malformed: a client has computed the checksum itself.
            return null;
        }
    }

    private static QueryPosition? ReadPosition(ByteReader packed)
    {
        var format = packed.Byte();
        if (format is not (Format or FormatWithKeys or FormatWithRecord or FormatWithUnicodeKeys))
        {
            return null;
        }

        var keys = new byte[packed.Count()][];
        for (var i = 0; i < keys.Length; i++)
        {
            keys[i] = packed.Blob().ToArray();
        }

        var id = packed.Text();
        var record = format == FormatWithRecord ? BulkCodec.ReadMark(packed) : null;
        Position? firstStep = packed.AtEnd ? null : packed.Position();
        return keys.All(key => key.Length is > 0 and <= ValueKey.MaxLength) && NameRules.CheckId(id) is null
            ? new(keys, id) { IsUnicode = format == FormatWithUnicodeKeys, FirstStep = firstStep, Record = record }
            : null;
    }

    private static byte[] Checksum(ReadOnlySpan<byte> position, ReadOnlySpan<byte> queryKey) =>
        SHA256.HashData([.. SHA256.HashData(queryKey), .. position])[..ChecksumLength];
}
