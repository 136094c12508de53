namespace RestReplicas.Replication.Peers.Wire;

/// <summary>Writes and reads the values that messages contain.</summary>
internal static partial class WireFormat
{
    private const int GuidSize = 16;

    private static void Write(ByteWriter writer, Header header)
    {
        writer.Text(header.From.Value);
        Write(writer, header.Disk.Value);
        writer.Flag(header.Cluster is not null);
        if (header.Cluster is { } cluster)
        {
            Write(writer, cluster.Value);
        }

        writer.Long(header.Term.Value);
    }

    private static Header ReadHeader(ByteReader reader)
    {
        var from = ReadName(reader);
        var disk = new DiskId(ReadGuid(reader));
        ClusterId? cluster = reader.Flag() ? new ClusterId(ReadGuid(reader)) : null;
        var term = new Term(reader.Natural());
        return new Header(from, disk, cluster, term);
    }

    private static NodeName ReadName(ByteReader reader)
    {
        var text = reader.Text();
        Ensure.That(NodeName.IsValid(text), "a node's name follows the rules for names");
        return new(text);
    }

    private static void Write(ByteWriter writer, Guid value)
    {
        Span<byte> bytes = stackalloc byte[GuidSize];
        value.TryWriteBytes(bytes);
        writer.Bytes(bytes);
    }

    private static Guid ReadGuid(ByteReader reader) => new(reader.Bytes(GuidSize).Span);

    private static void Write(ByteWriter writer, Stamp value)
    {
        writer.Long((long)value.Nonce);
        writer.Long(value.At.Clock.Ticks);
        writer.Long(value.At.Wall);
    }

    private static Stamp ReadStamp(ByteReader reader)
    {
        var nonce = (ulong)reader.Long();
        var clock = ReadDuration(reader);
        var wall = reader.Long();
        return new Stamp(nonce, new ClockReading(clock, wall));
    }

    private static TimeSpan ReadDuration(ByteReader reader) => TimeSpan.FromTicks(reader.Long());

    private static void Write(ByteWriter writer, NodeAddress value)
    {
        writer.Text(value.PublicUrl);
        writer.Text(value.PeerUrl);
    }

    private static NodeAddress ReadAddress(ByteReader reader) => new(reader.Text(), reader.Text());

    private static void Write(ByteWriter writer, Snapshot value)
    {
        Write(writer, value.Id);
        writer.Position(value.At);
        writer.Long(value.Bytes);
        writer.Text(value.Checksum);
        Write(writer, value.Digest);
    }

    private static Snapshot ReadSnapshot(ByteReader reader) =>
        new(ReadGuid(reader), reader.Position(), reader.Natural(), reader.Text(), ReadDigest(reader));

    private static void Write(ByteWriter writer, StateReport value)
    {
        writer.Long(value.Applied);
        writer.Flag(value.Damaged);
        writer.Flag(value.Low);
        Write(writer, value.Mark);
        Write(writer, value.Latest);
    }

    private static StateReport ReadState(ByteReader reader) =>
        new(reader.Natural(), reader.Flag(), reader.Flag(), ReadStateDigest(reader), ReadStateDigest(reader));

    private static void Write(ByteWriter writer, StateDigest? value)
    {
        writer.Flag(value is not null);
        if (value is { } digest)
        {
            writer.Long(digest.Index);
            Write(writer, digest.Digest);
        }
    }

    private static StateDigest? ReadStateDigest(ByteReader reader) =>
        reader.Flag() ? new StateDigest(reader.Natural(), ReadDigest(reader)) : null;

    private static void Write(ByteWriter writer, Digest value)
    {
        writer.Int(value.Version);
        writer.Long((long)(ulong)value.Sum);
        writer.Long((long)(ulong)(value.Sum >> 64));
    }

    private static Digest ReadDigest(ByteReader reader)
    {
        var version = reader.Int();
        var low = (ulong)reader.Long();
        var high = (ulong)reader.Long();
        return new Digest(version, new UInt128(high, low));
    }

    private static void Write(ByteWriter writer, Entry entry)
    {
        writer.Position(entry.Position);
        writer.Byte((byte)entry.Kind);
        writer.Long(entry.Timestamp);
        writer.Int((int)entry.Checksum);
        writer.Blob(entry.Payload.Span);
    }

    /// <summary>
    /// Accepts entries of unknown kinds: the node must stop when it applies such an entry. An entry that was refused here would be sent
    /// again forever.
    /// </summary>
    private static Entry ReadEntry(ByteReader reader)
    {
        var position = reader.Position();
        var kind = (EntryKind)reader.Byte();
        var timestamp = reader.Long();
        var checksum = (uint)reader.Int();
        var payload = reader.Blob();
        var entry = new Entry(position, kind, timestamp, payload, checksum);
        return entry.IsIntact ? entry : throw new WireFormatException($"entry {position}, whose checksum is wrong");
    }
}
