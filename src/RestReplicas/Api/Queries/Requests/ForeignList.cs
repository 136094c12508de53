using System.Buffers;
using System.Text.Encodings.Web;

namespace RestReplicas.Api.Queries.Requests;

/// <summary>Reads a list as other programs print it: <c>{a,b}</c> by Grafana, <c>(a,b)</c> by SQL, <c>['a', 'b']</c> by Python.</summary>
internal static partial class ForeignList
{
    private static readonly SearchValues<char> NeedQuotes = SearchValues.Create(",\"'()[]{}");

    /// <summary>Whether brackets surround the whole list. In <c>(a),(b)</c> and in <c>(none)</c>, they belong to the values.</summary>
    public static bool HasBrackets(string list) =>
        (list is ['[', .., ']'] || (list is ['{', .., '}'] or ['(', .., ')'] && list.AsSpan().ContainsAny(",'")))
        && !SingleQuoted().Replace(list[..^1], "").Contains(list[^1], StringComparison.Ordinal);

    public static bool HasSingleQuotes(string list) => list is ['\'', _, .., '\''];

    /// <summary>Returns the values without the brackets around the list, and without their quotes.</summary>
    public static List<string> ValuesOf(string list) =>
        [.. Value().Matches(HasBrackets(list) ? list[1..^1] : list).Select(match => match.Groups["value"].Value)];

    /// <summary>Returns the values as they are written after <c>[in]=</c>.</summary>
    public static string Write(IEnumerable<string> values) => string.Join(',', values.Select(Write));

    private static string Write(string value)
    {
        var needsQuotes = value.Length == 0 || value.AsSpan().ContainsAny(NeedQuotes);
        var text = needsQuotes ? $"\"{JsonEncodedText.Encode(value, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"" : value;
        return Reserved().Replace(text, match => Uri.EscapeDataString(match.Value));
    }

    [GeneratedRegex("""\G *('(?<value>[^']*)'|"(?<value>[^"]*)"|(?<value>[^,]*[^, ])) *(,|\z)""", RegexOptions.ExplicitCapture)]
    private static partial Regex Value();

    [GeneratedRegex("'[^']*'")]
    private static partial Regex SingleQuoted();

    [GeneratedRegex("[%&+# ]")]
    private static partial Regex Reserved();
}
