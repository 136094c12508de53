namespace RestReplicas.Model.LogCommands;

/// <summary>Encodes the changes of a command (<see cref="CommandCodec"/>).</summary>
internal static class ChangeCodec
{
    private enum ChangeTag : byte
    {
        Put = 0,
        Delete = 1,
        Check = 2,
        PutIndex = 3,
        DeleteIndex = 4,
        PutExpiring = 5,
        DeleteAll = 6,
        RemoveHidden = 7,
        Forget = 8,
        PutChecked = 9,
        Invalid = 10,
        PutUniqueIndex = 11,
        CheckUniqueIndex = 12,
        RemoveUniqueEntries = 13,
        PutSchema = 14,
        DeleteSchema = 15,
        PutUndoingExpiry = 16,
        RevokeKey = 17,
        AdvanceRecord = 18,
    }

    private enum ConditionTag : byte
    {
        None = 0,
        Absent = 1,
        Present = 2,
        AtVersion = 3,
        SeenAbsent = 4,
        SeenAtVersion = 5,
        ValueIsFree = 6,
    }

    private enum RefusalTag : byte
    {
        None = 0,
        NotFound = 1,
        PreconditionFailed = 2,
        PatchFailed = 3,
    }

    public static void Write(ByteWriter writer, Change change)
    {
        writer.Byte((byte)(change switch
        {
            Change.Put { UndoesExpiry: true } => ChangeTag.PutUndoingExpiry,
            Change.Put { Schema: not 0 } => ChangeTag.PutChecked,
            Change.Put { Expiry: null } => ChangeTag.Put,
            Change.Put => ChangeTag.PutExpiring,
            Change.DeleteAll => ChangeTag.DeleteAll,
            Change.RemoveHidden => ChangeTag.RemoveHidden,
            Change.Delete => ChangeTag.Delete,
            Change.RevokeKey => ChangeTag.RevokeKey,
            Change.AdvanceRecord => ChangeTag.AdvanceRecord,
            Change.Forget => ChangeTag.Forget,
            Change.Check => ChangeTag.Check,
            Change.PutIndex => ChangeTag.PutIndex,
            Change.DeleteIndex => ChangeTag.DeleteIndex,
            Change.Invalid => ChangeTag.Invalid,
            ConstraintChange.PutUniqueIndex => ChangeTag.PutUniqueIndex,
            ConstraintChange.CheckUniqueIndex => ChangeTag.CheckUniqueIndex,
            ConstraintChange.RemoveUniqueEntries => ChangeTag.RemoveUniqueEntries,
            ConstraintChange.PutSchema => ChangeTag.PutSchema,
            ConstraintChange.DeleteSchema => ChangeTag.DeleteSchema,
            _ => throw new InvariantBrokenException("a change is of a known kind"),
        }));
        writer.Text(change.Collection);
        writer.Text(change.Id);
        Write(writer, change.Condition);
        WriteDetails(writer, change);
    }

    private static void WriteDetails(ByteWriter writer, Change change)
    {
        switch (change)
        {
            case Change.Put put:
                WritePut(writer, put);
                break;
            case Change.DeleteAll empty:
                writer.Flag(empty.KeepsIndexes);
                break;
            case Change.RemoveHidden removal:
                writer.Position(removal.Version);
                break;
            case Change.Check check:
                Write(writer, check.Refusal);
                break;
            case Change.AdvanceRecord advance:
                BulkCodec.Write(writer, advance);
                break;
            case Change.PutIndex index:
                writer.Text(index.Path);
                break;
            case Change.Invalid invalid:
                writer.Long(invalid.Schema);
                Violation.Write(writer, invalid.Violations);
                break;
            case ConstraintChange.PutUniqueIndex index:
                writer.Text(index.Definition);
                break;
            case ConstraintChange.CheckUniqueIndex step:
                writer.Long(step.Constraint);
                break;
            case ConstraintChange.RemoveUniqueEntries removal:
                writer.Long(removal.Constraint);
                break;
            case ConstraintChange.PutSchema schema:
                writer.Blob(schema.Body.Span);
                break;
        }
    }

    private static void WritePut(ByteWriter writer, Change.Put put)
    {
        writer.Blob(put.Body.Span);
        if (put.Schema != 0 || put.UndoesExpiry)
        {
            writer.Long(put.Schema);
            writer.Flag(put.Expiry is not null);
        }

        if (put.Expiry is { } expiry)
        {
            writer.Flag(expiry.IsRelative);
            writer.Long(expiry.Milliseconds);
        }
    }

    private static Expiry ReadExpiry(ByteReader reader) => new(IsRelative: reader.Flag(), Milliseconds: reader.Natural());

