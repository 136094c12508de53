namespace RestReplicas.Platform;

/// <summary>
/// Makes text that others wrote safe to print. Terminals execute control characters, and some characters reverse the order of the text
/// after them. All of these are escaped as in JSON: <c>\u001b</c>.
/// </summary>
internal static partial class Printable
{
    /// <summary>Escapes a value for use within a line, including its line ends.</summary>
    public static string Of(string text) => InLine().Replace(text, Escape);

    /// <summary>Escapes a whole message, or JSON, whose value stays the same. Line ends and tabs are kept.</summary>
    public static string Lines(string text) => InLines().Replace(text, Escape);

    /// <param name="json">Returned as it is if there is nothing to escape.</param>
    public static ReadOnlyMemory<byte> Json(ReadOnlyMemory<byte> json)
    {
        if (!json.Span.ContainsAnyExceptInRange((byte)' ', (byte)'~'))
        {
            return json;
        }

        var text = Encoding.UTF8.GetString(json.Span);
        var safe = Lines(text);
        return ReferenceEquals(safe, text) ? json : Encoding.UTF8.GetBytes(safe);
    }

    public static string Escape(Match match) => $"\\u{(int)match.Value[0]:x4}";

    [GeneratedRegex(@"[\p{Cc}\u2028-\u202e\u2066-\u2069]")]
    private static partial Regex InLine();

    [GeneratedRegex(@"[\p{Cc}\u2028-\u202e\u2066-\u2069-[\t\r\n]]|\r(?!\n)")]
    private static partial Regex InLines();
}
