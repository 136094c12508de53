using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups.Encryption;

/// <summary>The key with which backups and log files are encrypted.</summary>
/// <param name="Secret">Null if they are not encrypted.</param>
/// <param name="Fingerprint">Stands for the key in records, so that a node notices a changed key without opening a file.</param>
internal sealed record BackupKey(string? Secret, string Fingerprint)
{
    public static readonly BackupKey None = new(null, BackupRecord.NoKey);

    /// <summary>Makes it slower to test a guess against a fingerprint than against an encrypted file.</summary>
    private const int Iterations = 20_000;

    public static BackupKey Of(string? secret)
    {
        if (secret is null)
        {
            return None;
        }

        var salt = "RestReplicas: the fingerprint of a backup key"u8;
        var hash = Rfc2898DeriveBytes.Pbkdf2(secret, salt, Iterations, HashAlgorithmName.SHA256, outputLength: 4);
        return new(secret, Convert.ToHexStringLower(hash));
    }

    public override string ToString() => Fingerprint;
}
