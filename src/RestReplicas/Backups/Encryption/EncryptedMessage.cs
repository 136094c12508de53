using System.Runtime.ExceptionServices;
using Org.BouncyCastle.Bcpg;
using Org.BouncyCastle.Bcpg.OpenPgp;

namespace RestReplicas.Backups.Encryption;

/// <summary>
/// Reads an OpenPGP message with a passphrase (RFC 4880), as nodes and <c>gpg --symmetric</c> write it. Tells a wrong key, a damaged file,
/// a format that is not supported and a failing storage apart.
/// </summary>
internal sealed class EncryptedMessage : IDisposable
{
    private const string UseGpg = "Decrypt it with gpg --decrypt, and use the result.";

    /// <summary>Content may be this many times as large as its file, plus <see cref="ExtraBytes"/>. Only bzip2 can compress more.</summary>
    private const int MaxExpansion = 1100;

    private const int ExtraBytes = 16 << 20;

    private readonly WatchedStream _file;
    private readonly CancellationToken _cancellation;

    /// <summary>The file's packets. The same stream, unless the file is armored.</summary>
    private WatchedStream _packets;

    public EncryptedMessage(Stream source, CancellationToken cancellation)
    {
        _file = new(source, cancellation);
        _packets = _file;
        _cancellation = cancellation;
    }

    /// <summary>The beginning of a file from <c>gpg --armor</c>.</summary>
    public static ReadOnlySpan<byte> Armor => "-----BEGIN PGP MESSAGE"u8;

    /// <exception cref="InvalidDataException">The message cannot be read with this key. Do not use what was already written.</exception>
    public void Decrypt(string key, Stream target)
    {
        if (_file.Peek(Armor.Length).SequenceEqual(Armor))
        {
            _packets = new(Parse(() => new ArmoredInputStream(new BufferedStream(_file)), Damaged), _cancellation);
        }

        var message = OpenMessage();
        var content = OpenContent(message, key);
        var chunk = new byte[1 << 16];
        var written = 0L;
        while (Parse(() => content.Read(chunk), Damaged) is > 0 and var read)
        {
            _cancellation.ThrowIfCancellationRequested();
            written += read;
            if (written > ExtraBytes + (MaxExpansion * _file.BytesRead))
            {
                throw new InvalidDataException($"It unpacks to more than {MaxExpansion} times its size. If you trust it: {UseGpg}");
            }

            target.Write(chunk, 0, read);
        }

        if (!Parse(message.Verify, Damaged))
        {
            throw Explain(Damaged);
        }
    }

    /// <summary>Leaves the source open.</summary>
    public void Dispose()
    {
        _packets.Dispose();
        _file.Dispose();
    }

    private PgpPbeEncryptedData OpenMessage()
    {
        // A passphrase's packet begins with its tag, length, version, cipher, and the kind of key derivation. Kind 4 is Argon2.
        var head = Parse(() => _packets.Peek(5).ToArray(), Damaged);
        var tag = TagOf(head);
        if (tag == PacketTag.SymmetricKeyEncryptedSessionKey && head is ([_, _, 5 or 6, ..] or [_, _, 4, _, 4]))
        {
            throw new InvalidDataException($"It is encrypted with AEAD (OCB) or Argon2, which this program cannot read. {UseGpg}");
        }

        if (tag is not (PacketTag.SymmetricKeyEncryptedSessionKey or PacketTag.PublicKeyEncryptedSession))
        {
            throw NoPassphrase();
        }

        Func<InvalidDataException> refusal = tag == PacketTag.PublicKeyEncryptedSession ? PublicKey : NoPassphrase;
        var methods = Parse(() => (PgpEncryptedDataList)new PgpObjectFactory(_packets).NextPgpObject(), refusal);
        var message = methods.GetEncryptedDataObjects().OfType<PgpPbeEncryptedData>().FirstOrDefault() ?? throw refusal();
        return message.IsIntegrityProtected()
            ? message
            : throw new InvalidDataException($"It has no checksum, so damage would not be noticed. {UseGpg}");
    }

    private Stream OpenContent(PgpPbeEncryptedData message, string key)
    {
        // The library checks two bytes, which some wrong keys pass. The bytes after them are then random, and do not look like content.
        var packet = Parse(() => NextContent(message.GetDataStreamUtf8(key.ToCharArray())), WrongKey);
        if (packet is PgpCompressedData compressed)
        {
            packet = Parse(() => NextContent(compressed.GetDataStream()), Damaged);
            return (packet as PgpLiteralData)?.GetInputStream() ?? throw NoContent(message, Damaged);
        }

        return (packet as PgpLiteralData)?.GetInputStream() ?? throw NoContent(message, WrongKey);
    }

    /// <summary>
    /// Returns null unless the next packet is a file or compressed data. Other packets are not parsed, because they may be random.
    /// </summary>
    private PgpObject? NextContent(Stream source)
    {
        var packets = new WatchedStream(source, _cancellation);
        if (TagOf(packets.Peek(1)) is not (PacketTag.LiteralData or PacketTag.CompressedData))
        {
            return null;
        }

        var packet = new PgpObjectFactory(packets).NextPgpObject();
        return packet switch
        {
            PgpLiteralData { Format: 'b' or 't' or 'u' } => packet,
            PgpCompressedData { Algorithm: <= CompressionAlgorithmTag.BZip2 } => packet,
            _ => null,
        };
    }

    /// <summary>If the checksum is right, so are the key and the file, and only the content is not supported.</summary>
    private InvalidDataException NoContent(PgpPbeEncryptedData message, Func<InvalidDataException> otherwise) =>
        Parse(message.Verify, otherwise)
            ? new($"The key is right, but it is signed or packed in a way that this program cannot read. {UseGpg}")
            : Explain(otherwise);

    /// <summary>Calls the library, which throws exceptions of many types for bytes that it does not expect.</summary>
    private T Parse<T>(Func<T> step, Func<InvalidDataException> refusal)
    {
        try
        {
            return step();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw Explain(refusal);
        }
    }

    /// <summary>Returns the refusal, unless the cause lies outside the file's bytes.</summary>
    private InvalidDataException Explain(Func<InvalidDataException> refusal)
    {
        _cancellation.ThrowIfCancellationRequested();
        if (_file.Failure is { } failure)
        {
            ExceptionDispatchInfo.Throw(failure);
        }

        return _file.HasEnded || _packets.HasEnded ? new("Its end is missing.") : refusal();
    }

    /// <summary>Reads the first byte of a packet, in the new or the old format (RFC 4880, 4.2).</summary>
    private static PacketTag TagOf(ReadOnlySpan<byte> packet) => packet switch
    {
        [>= 0xc0 and var first, ..] => (PacketTag)(first & 0x3f),
        [>= 0x80 and var first, ..] => (PacketTag)((first >> 2) & 0x0f),
        _ => PacketTag.Reserved,
    };

    private static InvalidDataException Damaged() => new("It is damaged.");

    private static InvalidDataException NoPassphrase() => new("It is damaged at its beginning, or was not encrypted with a passphrase.");

    private static InvalidDataException PublicKey() =>
        new($"It was encrypted for a public key, and this program reads only passphrases. {UseGpg}");

    private static InvalidDataException WrongKey()
    {
        var cause = new WrongKeyException();
        return new(cause.Message, cause);
    }
}
