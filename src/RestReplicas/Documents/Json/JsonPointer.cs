namespace RestReplicas.Documents.Json;

/// <summary>A JSON Pointer (RFC 6901), which identifies a value in a document.</summary>
public sealed class JsonPointer
{
    /// <summary>The maximum length of a pointer in messages.</summary>
    private const int MaxShownLength = 512;

    private JsonPointer(string text, string[] tokens)
    {
        Text = text;
        Tokens = tokens;
    }

    public string Text { get; }

    /// <summary>The unescaped reference tokens; empty for the whole document.</summary>
    public string[] Tokens { get; }

    /// <summary>Returns null unless the text is empty or begins with '/', and each '~' is followed by 0 or 1 (§3).</summary>
    public static JsonPointer? Parse(string text)
    {
        if (text is not ("" or ['/', ..]) || text.Split('~').Skip(1).Any(escape => escape is not ['0' or '1', ..]))
        {
            return null;
        }

        // Replace ~1 before ~0, so that ~01 becomes "~1" and not "/" (§4).
        return new(text, [.. text.Split('/').Skip(1).Select(
            token => token.Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal))]);
    }

    /// <summary>Whether the other pointer identifies a value inside the value of this one.</summary>
    public bool IsAbove(JsonPointer other) =>
        other.Tokens.Length > Tokens.Length && other.Tokens.AsSpan(0, Tokens.Length).SequenceEqual(Tokens);

    /// <summary>Whether the other pointer identifies another value of the same object or array.</summary>
    public bool IsBeside(JsonPointer other) =>
        Tokens is [.. var parent, var name]
        && other.Tokens is [.. var otherParent, var otherName]
        && parent.SequenceEqual(otherParent)
        && name != otherName;

    /// <summary>The path to the value at this offset, or else to the innermost one that began before. A long path is shortened.</summary>
    public static string At(ReadOnlySpan<byte> text, long offset)
    {
        var steps = new List<object?>(); // the last key of each open object, and the index of the last element of each open array
        var reader = new Utf8JsonReader(text, new JsonReaderOptions { MaxDepth = int.MaxValue });
        try
        {
            while (reader.Read() && reader.TokenStartIndex <= offset)
            {
                switch (reader.TokenType)
                {
                    case JsonTokenType.EndObject or JsonTokenType.EndArray:
                        steps.RemoveAt(steps.Count - 1);
                        continue;
                    case JsonTokenType.PropertyName:
                        steps[^1] = reader.GetString();
                        continue;
                }

                if (steps is [.., int last])
                {
                    steps[^1] = last + 1;
                }

                if (reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray)
                {
                    steps.Add(reader.TokenType == JsonTokenType.StartArray ? -1 : null);
                }
            }
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // Expected: the path is for the message about this error.
        }

        var path = steps.TakeWhile(step => step is not (null or -1))
            .Select(step => $"/{Escape(Convert.ToString(step, CultureInfo.InvariantCulture)!)}");
        return Shorten(string.Concat(path));
    }

    /// <summary>Escapes a name as a reference token (§3).</summary>
    public static string Escape(string name) =>
        name.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal);

    /// <summary>Shortens a long pointer for messages.</summary>
    public static string Shorten(string text)
    {
        if (text.Length <= MaxShownLength)
        {
            return text;
        }

        var length = char.IsHighSurrogate(text[MaxShownLength - 1]) ? MaxShownLength - 1 : MaxShownLength;
        return text[..length] + "…";
    }

    /// <summary>
    /// Parses an array index (§4). Returns null if it is not one, and <see cref="int.MaxValue"/> if it is too large for any array.
    /// </summary>
    public static int? ReadIndex(string token)
    {
        if (token.Length == 0 || !token.All(char.IsAsciiDigit) || (token[0] == '0' && token.Length > 1))
        {
            return null;
        }

        return int.TryParse(token, NumberStyles.None, CultureInfo.InvariantCulture, out var index) ? index : int.MaxValue;
    }
}
