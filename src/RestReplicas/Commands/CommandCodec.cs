namespace RestReplicas.Commands;

/// <summary>The leader encodes a command once, as the payload of a log entry; all nodes store the same bytes.</summary>
public static class CommandCodec
{
    /// <summary>The first byte of every payload. A node stops at a format that it does not know.</summary>
    private const byte Format = 1;

    /// <summary>The format in which a command's kind and author follow, from <see cref="ClusterLevel.Authors"/> on.</summary>
    private const byte FormatWithAuthor = 2;

    private enum KeyTag : byte
    {
        None = 0,
        Text = 1,
        Hash = 2,
    }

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
    }

    private enum ConditionTag : byte
    {
        None = 0,
        Absent = 1,
        Present = 2,
        AtVersion = 3,
        SeenAbsent = 4,
        SeenAtVersion = 5,
    }

    private enum RefusalTag : byte
    {
        None = 0,
        NotFound = 1,
        PreconditionFailed = 2,
        PatchFailed = 3,
    }

    /// <summary>
    /// Throws <see cref="InvariantBrokenException"/> for a command without changes, or with two changes of one document.
    /// Nodes could apply such a command differently, so it must not reach the log.
    /// </summary>
    /// <param name="hashesKey">
    /// Write only the hash of the key. Nodes below <see cref="ClusterLevel.KeysInMemory"/> cannot read that.
    /// </param>
    public static ReadOnlyMemory<byte> Encode(Command command, bool hashesKey = false)
    {
        Ensure.That(command.Changes.Count > 0, "a command changes or checks something");
        Ensure.That(
            command.Changes.Count == 1 || command.Changes.DistinctBy(c => (c.Collection, c.Id)).Count() == command.Changes.Count,
            "a command names a document at most once");
        var changesCollection = command.Changes.Count > 1
            && command.Changes.Any(change => change is Change.PutIndex or Change.DeleteIndex or Change.DeleteAll);
        Ensure.That(!changesCollection, "a change of a whole collection comes alone");
        var writer = new ByteWriter(256 + command.Changes.Sum(change => (change as Change.Put)?.Body.Length ?? 0));
        WriteHead(writer, command);
        Write(writer, command.Key, hashesKey);
        writer.Int(command.Changes.Count);
        for (var i = 0; i < command.Changes.Count; i++)
        {
            Write(writer, command.Changes[i]);
        }

        return writer.Written;
    }

    /// <summary>Bodies are slices of the payload. Throws <see cref="InvariantBrokenException"/> for unknown or malformed formats.</summary>
    public static Command Decode(ReadOnlyMemory<byte> payload)
    {
        var reader = new ByteReader(payload);
        var (kind, author) = ReadHead(reader);
        var key = ReadKey(reader);
        var changes = new Change[reader.Count()];
        Ensure.That(changes.Length > 0, "a command changes or checks something");
        for (var i = 0; i < changes.Length; i++)
        {
            changes[i] = ReadChange(reader);
        }

        Ensure.That(reader.AtEnd, "nothing follows a command");
        return new(key, changes) { Kind = kind, Author = author };
    }

    private static void WriteHead(ByteWriter writer, Command command)
    {
        if (command is { Kind: CommandKind.Plain, Author.IsEmpty: true })
        {
            writer.Byte(Format);
            return;
        }

        Ensure.That(command.Author.Length <= Command.MaxAuthorBytes, "an author fits into a row");
        writer.Byte(FormatWithAuthor);
        writer.Byte((byte)command.Kind);
        writer.Blob(command.Author.Span);
    }

    private static (CommandKind Kind, ReadOnlyMemory<byte> Author) ReadHead(ByteReader reader)
    {
        var format = reader.Byte();
        if (format == Format)
        {
            return (CommandKind.Plain, default);
        }

        Ensure.That(format == FormatWithAuthor, "a command is of a known format");
        var kind = (CommandKind)reader.Byte();
        var author = reader.Blob();
        Ensure.That(kind <= CommandKind.Selection, "a command is of a known kind");
        Ensure.That(author.Length <= Command.MaxAuthorBytes, "an author fits into a row");
        return (kind, author);
    }

    private static void Write(ByteWriter writer, IdempotencyKey? key, bool hashesKey)
    {
        var tag = key switch
        {
            null => KeyTag.None,
            _ when hashesKey => KeyTag.Hash,
            _ => KeyTag.Text,
        };
        writer.Byte((byte)tag);
        if (key is not null && hashesKey)
        {
            writer.Key(key.Hash);
        }
        else if (key is not null)
        {
            writer.Text(key.Owner);
            writer.Text(key.Value);
            writer.Blob(key.Fingerprint.Span);
        }
    }

    private static IdempotencyKey? ReadKey(ByteReader reader) => (KeyTag)reader.Byte() switch
    {
        KeyTag.None => null,
        KeyTag.Text => ReadText(reader),
        KeyTag.Hash => new(reader.Key()),
        _ => throw new InvariantBrokenException("a key is of a known form"),
    };

    private static IdempotencyKey ReadText(ByteReader reader)
    {
        var owner = reader.Text();
        var value = reader.Text();
        var fingerprint = reader.Blob();
        return new(owner, value, () => fingerprint);
    }

    private static void Write(ByteWriter writer, Change change)
    {
        writer.Byte((byte)(change switch
        {
            Change.Put { Expiry: null } => ChangeTag.Put,
            Change.Put => ChangeTag.PutExpiring,
            Change.DeleteAll => ChangeTag.DeleteAll,
            Change.RemoveHidden => ChangeTag.RemoveHidden,
            Change.Delete => ChangeTag.Delete,
            Change.Forget => ChangeTag.Forget,
            Change.Check => ChangeTag.Check,
            Change.PutIndex => ChangeTag.PutIndex,
            Change.DeleteIndex => ChangeTag.DeleteIndex,
            _ => throw new InvariantBrokenException("a change is of a known kind"),
        }));
        writer.Text(change.Collection);
        writer.Text(change.Id);
        Write(writer, change.Condition);
        switch (change)
        {
            case Change.Put put:
                writer.Blob(put.Body.Span);
                if (put.Expiry is { } expiry)
                {
                    writer.Flag(expiry.IsRelative);
                    writer.Long(expiry.Milliseconds);
                }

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
            case Change.PutIndex index:
                writer.Text(index.Path);
                break;
        }
    }

    private static Change ReadChange(ByteReader reader)
    {
        var tag = (ChangeTag)reader.Byte();
        var collection = reader.Text();
        var id = reader.Text();
        var condition = ReadCondition(reader);
        return tag switch
        {
            ChangeTag.Put => new Change.Put(collection, id, condition, reader.Blob()),
            ChangeTag.PutExpiring =>
                new Change.Put(
                    collection, id, condition, reader.Blob(), new Expiry(IsRelative: reader.Flag(), Milliseconds: reader.Natural())),
            ChangeTag.DeleteAll => new Change.DeleteAll(collection, reader.Flag()),
            ChangeTag.RemoveHidden => new Change.RemoveHidden(collection, id, reader.Position()),
            ChangeTag.Delete => new Change.Delete(collection, id, condition),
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
