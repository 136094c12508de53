using System.Text.Encodings.Web;

namespace RestReplicas.Operations.Common;

/// <summary>Options and methods for writing JSON, with the letters of all scripts unescaped.</summary>
internal static class ReadableJson
{
    public static readonly JavaScriptEncoder Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping;

    public static readonly JsonWriterOptions Options = new() { Encoder = Encoder, SkipValidation = true, MaxDepth = 1024 };

    public static readonly JsonSerializerOptions Serializer = new() { Encoder = Encoder, MaxDepth = 1024 };

    /// <summary>Options for parsing documents, up to the greatest depth that can be set for a cluster.</summary>
    public static readonly JsonDocumentOptions Document = new() { MaxDepth = 1024 };

    private static readonly SearchValues<byte> Escaped =
        SearchValues.Create([.. Enumerable.Range(0, 0x20).Select(i => (byte)i), (byte)'"', (byte)'\\', 0x7f]);

    /// <summary>Writes a string without escapes if possible. The writer itself would escape emoji and non-breaking spaces.</summary>
    public static void WriteString(ReadOnlySpan<byte> text, Utf8JsonWriter json)
    {
        if (text.Length > 1024 || text.ContainsAny(Escaped))
        {
            json.WriteStringValue(text);
            return;
        }

        Span<byte> quoted = stackalloc byte[text.Length + 2];
        quoted[0] = (byte)'"';
        quoted[^1] = (byte)'"';
        text.CopyTo(quoted[1..]);
        json.WriteRawValue(quoted, skipInputValidation: true);
    }

    /// <summary>Removes the white space between the tokens of valid JSON, and leaves the tokens as they are.</summary>
    public static byte[] Compact(ReadOnlySpan<byte> json)
    {
        var compact = new byte[json.Length];
        var length = 0;
        var isInString = false;
        var isEscaped = false;
        foreach (var next in json)
        {
            if (isInString || next is not ((byte)' ' or (byte)'\t' or (byte)'\r' or (byte)'\n'))
            {
                compact[length++] = next;
            }

            isInString ^= next == '"' && !isEscaped;
            isEscaped = next == '\\' && !isEscaped;
        }

        Array.Resize(ref compact, length);
        return compact;
    }
}
