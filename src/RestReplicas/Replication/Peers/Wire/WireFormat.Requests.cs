namespace RestReplicas.Replication.Peers.Wire;

internal static partial class WireFormat
{
    /// <summary>The size of term, index, kind, timestamp, checksum and the length of the payload.</summary>
    private const int EntrySize = (3 * sizeof(long)) + 1 + sizeof(uint) + sizeof(int);

    public static ReadOnlyMemory<byte> Encode(Request request)
    {
        var writer = request switch
        {
            AppendRequest append => Begin(Kind.Append, ExpectedSize(append)),
            VoteRequest => Begin(Kind.Vote),
            ReadIndexRequest => Begin(Kind.ReadIndex),
            AnnounceRequest => Begin(Kind.Announce),
            TransferRequest => Begin(Kind.Transfer),
            _ => throw new InvariantBrokenException($"a request that has a wire format, not {request.GetType().Name}"),
        };
        Write(writer, request.Header);
        switch (request)
        {
            case AppendRequest append:
                Write(writer, append);
                break;
            case VoteRequest vote:
                Write(writer, vote);
                break;
            case AnnounceRequest announce:
                Write(writer, announce.Address);
                break;
            case TransferRequest transfer:
                writer.Position(transfer.Last);
                Write(writer, transfer.Stamp);
                writer.Long(transfer.Within.Ticks);
                break;
        }

        return Seal(writer);
    }

    /// <summary>Throws <see cref="WireFormatException"/>. The payloads of entries are slices of <paramref name="message"/>.</summary>
    public static Request DecodeRequest(ReadOnlyMemory<byte> message) => Decode<Request>(message, (kind, reader) => kind switch
    {
        Kind.Append => ReadAppend(reader),
        Kind.Vote => ReadVote(reader),
        Kind.ReadIndex => new ReadIndexRequest(ReadHeader(reader)),
        Kind.Announce => new AnnounceRequest(ReadHeader(reader), ReadAddress(reader)),
        Kind.Transfer => new TransferRequest(ReadHeader(reader), reader.Position(), ReadStamp(reader), ReadDuration(reader)),
        _ => throw new WireFormatException($"a request of unknown kind {(byte)kind}"),
    });

    /// <summary>Encodes a single entry, for a node whose own copy is damaged.</summary>
    public static ReadOnlyMemory<byte> Encode(Entry entry)
    {
        var writer = Begin(Kind.Entry, EntrySize + entry.Payload.Length + 16);
        Write(writer, entry);
        return Seal(writer);
    }

    /// <summary>Throws <see cref="WireFormatException"/>.</summary>
    public static Entry DecodeEntry(ReadOnlyMemory<byte> message) => Decode(message, (kind, reader) =>
        kind == Kind.Entry ? ReadEntry(reader) : throw new WireFormatException($"kind {(byte)kind} where an entry should be"));

    private static int ExpectedSize(AppendRequest append) => 512 + append.Entries.Sum(entry => EntrySize + entry.Payload.Length);

    private static void Write(ByteWriter writer, AppendRequest append)
    {
        Write(writer, append.Leader);
        writer.Position(append.Previous);
        writer.Long(append.Commit);
        writer.Flag(append.Echo is not null);
        if (append.Echo is { } echo)
        {
            Write(writer, echo.Stamp);
            writer.Long(echo.QuorumAge.Ticks);
        }

        writer.Flag(append.LeaseToken is not null);
        if (append.LeaseToken is { } token)
        {
            writer.Text(token);
        }

        writer.Flag(append.Offer is not null);
        if (append.Offer is { } offer)
        {
            Write(writer, offer.Snapshot);
            writer.Flag(offer.Repairs);
            writer.Flag(offer.MajorityAgrees);
        }

        Write(writer, append.DigestMismatch);
        writer.Flag(append.Quiet);
        writer.Int(append.Entries.Count);
        foreach (var entry in append.Entries)
        {
            Write(writer, entry);
        }
    }

    private static AppendRequest ReadAppend(ByteReader reader)
    {
        var header = ReadHeader(reader);
        var leader = ReadAddress(reader);
        var previous = reader.Position();
        var commit = reader.Natural();
        Echo? echo = reader.Flag() ? new Echo(ReadStamp(reader), ReadDuration(reader)) : null;
        var token = reader.Flag() ? reader.Text() : null;
        var offer = reader.Flag() ? new SnapshotOffer(ReadSnapshot(reader), reader.Flag(), reader.Flag()) : null;
        var mismatch = ReadStateDigest(reader);
        var quiet = reader.Flag();
        var entries = new Entry[reader.Count()];
        var before = previous;
        for (var i = 0; i < entries.Length; i++)
        {
            var entry = ReadEntry(reader);
            if (entry.Index != before.Index + 1 || entry.Term < before.Term || entry.Term > header.Term)
            {
                throw new WireFormatException($"entry {entry.Position} cannot follow {before} in a message of term {header.Term}");
            }

            entries[i] = entry;
            before = entry.Position;
        }

        return new AppendRequest(header, leader, previous, entries, commit, echo, token, offer, mismatch, quiet);
    }

    private static void Write(ByteWriter writer, VoteRequest vote)
    {
        writer.Flag(vote.PreVote);
        writer.Position(vote.Last);
        writer.Flag(vote.Ordered);
        writer.Flag(vote.Bootstrap is not null);
        if (vote.Bootstrap is { } names)
        {
            writer.Int(names.Count);
            foreach (var name in names)
            {
                writer.Text(name.Value);
            }
        }
    }

    private static VoteRequest ReadVote(ByteReader reader)
    {
        var header = ReadHeader(reader);
        var preVote = reader.Flag();
        var last = reader.Position();
        var ordered = reader.Flag();
        var bootstrap = reader.Flag() ? ReadNames(reader) : null;
        return new VoteRequest(header, preVote, last, bootstrap, ordered);
    }

    private static NodeName[] ReadNames(ByteReader reader)
    {
        var names = new NodeName[reader.Count()];
        for (var i = 0; i < names.Length; i++)
        {
            names[i] = ReadName(reader);
        }

        return names;
    }
}
