namespace RestReplicas.Model.LogCommands;

/// <summary>Encodes the parts of a bulk change's record, which log entries, rows and cursors share.</summary>
internal static class BulkCodec
{
    public static void Write(ByteWriter writer, Change.AdvanceRecord advance)
    {
        writer.Byte((byte)advance.Kind);
        writer.Flag(advance.From is not null);
        if (advance.From is { } from)
        {
            Write(writer, from);
        }

        Write(writer, advance.Key);
        Write(writer, advance.To);
    }

    public static Change.AdvanceRecord ReadAdvance(ByteReader reader, string collection)
    {
        var kind = ReadKind(reader);
        RecordVersion? from = reader.Flag() ? ReadVersion(reader) : null;
        var key = ReadKey(reader);
        return new(collection, kind, from, key, ReadProgress(reader));
    }

    public static void Write(ByteWriter writer, RecordMark mark)
    {
        Write(writer, mark.Version);
        Write(writer, mark.Counts);
        writer.Int(mark.PatchHash);
    }

    public static RecordMark ReadMark(ByteReader reader) => new(ReadVersion(reader), ReadCounts(reader), PatchHash: reader.Int());

    public static void Write(ByteWriter writer, BulkProgress progress)
    {
        writer.Blob(progress.Place.Span);
        Write(writer, progress.Counts);
        writer.Flag(progress.IsFinished);
        Write(writer, progress.FirstStep);
        Write(writer, progress.LastStep);
    }

    public static BulkProgress ReadProgress(ByteReader reader) => new(reader.Blob(), ReadCounts(reader), IsFinished: reader.Flag())
    {
        FirstStep = ReadStep(reader),
        LastStep = ReadStep(reader),
    };

    public static void Write(ByteWriter writer, RecordVersion version)
    {
        writer.Position(version.Created);
        writer.Position(version.Advanced);
    }

    public static RecordVersion ReadVersion(ByteReader reader) => new(Created: reader.Position(), Advanced: reader.Position());

    public static void Write(ByteWriter writer, KeyHash? key)
    {
        writer.Flag(key is not null);
        if (key is { } hash)
        {
            writer.Key(hash);
        }
    }

    public static KeyHash? ReadKey(ByteReader reader) => reader.Flag() ? reader.Key() : null;

    public static BulkKind ReadKind(ByteReader reader)
    {
        var kind = (BulkKind)reader.Byte();
        Ensure.That(kind <= BulkKind.Erasure, "a bulk change is of a known kind");
        return kind;
    }

    private static void Write(ByteWriter writer, BulkCounts counts)
    {
        writer.Int(counts.Changed);
        writer.Int(counts.Skipped);
        writer.Int(counts.Kept);
        writer.Int(counts.Invalid);
        writer.Int(counts.Conflicts);
        writer.Int(counts.Deleted);
    }

    private static BulkCounts ReadCounts(ByteReader reader) =>
        new(Changed: reader.Int(), Skipped: reader.Int(), Kept: reader.Int(), Invalid: reader.Int(), Conflicts: reader.Int())
        {
            Deleted = reader.Int(),
        };

    private static void Write(ByteWriter writer, Position? step)
    {
        writer.Flag(step is not null);
        if (step is { } position)
        {
            writer.Position(position);
        }
    }

    private static Position? ReadStep(ByteReader reader) => reader.Flag() ? reader.Position() : null;
}
