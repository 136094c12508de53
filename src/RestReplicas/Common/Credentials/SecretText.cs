namespace RestReplicas.Common.Credentials;

/// <summary>Keeps secrets out of messages that repeat what a user has typed.</summary>
internal static partial class SecretText
{
    /// <summary>Hides the credentials in URLs, and API keys.</summary>
    public static string Hide(string message) => Secrets().Replace(message, "…");

    /// <summary>Explains why a secret's file cannot be read. A missing file's name may be the secret, and is not shown.</summary>
    /// <param name="source">The setting or option that names the file.</param>
    public static string ExplainUnreadable(string source, string file, Exception error) =>
        Path.Exists(file) ? $"'{file}' cannot be read: {error.Message}" : ExplainMissing(source, file);

    /// <inheritdoc cref="ExplainUnreadable"/>
    public static string ExplainMissing(string source, string file)
    {
        var folder = Path.GetDirectoryName(file);
        while (!string.IsNullOrEmpty(folder) && !Directory.Exists(folder))
        {
            folder = Path.GetDirectoryName(folder);
        }

        var place = string.IsNullOrEmpty(folder) ? Environment.CurrentDirectory : folder;
        return $"{source} names no file that can be read in or below '{place}'. It takes a file's name, and not the secret itself.";
    }

    [GeneratedRegex(@"(?<=://)[^\s']+(?=@)|(?<=\brr_)[\w.-]{43,}")]
    private static partial Regex Secrets();
}
