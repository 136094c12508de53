namespace RestReplicas.Model.LogCommands;

/// <summary>Encodes outcomes, which are stored with their log entries and in idempotency records.</summary>
public static class OutcomeCodec
{
    private const byte Format = 1;

    private enum Tag : byte
    {
        Done = 0,
        PreconditionFailed = 1,
        NotFound = 2,
        KeyMismatch = 3,
        Replayed = 4,
        PatchFailed = 5,
        Stale = 6,
        TooManyIndexes = 7,
        KeyForgotten = 8,
        NotUnique = 9,
        TooManyValues = 10,
        SchemaViolation = 11,
        OtherDefinition = 12,
    }

    public static ReadOnlyMemory<byte> Encode(Outcome outcome)
    {
        var writer = new ByteWriter();
        writer.Byte(Format);
        Write(writer, outcome);
        return writer.Written;
    }

    /// <summary>Throws <see cref="InvariantBrokenException"/> for an unknown format or malformed bytes.</summary>
    public static Outcome Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        Ensure.That(reader.Byte() == Format, "an outcome is of a known format");
        var outcome = Read(reader, first: false);
        Ensure.That(reader.AtEnd, "nothing follows an outcome");
        return outcome;
    }

    private static void Write(ByteWriter writer, Outcome outcome)
    {
        writer.Byte((byte)(outcome switch
        {
            Outcome.Done => Tag.Done,
            Outcome.PreconditionFailed => Tag.PreconditionFailed,
            Outcome.NotFound => Tag.NotFound,
            Outcome.PatchFailed => Tag.PatchFailed,
            Outcome.Stale => Tag.Stale,
            Outcome.KeyMismatch => Tag.KeyMismatch,
            Outcome.KeyForgotten => Tag.KeyForgotten,
            Outcome.TooManyIndexes => Tag.TooManyIndexes,
            Outcome.NotUnique => Tag.NotUnique,
            Outcome.TooManyValues => Tag.TooManyValues,
            Outcome.SchemaViolation => Tag.SchemaViolation,
            Outcome.OtherDefinition => Tag.OtherDefinition,
            Outcome.Replayed { First: not Outcome.Replayed } => Tag.Replayed,
            _ => throw new InvariantBrokenException("an outcome is of a known kind, and a first one is not a replay"),
        }));
        switch (outcome)
        {
            case Outcome.Done done:
                writer.Int(done.Results.Count);
                for (var i = 0; i < done.Results.Count; i++)
                {
                    writer.Byte((byte)done.Results[i]);
                    writer.Text(done.Ids[i]);
                }

                break;
            case Outcome.PreconditionFailed failed:
                writer.Int(failed.Change);
                writer.Flag(failed.Current is not null);
                if (failed.Current is { } current)
                {
                    writer.Position(current);
                }

                break;
            case Outcome.NotFound missing:
                writer.Int(missing.Change);
                break;
            case Outcome.PatchFailed failed:
                writer.Int(failed.Change);
                writer.Position(failed.Current);
                PatchErrorCodec.Write(writer, failed.Error);
                break;
            case Outcome.Stale stale:
                writer.Int(stale.Change);
                break;
            case Outcome.NotUnique refused:
                writer.Int(refused.Change);
                writer.Text(refused.Index);
                writer.Text(refused.Holder);
                break;
            case Outcome.TooManyValues refused:
                writer.Int(refused.Change);
                writer.Text(refused.Index);
                break;
            case Outcome.SchemaViolation refused:
                writer.Int(refused.Change);
                Violation.Write(writer, refused.Violations);
                break;
            case Outcome.Replayed replayed:
                writer.Position(replayed.At);
                Write(writer, replayed.First);
                break;
        }
    }

    /// <param name="first">
    /// Whether to read the first outcome, which a replay contains. It is never a replay, so malformed bytes cannot overflow the stack.
    /// </param>
    private static Outcome Read(ByteReader reader, bool first) => (Tag)reader.Byte() switch
    {
        Tag.Done => ReadDone(reader),
        Tag.PreconditionFailed => new Outcome.PreconditionFailed(reader.Int(), reader.Flag() ? reader.Position() : null),
        Tag.NotFound => new Outcome.NotFound(reader.Int()),
        Tag.PatchFailed => new Outcome.PatchFailed(reader.Int(), reader.Position(), PatchErrorCodec.Read(reader)),
        Tag.Stale => new Outcome.Stale(reader.Int()),
        Tag.KeyMismatch => new Outcome.KeyMismatch(),
        Tag.KeyForgotten => new Outcome.KeyForgotten(),
        Tag.TooManyIndexes => new Outcome.TooManyIndexes(),
        Tag.NotUnique => new Outcome.NotUnique(reader.Int(), reader.Text(), reader.Text()),
        Tag.TooManyValues => new Outcome.TooManyValues(reader.Int(), reader.Text()),
        Tag.SchemaViolation => new Outcome.SchemaViolation(reader.Int(), Violation.Read(reader)),
        Tag.OtherDefinition => new Outcome.OtherDefinition(),
        Tag.Replayed when !first => new Outcome.Replayed(reader.Position(), Read(reader, first: true)),
        _ => throw new InvariantBrokenException("an outcome is of a known kind, and a first one is not a replay"),
    };

    private static Outcome.Done ReadDone(ByteReader reader)
    {
        var results = new ChangeResult[reader.Count()];
        var ids = new string[results.Length];
        for (var i = 0; i < results.Length; i++)
        {
            results[i] = (ChangeResult)reader.Byte();
            Ensure.That(results[i] <= ChangeResult.Checked, "a change has a known result");
            ids[i] = reader.Text();
        }

        return new(results, ids);
    }
}
