namespace RestReplicas.Configuration;

/// <summary>The rules by which a shell reads quotes.</summary>
public enum ShellKind
{
    /// <summary>sh, bash and zsh.</summary>
    Posix,
    PowerShell,
}

/// <summary>Writes the arguments of all commands that are printed or sent to a shell.</summary>
public static partial class ShellWord
{
    private static ShellKind OfUser => StandardOutput.IsReadInPowerShell ? ShellKind.PowerShell : ShellKind.Posix;

    /// <summary>Quotes a string if the user's shell would split or expand it.</summary>
    public static string Of(string text) => Of(text, OfUser);

    public static string Of(string text, ShellKind shell)
    {
        var signs = shell == ShellKind.Posix ? "_-./:=+,@" : "_-./:=+";
        var isPlain = text is not ("" or ['=', ..]) && text.All(letter => char.IsLetterOrDigit(letter) || signs.Contains(letter));
        return isPlain ? text : Quoted(text, shell);
    }

    /// <summary>Returns a string as one argument, in which the user's shell expands nothing.</summary>
    public static string Quoted(string text) => Quoted(text, OfUser);

    public static string Quoted(string text, ShellKind shell) => shell == ShellKind.Posix
        ? $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'"
        : $"'{PowerShellQuote().Replace(text, "$0$0")}'";

    /// <summary>PowerShell treats the typographic single quotes as quotes, too.</summary>
    [GeneratedRegex(@"['\u2018-\u201B]")]
    private static partial Regex PowerShellQuote();
}
