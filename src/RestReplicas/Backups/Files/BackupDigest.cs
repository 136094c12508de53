namespace RestReplicas.Backups.Files;

/// <summary>Converts between a backup's checksum, which is SHA-256 in hexadecimal, and the header that carries it (RFC 9530).</summary>
public static partial class BackupDigest
{
    public const string Header = "Repr-Digest";

    public static string Format(string checksum) => $"sha-256=:{Convert.ToBase64String(Convert.FromHexString(checksum))}:";

    /// <returns>The checksum; null if the header's value is not one that <see cref="Format"/> returns.</returns>
    public static string? Parse(string value) => Sha256().Match(value) is { Success: true } match
        ? Convert.ToHexStringLower(Convert.FromBase64String(match.Groups[1].Value))
        : null;

    /// <summary>The last digit of 32 bytes in Base64 has two unused bits, which are zero.</summary>
    [GeneratedRegex(@"\Asha-256=:([A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=):\z")]
    private static partial Regex Sha256();
}
