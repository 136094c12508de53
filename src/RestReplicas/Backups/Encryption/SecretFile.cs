using RestReplicas.Common.Credentials;

namespace RestReplicas.Backups.Encryption;

/// <summary>
/// A secret that is the first line of a file, as <c>gpg --passphrase-file</c> reads it. It is read whenever it is needed.
/// </summary>
internal static class SecretFile
{
    /// <param name="source">The setting or option that names the file.</param>
    /// <exception cref="StartupException">The file cannot be read, or has no secret.</exception>
    public static string Read(string source, string file, int minLength = 1)
    {
        try
        {
            var secret = File.ReadLines(file).FirstOrDefault();
            if (secret is null || secret.Length < minLength)
            {
                throw new StartupException($"The first line of '{file}' must be a secret of at least {minLength} characters.");
            }

            return secret;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StartupException(SecretText.ExplainUnreadable(source, file, e));
        }
    }

    /// <summary>
    /// Whether gpg reads the same secret: it takes all bytes before the first line feed, including a carriage return and a byte order mark.
    /// </summary>
    public static bool IsSameForGpg(string file)
    {
        var secret = Encoding.UTF8.GetBytes(Read("Backups:KeyFile", file));
        var content = File.ReadAllBytes(file).AsSpan();
        return content.StartsWith(secret) && (content.Length == secret.Length || content[secret.Length] == '\n');
    }
}
