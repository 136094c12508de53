using Org.BouncyCastle.Bcpg;
using Org.BouncyCastle.Bcpg.OpenPgp;
using Org.BouncyCastle.Security;
using RestReplicas.Storage.Files;

namespace RestReplicas.Backups.Encryption;

/// <summary>
/// Encrypts backups as OpenPGP messages with AES-256 and a passphrase, which <c>gpg --decrypt</c> reads, too. A checksum inside shows
/// whether anything was changed.
/// </summary>
internal static class BackupEncryption
{
    public const int MinKeyLength = 16;

    private const int ChunkBytes = 1 << 16;

    /// <returns>Null if backups are not encrypted.</returns>
    public static string? ReadKey(BackupOptions options) =>
        options.KeyFile is { } file ? SecretFile.Read("Backups:KeyFile", file, MinKeyLength) : null;

    /// <summary>
    /// Whether a file is encrypted. SQLite files begin with a letter; in OpenPGP files, the first bit is set unless they are armored.
    /// </summary>
    public static bool IsEncrypted(string file)
    {
        using var stream = SqliteFiles.Open(file, FileAccess.Read); // another restore may be checking it
        using var watched = new WatchedStream(stream, CancellationToken.None);
        var head = watched.Peek(EncryptedMessage.Armor.Length);
        return head is [>= 0x80, ..] || head.SequenceEqual(EncryptedMessage.Armor);
    }

    /// <summary>
    /// Whether an exception of <see cref="Decrypt"/>, or one that it has caused, means that another key may read the file.
    /// </summary>
    public static bool IsWrongKey(Exception error) =>
        error is WrongKeyException || (error.InnerException is { } cause && IsWrongKey(cause));

    /// <summary>Replaces a file with an encrypted copy, after checking that the copy can be decrypted.</summary>
    /// <returns>The encrypted file.</returns>
    public static string Replace(string file, string key, Action<long> advanced, CancellationToken cancellation)
    {
        using var target = DurableFile.Create(file + ".gpg");
        target.PartWritten = advanced;
        using (var source = File.OpenRead(file))
        {
            Encrypt(source, key, target, cancellation);
        }

        target.SyncAndClose();
        using (var written = File.OpenRead(target.Name))
        {
            Decrypt(written, key, Stream.Null, cancellation);
        }

        File.Delete(file);
        target.Complete();
        return target.Name;
    }

    public static void Encrypt(Stream source, string key, Stream target, CancellationToken cancellation)
    {
        var message = new PgpEncryptedDataGenerator(SymmetricKeyAlgorithmTag.Aes256, withIntegrityPacket: true, new SecureRandom());
        message.AddMethodUtf8(key.ToCharArray(), HashAlgorithmTag.Sha256);
        using var encrypted = message.Open(target, new byte[ChunkBytes]);
        var literal = new PgpLiteralDataGenerator();
        using var content = literal.Open(encrypted, PgpLiteralData.Binary, "", DateTime.UnixEpoch, new byte[ChunkBytes]);
        Copy(source, content, cancellation);
    }

    /// <param name="key">Null if the source is not encrypted.</param>
    /// <exception cref="InvalidDataException">
    /// The key is wrong (<see cref="IsWrongKey"/>), the file is damaged, or its format is not supported.
    /// Do not use what was already written.
    /// </exception>
    /// <exception cref="IOException">The source or the target has failed.</exception>
    public static void Decrypt(Stream source, string? key, Stream target, CancellationToken cancellation)
    {
        if (key is null)
        {
            Copy(source, target, cancellation);
            return;
        }

        using var message = new EncryptedMessage(source, cancellation);
        message.Decrypt(key, target);
    }

    public static void Copy(Stream source, Stream target, CancellationToken cancellation)
    {
        var chunk = new byte[ChunkBytes];
        var read = source.Read(chunk);
        while (read > 0)
        {
            cancellation.ThrowIfCancellationRequested();
            target.Write(chunk, 0, read);
            read = source.Read(chunk);
        }
    }
}
