using Org.BouncyCastle.Bcpg;
using Org.BouncyCastle.Bcpg.OpenPgp;
using Org.BouncyCastle.Security;
using RestReplicas.Storage.Disk;

namespace RestReplicas.Backups;

/// <summary>
/// Encrypts backups as OpenPGP messages with AES-256 and a passphrase, which <c>gpg --decrypt</c> reads, too. A checksum inside shows whether
/// anything was changed.
/// </summary>
internal static class BackupEncryption
{
    public const int MinKeyLength = 16;

    private const int ChunkBytes = 1 << 16;

    /// <returns>Null if backups are not encrypted.</returns>
    public static string? ReadKey(BackupOptions options) => options.KeyFile is { } file ? SecretFile.Read(file, MinKeyLength) : null;

    /// <summary>Whether a file is encrypted. SQLite files begin with a letter; in OpenPGP files, the first bit is always set.</summary>
    public static bool IsEncrypted(string file)
    {
        using var stream = File.OpenRead(file);
        return stream.ReadByte() >= 0x80;
    }

    /// <summary>Replaces a file with an encrypted copy, after checking that the copy can be decrypted.</summary>
    /// <returns>The encrypted file.</returns>
    public static string Replace(string file, string key, CancellationToken cancellation)
    {
        var encrypted = file + ".gpg";
        try
        {
            using (var source = File.OpenRead(file))
            using (var target = PrivateFile.Create(encrypted))
            {
                Encrypt(source, key, target, cancellation);
            }

            using (var written = File.OpenRead(encrypted))
            {
                Decrypt(written, key, Stream.Null, cancellation);
            }

            File.Delete(file);
            return encrypted;
        }
        catch
        {
            File.Delete(encrypted);
            throw;
        }
    }

    public static void Encrypt(Stream source, string key, Stream target, CancellationToken cancellation)
    {
        var message = new PgpEncryptedDataGenerator(SymmetricKeyAlgorithmTag.Aes256, withIntegrityPacket: true, new SecureRandom());
        message.AddMethodUtf8(key.ToCharArray(), HashAlgorithmTag.Sha256);
        using var encrypted = message.Open(target, new byte[ChunkBytes]);
        using var content = new PgpLiteralDataGenerator().Open(encrypted, PgpLiteralData.Binary, "", DateTime.UnixEpoch, new byte[ChunkBytes]);
        Copy(source, content, cancellation);
    }

    /// <param name="key">Null if the source is not encrypted.</param>
    /// <exception cref="InvalidDataException">The key is wrong or the file damaged. Do not use what was already written.</exception>
    public static void Decrypt(Stream source, string? key, Stream target, CancellationToken cancellation)
    {
        if (key is null)
        {
            Copy(source, target, cancellation);
            return;
        }

        try
        {
            var message = (new PgpObjectFactory(source).NextPgpObject() as PgpEncryptedDataList)?[0] as PgpPbeEncryptedData
                ?? throw new InvalidDataException("It is damaged at its beginning, or was not encrypted with a passphrase.");
            Copy(OpenContent(message, key), target, cancellation);
            if (!message.Verify())
            {
                throw new InvalidDataException("It is damaged.");
            }
        }
        catch (Exception e) when (IsCut(e) || e is PgpException or ArgumentException or InvalidOperationException)
        {
            throw new InvalidDataException(IsCut(e) ? "Its end is missing." : "It is damaged.", e);
        }
    }

    private static Stream OpenContent(PgpPbeEncryptedData message, string key)
    {
        try
        {
            return ((PgpLiteralData)new PgpObjectFactory(message.GetDataStreamUtf8(key.ToCharArray())).NextPgpObject()).GetInputStream();
        }
        catch (Exception e) when (!IsCut(e))
        {
            // With the wrong key, the first decrypted bytes are random.
            throw new InvalidDataException("It was encrypted with another key.", e);
        }
    }

    private static bool IsCut(Exception e) => e is EndOfStreamException or { InnerException: EndOfStreamException };

    public static void Copy(Stream source, Stream target, CancellationToken cancellation)
    {
        var chunk = new byte[ChunkBytes];
        for (int read; (read = source.Read(chunk)) > 0;)
        {
            cancellation.ThrowIfCancellationRequested();
            target.Write(chunk, 0, read);
        }
    }
}
