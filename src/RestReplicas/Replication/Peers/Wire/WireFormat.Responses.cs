namespace RestReplicas.Replication.Peers.Wire;

internal static partial class WireFormat
{
    /// <summary>Means "granted". All other values are those of <see cref="VoteRefusal"/>.</summary>
    private const byte Granted = byte.MaxValue;

    public static ReadOnlyMemory<byte> Encode(Response response)
    {
        var writer = Begin(response switch
        {
            RefusedResponse => Kind.Refused,
            AppendResponse => Kind.Appended,
            VoteResponse => Kind.Voted,
            ReadIndexResponse => Kind.ReadAt,
            TransferResponse => Kind.Transferred,
            AnnounceResponse => Kind.Announced,
            _ => throw new InvariantBrokenException($"a response that has a wire format, not {response.GetType().Name}"),
        });
        Write(writer, response.Header);
        writer.Long(response.Wall);
        switch (response)
        {
            case RefusedResponse refused:
                writer.Byte((byte)refused.Why);
                break;
            case AppendResponse append:
                writer.Flag(append.Matched);
                writer.Position(append.Acknowledged);
                Write(writer, append.Stamp);
                Write(writer, append.Address);
                Write(writer, append.State);
                break;
            case VoteResponse vote:
                writer.Flag(vote.PreVote);
                writer.Byte(vote.Refusal is { } refusal ? (byte)refusal : Granted);
                writer.Long(vote.Silence.Ticks);
                writer.Flag(vote.EmptyDisk);
                writer.Flag(vote.OmitsCandidate);
                break;
            case ReadIndexResponse read:
                writer.Flag(read.Index is not null);
                writer.Long(read.Index ?? 0);
                break;
            case AnnounceResponse announced:
                writer.Flag(announced is { Leader: not null, Address: not null });
                if (announced is { Leader: { } leader, Address: { } address })
                {
                    writer.Text(leader.Value);
                    Write(writer, address);
                }

                break;
            case TransferResponse transfer:
                writer.Flag(transfer.Obeyed);
                break;
        }

        return Seal(writer);
    }

    /// <summary>Throws <see cref="WireFormatException"/>.</summary>
    public static Response DecodeResponse(ReadOnlyMemory<byte> message) => Decode<Response>(message, (kind, reader) =>
    {
        var header = ReadHeader(reader);
        var wall = reader.Long();
        return kind switch
        {
            Kind.Refused => new RefusedResponse(header, wall, Known((RequestRefusal)reader.Byte())),
            Kind.Appended => new AppendResponse(
                header, wall, reader.Flag(), reader.Position(), ReadStamp(reader), ReadAddress(reader), ReadState(reader)),
            Kind.Voted => new VoteResponse(
                header, wall, reader.Flag(), ReadRefusal(reader), ReadDuration(reader), reader.Flag(), reader.Flag()),
            Kind.ReadAt => new ReadIndexResponse(header, wall, ReadIndex(reader)),
            Kind.Announced => reader.Flag()
                ? new AnnounceResponse(header, wall, ReadName(reader), ReadAddress(reader))
                : new AnnounceResponse(header, wall, null, null),
            Kind.Transferred => new TransferResponse(header, wall, reader.Flag()),
            _ => throw new WireFormatException($"a response of unknown kind {(byte)kind}"),
        };
    });

    private static VoteRefusal? ReadRefusal(ByteReader reader)
    {
        var value = reader.Byte();
        return value == Granted ? null : Known((VoteRefusal)value);
    }

    private static long? ReadIndex(ByteReader reader)
    {
        var confirmed = reader.Flag();
        var index = reader.Natural();
        return confirmed ? index : null;
    }

    /// <summary>Refuses unknown reasons, because they could not be handled correctly.</summary>
    private static T Known<T>(T value)
        where T : struct, Enum =>
        Enum.IsDefined(value) ? value : throw new WireFormatException($"an unknown {typeof(T).Name}: {value}");
}
