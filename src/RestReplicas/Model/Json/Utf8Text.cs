namespace RestReplicas.Model.Json;

/// <summary>
/// Reads and writes UTF-8 in which half a surrogate pair is a code point like any other. JSON can express such a half, and the decoders of
/// .NET refuse or replace it.
/// </summary>
internal static class Utf8Text
{
    /// <summary>Returns the code point that begins at the position, and moves the position behind it.</summary>
    public static int ReadForward(ReadOnlySpan<byte> text, ref int position)
    {
        int first = text[position++];
        if (first < 0x80)
        {
            return first;
        }

        var following = first switch
        {
            < 0xE0 => 1,
            < 0xF0 => 2,
            _ => 3,
        };
        var codePoint = first & (0x3F >> following);
        for (var end = Math.Min(position + following, text.Length); position < end; position++)
        {
            codePoint = (codePoint << 6) | (text[position] & 0x3F);
        }

        return codePoint;
    }

    /// <summary>Returns the code point that ends at the position, and moves the position to its beginning.</summary>
    public static int ReadBackward(ReadOnlySpan<byte> text, ref int position)
    {
        do
        {
            position--;
        }
        while (position > 0 && IsContinuation(text[position]));

        var start = position;
        return ReadForward(text, ref start);
    }

    public static int CountCodePoints(ReadOnlySpan<byte> text)
    {
        if (Ascii.IsValid(text))
        {
            return text.Length;
        }

        var count = 0;
        foreach (var unit in text)
        {
            count += IsContinuation(unit) ? 0 : 1;
        }

        return count;
    }

    /// <summary>Replaces the escapes of a valid JSON string, and returns the length of the result, which is never longer.</summary>
    public static int Unescape(ReadOnlySpan<byte> escaped, Span<byte> target)
    {
        var written = 0;
        for (var read = 0; read < escaped.Length;)
        {
            if (escaped[read] == '\\')
            {
                written += Write(ReadEscape(escaped, ref read), target[written..]);
            }
            else
            {
                var plain = escaped[read..];
                plain = plain.IndexOf((byte)'\\') is >= 0 and var end ? plain[..end] : plain;
                plain.CopyTo(target[written..]);
                read += plain.Length;
                written += plain.Length;
            }
        }

        return written;
    }

    private static bool IsContinuation(byte unit) => (unit & 0xC0) == 0x80;

    private static int ReadEscape(ReadOnlySpan<byte> text, ref int position)
    {
        var letter = (char)text[position + 1];
        if (letter != 'u')
        {
            position += 2;
            return letter switch
            {
                'b' => '\b',
                'f' => '\f',
                'n' => '\n',
                'r' => '\r',
                't' => '\t',
                _ => letter,
            };
        }

        var first = UnitAt(text, position);
        position += 6;
        if (!char.IsHighSurrogate(first) || !text[position..].StartsWith("\\u"u8) || !char.IsLowSurrogate(UnitAt(text, position)))
        {
            return first;
        }

        var second = UnitAt(text, position);
        position += 6;
        return char.ConvertToUtf32(first, second);
    }

    private static char UnitAt(ReadOnlySpan<byte> text, int escape) =>
        (char)ushort.Parse(text.Slice(escape + 2, 4), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);

    private static int Write(int codePoint, Span<byte> target)
    {
        if (Rune.TryCreate(codePoint, out var rune))
        {
            return rune.EncodeToUtf8(target);
        }

        target[0] = (byte)(0xE0 | (codePoint >> 12));
        target[1] = (byte)(0x80 | ((codePoint >> 6) & 0x3F));
        target[2] = (byte)(0x80 | (codePoint & 0x3F));
        return 3;
    }
}
