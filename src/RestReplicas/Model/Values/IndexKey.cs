namespace RestReplicas.Model.Values;

/// <summary>
/// The format of a key with several parts, which sorts by its first part, then by its second, and so on. Each part but the last ends with
/// two zero bytes, and a zero byte inside it is followed by the byte 255. The last part is unchanged, like the key of an index on one path.
/// </summary>
internal static class IndexKey
{
    public static ReadOnlySpan<byte> Separator => [0, 0];

    public static byte[] Escape(byte[] value)
    {
        var escaped = new byte[value.Length + value.AsSpan().Count((byte)0)];
        var length = 0;
        foreach (var each in value)
        {
            escaped[length++] = each;
            if (each == 0)
            {
                escaped[length++] = byte.MaxValue;
            }
        }

        return escaped;
    }

    /// <summary>Returns bytes that are equal exactly if all values are, for a fixed number of values.</summary>
    public static byte[] Join(IEnumerable<byte[]> values) =>
        values.Aggregate((first, next) => [.. first, .. next, .. BitConverter.GetBytes(next.Length)]);

    /// <summary>Returns what follows some parts; empty if a damaged key has fewer.</summary>
    public static ReadOnlySpan<byte> SkipParts(ReadOnlySpan<byte> key, int parts)
    {
        for (var i = 0; i < parts; i++)
        {
            var end = key.IndexOf(Separator);
            key = end < 0 ? [] : key[(end + Separator.Length)..];
        }

        return key;
    }

    /// <summary>Returns the value of a part that is not the last.</summary>
    public static ReadOnlySpan<byte> FirstPart(ReadOnlySpan<byte> key)
    {
        var end = key.IndexOf(Separator);
        var escaped = end < 0 ? key : key[..end];
        return escaped.Contains((byte)0) ? Unescape(escaped) : escaped;
    }

    private static ReadOnlySpan<byte> Unescape(ReadOnlySpan<byte> escaped)
    {
        var value = new byte[escaped.Length];
        var length = 0;
        for (var i = 0; i < escaped.Length; i += escaped[i] == 0 ? 2 : 1)
        {
            value[length++] = escaped[i];
        }

        return value.AsSpan(0, length);
    }
}
