using System.IO.Compression;

namespace RestReplicas.Backups;

/// <summary>
/// The name of a file with committed log entries: <c>log/restreplicas/{cluster id}/0000000000000000102-7.252-20261222T182610123Z.log</c>, with
/// <c>.gpg</c> after it if it is encrypted. Files of one cluster id can overlap, and never disagree. They are in a folder of their own, because every
/// node lists the folder of the backups each minute.
/// </summary>
/// <param name="Line">The cluster id. A restored cluster gets a new id.</param>
/// <param name="First">The index of the first entry.</param>
/// <param name="At">When the last entry was written, in UTC.</param>
internal sealed partial record LogFile(string Cluster, string Line, long First, Position Last, DateTime At, bool IsEncrypted)
{
    private const string TimeFormat = "yyyyMMdd'T'HHmmssfff'Z'";

    /// <summary>The folder in <c>Backups:To</c> with the log files of all cluster ids that have this cluster name.</summary>
    public static string FolderOf(string cluster) => $"log/{cluster}/";

    /// <summary>Returns null if the name is not that of a log file.</summary>
    public static LogFile? Parse(string name) =>
        Parts().Match(name) is { Success: true } parts
        && long.TryParse(parts.Groups["first"].Value, NumberStyles.None, CultureInfo.InvariantCulture, out var first)
        && Position.TryParse(parts.Groups["last"].Value, out var last)
        && DateTime.TryParseExact(
            parts.Groups["time"].Value, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal, out var at)
            ? new(parts.Groups["cluster"].Value, parts.Groups["line"].Value, first, last, at, parts.Groups["encrypted"].Success)
            : null;

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{FolderOf(Cluster)}{Line}/{First:D19}-{Last}-{At.ToString(TimeFormat, CultureInfo.InvariantCulture)}.log{(IsEncrypted ? ".gpg" : "")}");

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

        using MemoryStream packed = new(), encrypted = new();
        using (var brotli = new BrotliStream(packed, new BrotliCompressionOptions { Quality = 0 }, leaveOpen: true)) // takes half as long as encrypting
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
    public static IReadOnlyList<Entry> Decode(Stream source, string? key, CancellationToken cancellation)
    {
        using MemoryStream packed = new(), content = new();
        BackupEncryption.Decrypt(source, key, packed, cancellation);
        packed.Position = 0;
        try
        {
            using var brotli = new BrotliStream(packed, CompressionMode.Decompress);
            brotli.CopyTo(content);
            var entries = new List<Entry>();
            for (var reader = new ByteReader(content.ToArray()); !reader.AtEnd;)
            {
                entries.Add(new(reader.Position(), (EntryKind)reader.Byte(), reader.Long(), reader.Blob(), (uint)reader.Long()));
                Ensure.That(entries[^1].IsIntact, "an entry matches its checksum");
            }

            return entries;
        }
        catch (Exception e) when (e is InvariantBrokenException or InvalidDataException or InvalidOperationException)
        {
            throw new InvalidDataException("It is damaged.", e);
        }
    }

    [GeneratedRegex(@"\Alog/(?<cluster>[^/]+)/(?<line>[0-9a-f]{32})/(?<first>[0-9]{19})-(?<last>[0-9]+\.[0-9]+)-(?<time>[0-9]{8}T[0-9]{9}Z)\.log(?<encrypted>\.gpg)?\z")]
    private static partial Regex Parts();
}
