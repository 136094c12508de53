namespace RestReplicas.Operations.Import.Json;

/// <summary>
/// Converts values that MongoDB writes as objects to plain ones: <c>{"$oid":"64b1…"}</c> becomes <c>"64b1…"</c>. An object that is no valid
/// Extended JSON stays as it is. Quotes within strings are escaped, so the patterns cannot match inside a string.
/// </summary>
internal static partial class ExtendedJson
{
    private const string Integer = "-?(?:0|[1-9][0-9]*)";
    private const string Fraction = $@"{Integer}(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?";
    private const string UuidBytes = """\s*"(?<bytes>(?:[A-Za-z0-9+]|\\?/){22}==)"\s*""";
    private const string UuidType = """\s*"0?[34]"\s*""";
    private const string UuidFields = $"""\s*"base64"\s*:{UuidBytes},\s*"subType"\s*:{UuidType}""";

    /// <param name="record">Valid JSON; returned as it is if it has no such values.</param>
    public static ReadOnlyMemory<byte> Simplify(ReadOnlyMemory<byte> record)
    {
        if (record.Span.IndexOf("\"$"u8) < 0)
        {
            return record;
        }

        // Convert numbers first, because a date can contain one.
        var text = Number().Replace(Encoding.UTF8.GetString(record.Span), "${value}");
        text = BinaryUuid().Replace(text, ToUuid);
        text = Date().Replace(text, ToIso);
        text = IsoDate().Replace(text, date => IsTime(date.Groups[1].Value) ? $"\"{date.Groups[1]}\"" : date.Value);
        return Encoding.UTF8.GetBytes(Text().Replace(text, "${value}"));
    }

    /// <summary>
    /// Converts dates from year 1 to 9999. .NET programs write the first or last moment of this range for a missing date.
    /// </summary>
    private static string ToIso(Match date)
    {
        var time = long.Parse(date.Groups[1].ValueSpan, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);
        return time is >= -62_135_596_800_000 and <= 253_402_300_799_999
            ? $"\"{DateTime.UnixEpoch.AddMilliseconds(time):yyyy-MM-ddTHH:mm:ss.FFF}Z\""
            : date.Value;
    }

    private static bool IsTime(string text) => DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out _);

    /// <summary>Keeps the order of the bytes. In subtype 3, that order depends on the driver, which the file does not name.</summary>
    private static string ToUuid(Match binary)
    {
        var base64 = binary.Groups["bytes"].Value.Replace(@"\/", "/", StringComparison.Ordinal);

        // Decode the padding as data. From .NET 11 on, unused bits that are not zero would be an error.
        var bytes = Convert.FromBase64String(base64.Replace('=', 'A'));
        return $"\"{new Guid(bytes.AsSpan(0, 16), bigEndian: true)}\"";
    }

    /// <summary>Matches both versions of Extended JSON.</summary>
    [GeneratedRegex($$"""\{\s*"\$binary"\s*:(?:\s*\{{{UuidFields}}\}\s*|{{UuidBytes}},\s*"\$type"\s*:{{UuidType}})\}""")]
    private static partial Regex BinaryUuid();

    [GeneratedRegex($$"""
        \{\s*"\$number(?:(?:Long|Int)"\s*:\s*"(?<value>{{Integer}})|(?:Double|Decimal)"\s*:\s*"(?<value>{{Fraction}}))"\s*\}
        """)]
    private static partial Regex Number();

    [GeneratedRegex("""\{\s*"\$date"\s*:\s*(-?[0-9]{1,15})\s*\}""")]
    private static partial Regex Date();

    [GeneratedRegex("""\{\s*"\$date"\s*:\s*"(\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:?\d\d))"\s*\}""")]
    private static partial Regex IsoDate();

    /// <summary>Also matches numbers that JSON does not have: NaN and Infinity.</summary>
    [GeneratedRegex(
        """
        \{\s*"\$(?:
              oid"\s*:\s*(?<value>"[0-9a-fA-F]{24}")
            | uuid"\s*:\s*(?<value>"[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){4}[0-9a-fA-F]{8}")
            | symbol"\s*:\s*(?<value>"[^"\\]*")
            | number(?:Double|Decimal)"\s*:\s*(?<value>"(?:NaN|-?Infinity)")
        )\s*\}
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Text();
}
