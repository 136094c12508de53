namespace RestReplicas.Model.LogCommands;

/// <summary>The leader encodes a command once, as the payload of a log entry; all nodes store the same bytes.</summary>
public static class CommandCodec
{
    /// <summary>The first byte of every payload. A node stops at a format that it does not know.</summary>
    private const byte Format = 1;

    /// <summary>The format in which a command's kind and author follow, from <see cref="ClusterLevel.Authors"/> on.</summary>
    private const byte FormatWithAuthor = 2;

    /// <summary>The format in which the first step follows the author, from <see cref="ClusterLevel.RequestNames"/> on.</summary>
    private const byte FormatWithFirstStep = 3;

    private enum KeyTag : byte
    {
        None = 0,
        Text = 1,
        Hash = 2,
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
            && command.Changes.Any(change => change is Change.PutIndex or Change.DeleteIndex or Change.DeleteAll or ConstraintChange);
        Ensure.That(!changesCollection, "a change of a whole collection comes alone");
        var writer = new ByteWriter(256 + command.Changes.Sum(EstimateSize));
        WriteHead(writer, command);
        Write(writer, command.Key, hashesKey);
        writer.Int(command.Changes.Count);
        for (var i = 0; i < command.Changes.Count; i++)
        {
            ChangeCodec.Write(writer, command.Changes[i]);
        }

        return writer.Written;
    }

    /// <summary>Bodies are slices of the payload. Throws <see cref="InvariantBrokenException"/> for unknown or malformed formats.</summary>
    public static Command Decode(ReadOnlyMemory<byte> payload)
    {
        var reader = new ByteReader(payload);
        var (kind, author, firstStep) = ReadHead(reader);
        var key = ReadKey(reader);
        var changes = new Change[reader.Count()];
        Ensure.That(changes.Length > 0, "a command changes or checks something");
        for (var i = 0; i < changes.Length; i++)
        {
            changes[i] = ChangeCodec.Read(reader);
        }

        Ensure.That(reader.AtEnd, "nothing follows a command");
        return new(key, changes) { Kind = kind, Author = author, FirstStep = firstStep };
    }

    /// <summary>Returns enough bytes for a usual change, so that a large payload is not copied while it grows.</summary>
    private static int EstimateSize(Change change) =>
        32 + change.Collection.Length + change.Id.Length + ((change as Change.Put)?.Body.Length ?? 0);

    private static void WriteHead(ByteWriter writer, Command command)
    {
        if (command is { Kind: CommandKind.Plain, Author.IsEmpty: true })
        {
            writer.Byte(Format);
            return;
        }

        Ensure.That(command.Author.Length <= Command.MaxAuthorBytes, "an author fits into a row");
        writer.Byte(command.FirstStep is null ? FormatWithAuthor : FormatWithFirstStep);
        writer.Byte((byte)command.Kind);
        writer.Blob(command.Author.Span);
        if (command.FirstStep is { } firstStep)
        {
            writer.Position(firstStep);
        }
    }

    private static (CommandKind Kind, ReadOnlyMemory<byte> Author, Position? FirstStep) ReadHead(ByteReader reader)
    {
        var format = reader.Byte();
        if (format == Format)
        {
            return (CommandKind.Plain, default, null);
        }

        Ensure.That(format is FormatWithAuthor or FormatWithFirstStep, "a command is of a known format");
        var kind = (CommandKind)reader.Byte();
        var author = reader.Blob();
        Ensure.That(kind <= CommandKind.BulkChange, "a command is of a known kind");
        Ensure.That(author.Length <= Command.MaxAuthorBytes, "an author fits into a row");
        return (kind, author, format == FormatWithFirstStep ? reader.Position() : null);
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
}
