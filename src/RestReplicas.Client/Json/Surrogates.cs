namespace RestReplicas.Client.Json;

/// <summary>
/// Finds half of a surrogate pair, which the serializer replaces with U+FFFD. It escapes that replacement, whereas
/// <see cref="JsonText"/> writes a real U+FFFD as it is.
/// </summary>
internal static partial class Surrogates
{
    /// <summary>Whether JSON from any encoder needs a <see cref="Check"/>.</summary>
    public static bool MayBeIn(ReadOnlySpan<byte> json) => json.IndexOf(@"\uFFFD"u8) >= 0;

    /// <param name="json">Written by <see cref="JsonText"/>.</param>
    /// <exception cref="ArgumentException">A string had half of a pair.</exception>
    public static string Check(string json)
    {
        if (Replacement().Match(json) is not { Success: true } found)
        {
            return json;
        }

        var before = json[Math.Max(0, found.Index - 40)..found.Index];
        throw new ArgumentException(
            $"Nothing was written, because a string has half of a surrogate pair, after: {before}. "
            + "UTF-8 cannot store that. Shorten strings by their runes or with StringInfo, so that no character is cut in two.");
    }

    [GeneratedRegex(@"(?<=(^|[^\\])(\\\\)*)\\uFFFD", RegexOptions.ExplicitCapture)]
    private static partial Regex Replacement();
}