    public static Change Read(ByteReader reader)
    {
        var tag = (ChangeTag)reader.Byte();
        var collection = reader.Text();
        var id = reader.Text();
        var condition = ReadCondition(reader);
        return tag switch
        {
            ChangeTag.Put => new Change.Put(collection, id, condition, reader.Blob()),
            ChangeTag.PutExpiring => new Change.Put(collection, id, condition, reader.Blob(), ReadExpiry(reader)),
            ChangeTag.PutChecked or ChangeTag.PutUndoingExpiry => new Change.Put(collection, id, condition, reader.Blob())
            {
                Schema = reader.Natural(),
                Expiry = reader.Flag() ? ReadExpiry(reader) : null,
                UndoesExpiry = tag == ChangeTag.PutUndoingExpiry,
            },
            ChangeTag.Invalid => new Change.Invalid(collection, id, condition, reader.Natural(), Violation.Read(reader)),
            ChangeTag.PutUniqueIndex => new ConstraintChange.PutUniqueIndex(collection, id, reader.Text()),
            ChangeTag.CheckUniqueIndex => new ConstraintChange.CheckUniqueIndex(collection, id, reader.Natural()),
            ChangeTag.RemoveUniqueEntries => new ConstraintChange.RemoveUniqueEntries(reader.Natural()),
            ChangeTag.PutSchema => new ConstraintChange.PutSchema(collection, condition, reader.Blob()),
            ChangeTag.DeleteSchema => new ConstraintChange.DeleteSchema(collection, condition),
            ChangeTag.DeleteAll => new Change.DeleteAll(collection, reader.Flag()),
            ChangeTag.RemoveHidden => new Change.RemoveHidden(collection, id, reader.Position()),
            ChangeTag.Delete => new Change.Delete(collection, id, condition),
            ChangeTag.RevokeKey => new Change.RevokeKey(id),
            ChangeTag.AdvanceRecord => BulkCodec.ReadAdvance(reader, collection),
            ChangeTag.Forget => new Change.Forget(collection, id),
            ChangeTag.Check when condition is not null => new Change.Check(collection, id, condition, ReadRefusal(reader)),
            ChangeTag.PutIndex => new Change.PutIndex(collection, id, reader.Text()),
            ChangeTag.DeleteIndex => new Change.DeleteIndex(collection, id),
            _ => throw new InvariantBrokenException("a change is of a known kind, and a check has a condition"),
        };
    }

    private static void Write(ByteWriter writer, Condition? condition)
    {
        writer.Byte((byte)(condition switch
        {
            null => ConditionTag.None,
            Condition.Absent => ConditionTag.Absent,
            Condition.Present => ConditionTag.Present,
            Condition.AtVersion => ConditionTag.AtVersion,
            Condition.Unchanged { Version: null } => ConditionTag.SeenAbsent,
            Condition.Unchanged => ConditionTag.SeenAtVersion,
            Condition.ValueIsFree => ConditionTag.ValueIsFree,
            _ => throw new InvariantBrokenException("a condition is of a known kind"),
        }));
        switch (condition)
        {
            case Condition.AtVersion at:
                writer.Int(at.Versions.Count);
                foreach (var version in at.Versions)
                {
                    writer.Position(version);
                }

                break;
            case Condition.Unchanged { Version: { } seen }:
                writer.Position(seen);
                break;
            case Condition.ValueIsFree value:
                writer.Long(value.Constraint);
                writer.Blob(value.Key.Span);
                break;
        }
    }

    private static Condition? ReadCondition(ByteReader reader) => (ConditionTag)reader.Byte() switch
    {
        ConditionTag.None => null,
        ConditionTag.Absent => new Condition.Absent(),
        ConditionTag.Present => new Condition.Present(),
        ConditionTag.AtVersion => new Condition.AtVersion([.. Enumerable.Range(0, reader.Count()).Select(_ => reader.Position())]),
        ConditionTag.SeenAbsent => new Condition.Unchanged(null),
        ConditionTag.SeenAtVersion => new Condition.Unchanged(reader.Position()),
        ConditionTag.ValueIsFree => new Condition.ValueIsFree(reader.Natural(), reader.Blob()),
        _ => throw new InvariantBrokenException("a condition is of a known kind"),
    };

    private static void Write(ByteWriter writer, Refusal? refusal)
    {
        writer.Byte((byte)(refusal switch
        {
            null => RefusalTag.None,
            Refusal.NotFound => RefusalTag.NotFound,
            Refusal.PreconditionFailed => RefusalTag.PreconditionFailed,
            Refusal.PatchFailed => RefusalTag.PatchFailed,
            _ => throw new InvariantBrokenException("a refusal is of a known kind"),
        }));
        if (refusal is Refusal.PatchFailed(var error))
        {
            PatchErrorCodec.Write(writer, error);
        }
    }

    private static Refusal? ReadRefusal(ByteReader reader) => (RefusalTag)reader.Byte() switch
    {
        RefusalTag.None => null,
        RefusalTag.NotFound => new Refusal.NotFound(),
        RefusalTag.PreconditionFailed => new Refusal.PreconditionFailed(),
        RefusalTag.PatchFailed => new Refusal.PatchFailed(PatchErrorCodec.Read(reader)),
        _ => throw new InvariantBrokenException("a refusal is of a known kind"),
    };
}
