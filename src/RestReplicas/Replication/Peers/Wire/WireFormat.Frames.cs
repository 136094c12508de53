namespace RestReplicas.Replication.Peers.Wire;

/// <summary>The messages of a stream. They also contain the values that a <c>POST</c> and its response have in headers.</summary>
internal static partial class WireFormat
{
    public static ReadOnlyMemory<byte> EncodeForStream(BatchFrame batch)
    {
        var append = batch.Request;
        var writer = Begin(Kind.StreamedAppend, ExpectedSize(append));
        Write(writer, append.Header);
        Write(writer, append);
        writer.Int(append.Header.MaxLevel);
        writer.Int(append.Header.Level);
        writer.Text(batch.RestoredFrom ?? "");
        writer.Text(batch.Traces ?? "");
        if (append.KeepAfter is { } index)
        {
            // Only an empty batch has this field.
            writer.Long(index);
        }

        return Seal(writer);
    }

    /// <inheritdoc cref="DecodeRequest"/>
    public static BatchFrame DecodeStreamedBatch(ReadOnlyMemory<byte> message) => Decode(message, (kind, reader) =>
    {
        Ensure.That(kind == Kind.StreamedAppend, "a leader's frame contains a batch");
        var append = ReadAppend(reader);
        var header = append.Header with { MaxLevel = reader.Int(), Level = reader.Int() };
        var restoredFrom = ReadOptionalText(reader);
        var traces = ReadOptionalText(reader);
        long? keepAfter = reader.AtEnd ? null : reader.Long();
        return new BatchFrame(append with { Header = header, KeepAfter = keepAfter }, restoredFrom, traces);
    });

    public static ReadOnlyMemory<byte> EncodeForStream(Response response)
    {
        var writer = Begin(Kind.StreamedResponse, expectedSize: 512);
        writer.Blob(Encode(response).Span);
        writer.Int(response.Header.MaxLevel);
        writer.Flag(response.Header.Machine is not null);
        if (response.Header.Machine is { } machine)
        {
            writer.Long(machine.Disk.Ticks);
            writer.Long(machine.Processor.Ticks);
            writer.Flag(machine.StandsBack);
            if (machine.Load != default)
            {
                writer.Int((int)machine.Load.Overdrawn);
                writer.Flag(machine.Load.IsBehind);
                writer.Int(machine.Load.Pace);
            }
        }

        return Seal(writer);
    }

    /// <summary>Throws <see cref="WireFormatException"/>.</summary>
    public static Response DecodeStreamedResponse(ReadOnlyMemory<byte> message) => Decode(message, (kind, reader) =>
    {
        Ensure.That(kind == Kind.StreamedResponse, "a follower's frame contains a response");
        var response = DecodeResponse(reader.Blob());
        Ensure.That(response is AppendResponse or RefusedResponse, "a follower's frame answers a batch");
        return response with { Header = response.Header with { MaxLevel = reader.Int(), Machine = ReadMachine(reader) } };
    });

    private static MachineReport? ReadMachine(ByteReader reader) =>
        reader.Flag() ? new MachineReport(ReadDuration(reader), ReadDuration(reader), reader.Flag()) { Load = ReadLoad(reader) } : null;

    private static IoLoad ReadLoad(ByteReader reader) =>
        reader.AtEnd ? default : new IoLoad((IoWork)reader.Int() & IoWork.Writes, reader.Flag(), reader.Int());

    private static string? ReadOptionalText(ByteReader reader) => reader.Text() is { Length: > 0 } text ? text : null;
}
