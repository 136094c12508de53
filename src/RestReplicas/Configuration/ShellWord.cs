namespace RestReplicas.Configuration;

/// <summary>Writes arguments into the commands that messages advise.</summary>
internal static class ShellWord
{
    /// <summary>Quotes a string if a POSIX shell would split or expand it.</summary>
    public static string Of(string text)
    {
        var isPlain = text.Length > 0 && text.All(letter => char.IsAsciiLetterOrDigit(letter) || "_-./:=+,@".Contains(letter));
        return isPlain ? text : Quoted(text);
    }

    public static string Quoted(string text) => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
