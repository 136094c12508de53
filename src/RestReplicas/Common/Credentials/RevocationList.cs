namespace RestReplicas.Common.Credentials;

/// <summary>A file with the hashes of revoked API keys, one in each line. A <c>#</c> begins a comment.</summary>
internal static class RevocationList
{
    /// <summary>The list is a file of its own, because earlier releases refuse a keys file with anything but keys.</summary>
    public static string Beside(string keysFile) => keysFile + ".revoked";

    /// <summary>Whether the text is a SHA-256 in lower-case hexadecimal.</summary>
    public static bool IsHash(string text) => text.Length == 2 * SHA256.HashSizeInBytes && text.All(char.IsAsciiHexDigitLower);

    /// <summary>
    /// Returns the hashes, and a sentence if the file cannot be read or has other lines. A file that does not exist has no hashes. One bad
    /// line, as from a merge conflict, does not bring the other keys back.
    /// </summary>
    public static (List<string> Hashes, string? Problem) Read(string file)
    {
        try
        {
            var lines = (File.Exists(file) ? File.ReadAllLines(file) : []).Select(WithoutComment).ToList();
            var bad = lines.FindIndex(line => line.Length > 0 && !IsHash(line));
            var problem = $"Line {bad + 1} of '{file}' is not the hash of a key (64 hexadecimal digits), and revokes nothing. Correct it.";
            return (lines.FindAll(IsHash), bad < 0 ? null : problem);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return ([], $"The revoked keys in '{file}' cannot be read: {e.Message}");
        }
    }

    public static string ToText(IEnumerable<string> hashes) =>
        string.Concat(hashes.Distinct().Order(StringComparer.Ordinal).Select(hash => hash + "\n"));

    private static string WithoutComment(string line) => line.Split('#')[0].Trim().ToLowerInvariant();
}
