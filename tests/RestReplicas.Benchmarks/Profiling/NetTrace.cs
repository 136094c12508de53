using System.Buffers.Binary;

namespace RestReplicas.Benchmarks.Profiling;

/// <param name="At">As <see cref="System.Diagnostics.Stopwatch.GetTimestamp"/>, which all processes of a machine share on Linux.</param>
/// <param name="Stack">Addresses, the innermost first.</param>
internal sealed record TraceEvent(int Id, long At, long[] Stack, ReadOnlyMemory<byte> Payload);

/// <summary>
/// Reads what EventPipe writes into a file (format 4: github.com/microsoft/perfview, src/TraceEvent/EventPipe), as far as it
/// was written: a process that was killed leaves the last object incomplete. Only the runtime's own events.
/// </summary>
internal sealed class NetTrace(BinaryReader file)
{
    private const string Runtime = "Microsoft-Windows-DotNETRuntime";
    private const byte BeginObject = 5;
    private readonly Dictionary<int, int> _eventIds = []; // metadata id → event id of the runtime
    private readonly Dictionary<int, long[]> _stacks = [];

    private long At => file.BaseStream.Position;

    public static List<TraceEvent> Read(string path)
    {
        using var file = new BinaryReader(new MemoryStream(File.ReadAllBytes(path)));
        var events = new List<TraceEvent>();
        try
        {
            new NetTrace(file).Objects(events);
        }
        catch (EndOfStreamException)
        {
            // the end of what was written
        }

        return events;
    }

    private void Objects(List<TraceEvent> events)
    {
        Bytes("Nettrace".Length + sizeof(int) + "!FastSerialization.1".Length);
        while (file.ReadByte() == BeginObject)
        {
            Bytes(2 + (2 * sizeof(int))); // its tags, its version, the oldest reader that understands it
            var name = Encoding.ASCII.GetString(Bytes(file.ReadInt32()));
            Bytes(1); // the tag that ends its type
            if (name == "Trace")
            {
                Bytes(16 + (2 * sizeof(long)) + (4 * sizeof(int))); // when and where
            }
            else
            {
                var size = file.ReadInt32();
                Bytes((int)(-At & 3)); // blocks are aligned
                var end = At + size;
                Block(name, end, events);
                file.BaseStream.Position = end;
            }

            Bytes(1); // the tag that ends it
        }
    }

    private void Block(string name, long to, List<TraceEvent> events)
    {
        switch (name)
        {
            case "StackBlock":
                Stacks();
                break;
            case "MetadataBlock":
                Events(to, (_, _, _, payload) => Describe(payload.Span));
                break;
            case "EventBlock":
                Events(to, (kind, at, stack, payload) =>
                {
                    if (_eventIds.TryGetValue(kind, out var id))
                    {
                        events.Add(new(id, at, _stacks.GetValueOrDefault(stack, []), payload));
                    }
                });
                break;
        }
    }

    private void Stacks()
    {
        var (first, count) = (file.ReadInt32(), file.ReadInt32());
        for (var i = 0; i < count; i++)
        {
            _stacks[first + i] = MemoryMarshal.Cast<byte, long>(Bytes(file.ReadInt32())).ToArray();
        }
    }

    /// <summary>Which event of which provider a number in the file stands for.</summary>
    private void Describe(ReadOnlySpan<byte> payload)
    {
        var text = MemoryMarshal.Cast<byte, char>(payload[sizeof(int)..]);
        var provider = text[..text.IndexOf('\0')];
        if (provider is Runtime)
        {
            _eventIds[BinaryPrimitives.ReadInt32LittleEndian(payload)] =
                BinaryPrimitives.ReadInt32LittleEndian(payload[(sizeof(int) + (2 * (provider.Length + 1)))..]);
        }
    }

    /// <summary>Each event repeats only what differs from the one before it; a bit says what does.</summary>
    private void Events(long to, Action<int, long, int, ReadOnlyMemory<byte>> take)
    {
        Bytes(file.ReadInt16() - sizeof(short)); // the block's header
        var (kind, stack, size, time) = (0, 0, 0, 0L);
        while (At < to)
        {
            var differs = file.ReadByte();
            kind = (differs & 1) != 0 ? (int)file.Read7BitEncodedInt64() : kind;
            if ((differs & 2) != 0)
            {
                file.Read7BitEncodedInt64(); // its number in a sequence
                file.Read7BitEncodedInt64(); // the thread that wrote it down
                file.Read7BitEncodedInt64(); // the processor
            }

            if ((differs & 4) != 0)
            {
                file.Read7BitEncodedInt64(); // the thread that it is about
            }

            stack = (differs & 8) != 0 ? (int)file.Read7BitEncodedInt64() : stack;
            time += file.Read7BitEncodedInt64();
            Bytes(((differs & 16) != 0 ? 16 : 0) + ((differs & 32) != 0 ? 16 : 0)); // activities
            size = (differs & 128) != 0 ? (int)file.Read7BitEncodedInt64() : size;
            take(kind & int.MaxValue, time, stack, Bytes(size));
        }
    }

    private byte[] Bytes(int count) => file.ReadBytes(count) is var bytes && bytes.Length == count ? bytes : throw new EndOfStreamException();
}
