using System.IO.Compression;
using RestReplicas.Backups.Encryption;
using RestReplicas.Backups.Planning;

namespace RestReplicas.Backups.Files;

/// <summary>The content of a <see cref="LogFile"/>: its entries, compressed, and encrypted as backups are.</summary>
internal static class LogFormat
{
    /// <param name="key">The key to encrypt the file with; null for none.</param>
    public static byte[] Encode(IReadOnlyList<Entry> entries, string? key, CancellationToken cancellation)
    {
        var writer = new ByteWriter(1 << 16);
        foreach (var entry in entries)
        {
            writer.Position(entry.Position);
            writer.Byte((byte)entry.Kind);
            writer.Long(entry.Timestamp);
            writer.Blob(entry.Payload.Span);
            writer.Long(entry.Checksum);
        }

        using var packed = new MemoryStream();
        using var encrypted = new MemoryStream();
        var quickest = new BrotliCompressionOptions { Quality = 0 }; // takes half as long as encrypting
        using (var brotli = new BrotliStream(packed, quickest, leaveOpen: true))
        {
            brotli.Write(writer.Written.Span);
        }

        packed.Position = 0;
        if (key is not null)
        {
            BackupEncryption.Encrypt(packed, key, encrypted, cancellation);
        }

        return (key is null ? packed : encrypted).ToArray();
    }

    /// <exception cref="InvalidDataException">The file is damaged, or encrypted with another key.</exception>
    public static IReadOnlyList<Entry> Decode(LogFile file, Stream source, string? key, CancellationToken cancellation)
    {
        using var packed = new MemoryStream();
        using var content = new MemoryStream();
        BackupEncryption.Decrypt(source, key, packed, cancellation);
        packed.Position = 0;
        var entries = new List<Entry>();
        try
        {
            using var brotli = new BrotliStream(packed, CompressionMode.Decompress);
            brotli.CopyTo(content);
            for (var reader = new ByteReader(content.ToArray()); !reader.AtEnd;)
            {
                entries.Add(new(reader.Position(), (EntryKind)reader.Byte(), reader.Long(), reader.Blob(), (uint)reader.Long()));
                Ensure.That(entries[^1].IsIntact, "an entry matches its checksum");
            }
        }
        catch (Exception e) when (e is InvariantBrokenException or InvalidDataException or InvalidOperationException)
        {
            throw new InvalidDataException("It is damaged.", e);
        }

        var isAsNamed = entries is [var first, ..] && first.Index == file.First && entries[^1].Position == file.Last
            && entries.Count == file.Last.Index - file.First + 1;
        return isAsNamed ? entries : throw new InvalidDataException("It does not have the entries that its name says.");
    }
}
