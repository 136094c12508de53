namespace RestReplicas.Tests.Manual;

/// <summary>Finds what bash accepts, but zsh, the shell of a Mac, misreads at its prompt.</summary>
internal static partial class PastedCommands
{
    /// <summary>Returns the comments. zsh passes their words to the command.</summary>
    public static IEnumerable<string> Comments(string commands) =>
        Tokens(commands).Where(token => token.Groups["comment"].Success).Select(token => token.Value);

    /// <summary>
    /// Returns the URLs and options with an unquoted wildcard, and the words that begin with an equals sign. zsh looks for such a file or
    /// program, and stops because there is none.
    /// </summary>
    public static IEnumerable<string> UnquotedPatterns(string commands) => Words(commands).Where(IsUnquotedPattern);

    /// <summary>Returns the words with an exclamation mark outside single quotes, at which zsh inserts an earlier command.</summary>
    public static IEnumerable<string> HistoryReferences(string commands) =>
        Words(commands).Where(word => HistoryReference().IsMatch(Quoted().Replace(word, KeepDoubleQuoted)));

    private static string KeepDoubleQuoted(Match quoted) => quoted.Value.StartsWith('"') ? quoted.Value : "_";

    private static bool IsUnquotedPattern(string word)
    {
        var unquoted = Quoted().Replace(word, "_");
        if (unquoted is ['=', _, ..])
        {
            return true;
        }

        var isPath = !word.Contains("://", StringComparison.Ordinal) && !word.StartsWith('-') && !unquoted.Contains('=');
        return !isPath && unquoted.AsSpan().ContainsAny("?*[");
    }

    private static IEnumerable<string> Words(string commands) =>
        Tokens(commands).Where(token => !token.Groups["comment"].Success).Select(token => token.Value);

    private static MatchCollection Tokens(string commands) => Token().Matches(HereDocument().Replace(commands, "${rest}"));

    /// <summary>The group <c>rest</c> is the remainder of the command's own line.</summary>
    [GeneratedRegex("""(?<!<)<<-? *['"]?(?<end>\w+)['"]?(?<rest>.*)\n(?:.*\n)*?\t*\k<end>$""", RegexOptions.Multiline)]
    private static partial Regex HereDocument();

    /// <summary>A comment, or a word with its quoted parts. A number sign begins a comment only at the start of a word.</summary>
    [GeneratedRegex("""(?<comment>#.*)|(?:'[^']*'|"(?:\\[\s\S]|[^"\\])*"|\\.|[^\s;&|()<>])+""")]
    private static partial Regex Token();

    /// <summary>A string in quotes, an escaped character, or a special parameter such as <c>$?</c>.</summary>
    [GeneratedRegex("""(?:'[^']*'|"(?:\\[\s\S]|[^"\\])*"|\\.|\$[?*!])""")]
    private static partial Regex Quoted();

    [GeneratedRegex(@"![^\s=]")]
    private static partial Regex HistoryReference();
}
