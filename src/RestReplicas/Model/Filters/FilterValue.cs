namespace RestReplicas.Model.Filters;

/// <summary>Reads the values of filters as ranges of keys.</summary>
internal static partial class FilterValue
{
    private const int MaxValues = 100;

    private const string NotAString = "A value that begins with a double quote is a JSON string: \"1\\u00bd\".";

    /// <summary>
    /// Unquoted <c>10</c> matches the number 10 and the string "10"; the same holds for true, false and null. Text in double quotes matches
    /// that string only. Returns null if the value is not valid for the path; <paramref name="error"/> says why.
    /// </summary>
    public static List<KeyRange>? Read(FieldPath path, ReadOnlySpan<char> value, FilterRules rules, out string error)
    {
        if (path.Equals(FieldPath.UpdatedAt))
        {
            error = TimePeriod.Rule;
            return TimePeriod.Parse(value.Trim('"').ToString(), rules.Zone) is { } period ? [period.Keys] : null;
        }

        if (path.Equals(FieldPath.Version))
        {
            error = "'.version' is compared with a version as it appears in responses: 7.48213.";
            return Position.TryParse(value.Trim('"').ToString(), out var version) ? [KeyRange.Of(ValueKey.OfVersion(version))] : null;
        }

        if (ReadText(value, out error) is not { } text)
        {
            return null;
        }

        return MayBeLiteral(value) && path.Names.Count > 0 && ParseScalar(Encoding.UTF8.GetBytes(value.ToString())) is { } typed
            ? [KeyRange.Of(typed), KeyRange.Of(text)]
            : [KeyRange.Of(text)];
    }

    /// <summary>Returns the key of the text.</summary>
    public static byte[]? ReadText(ReadOnlySpan<char> value, out string error)
    {
        error = NotAString;
        var utf8 = Encoding.UTF8.GetBytes(value.ToString());
        return value[0] == '"' ? ParseScalar(utf8) : ValueKey.OfString(utf8);
    }

    /// <summary>Reads values separated by commas.</summary>
    public static List<KeyRange>? ReadList(FieldPath path, string list, FilterRules rules, out string error)
    {
        var items = Items().Match(list).Groups["item"].Captures;
        error = items.Count == 0
            ? "'in' takes values separated by commas. A value that is empty or contains a comma must be in double quotes."
            : $"'in' takes at most {MaxValues} values.";
        if (items.Count is 0 or > MaxValues)
        {
            return null;
        }

        var ranges = new List<KeyRange>();
        foreach (var item in items.Select(capture => capture.Value))
        {
            // People write a space after a comma, but it may also belong to the value. So match the value both with and without the space.
            var bare = item.Trim(' ');
            if (Read(path, bare.Length == 0 ? item : bare, rules, out error) is not { } found)
            {
                return null;
            }

            ranges.AddRange(found);
            if (bare.Length != item.Length && bare is not ['"', ..] && path.Names.Count > 0)
            {
                ranges.Add(KeyRange.Of(ValueKey.OfString(Encoding.UTF8.GetBytes(item))));
            }
        }

        return ranges;
    }

    /// <summary>
    /// Matches values in double quotes, which may contain commas and escaped quotes, and other values up to the next comma.
    /// </summary>
    [GeneratedRegex(
        """^((?<item> *"([^"\\]|\\.)*" *|(?! *")[^,]+)(,(?!\z)|\z))+\z""", RegexOptions.ExplicitCapture | RegexOptions.Singleline),]
    private static partial Regex Items();

    /// <summary>The JSON reader throws for other text, and an exception in each request would slow down small pages.</summary>
    private static bool MayBeLiteral(ReadOnlySpan<char> value) =>
        value is "true" or "false" or "null" || double.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out _);

    /// <summary>Returns null unless the text is one JSON scalar, without whitespace around it.</summary>
    private static byte[]? ParseScalar(byte[] text)
    {
        try
        {
            var reader = new Utf8JsonReader(text);
            return reader.Read() && reader.TokenStartIndex == 0 && reader.BytesConsumed == text.Length
                && reader.TokenType is not (JsonTokenType.StartObject or JsonTokenType.StartArray)
                    ? ValueKey.Of(ref reader)
                    : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}
