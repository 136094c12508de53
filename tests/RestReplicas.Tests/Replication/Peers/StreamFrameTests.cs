using System.Buffers.Binary;
using RestReplicas.Replication.Peers.Headers;
using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Tests.Replication.Peers;

public sealed class StreamFrameTests
{
    private static readonly MachineReport Machine = new(TimeSpan.FromMilliseconds(3), TimeSpan.FromMilliseconds(0.4), true);
    private static readonly Response Reply =
        Messages.Responses["matched"] with { Header = Messages.Header with { MaxLevel = 6, Machine = Machine } };

    private static readonly AppendRequest Append =
        Messages.Append(Messages.Entry(8, "{}"u8.ToArray())) with { Header = Messages.Header with { MaxLevel = 6, Level = 4 } };

    [Theory]
    [InlineData(null, null)]
    [InlineData("a cluster", "a span")]
    public void A_batch_keeps_its_entries_levels_lineage_and_traces(string? restoredFrom, string? traces)
    {
        var received = WireFormat.DecodeStreamedBatch(WireFormat.EncodeForStream(new BatchFrame(Append, restoredFrom, traces)));

        Assert.Equal(Append, received.Request with { Entries = Append.Entries });
        Assert.Equal("{}"u8, Assert.Single(received.Request.Entries).Payload.Span);
        Assert.Equal(restoredFrom, received.RestoredFrom);
        Assert.Equal(traces, received.Traces);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(5L)]
    public void An_empty_batch_keeps_the_index_after_which_the_log_is_needed(long? keepAfter)
    {
        var empty = Append with { Entries = [], KeepAfter = keepAfter };

        var received = WireFormat.DecodeStreamedBatch(WireFormat.EncodeForStream(new BatchFrame(empty, null, null)));

        Assert.True(received.IsEmpty);
        Assert.Equal(empty, received.Request with { Entries = empty.Entries });
    }

    [Fact]
    public void A_response_keeps_its_level_and_machine_report() =>
        Assert.Equal(Reply, WireFormat.DecodeStreamedResponse(WireFormat.EncodeForStream(Reply)));

    [Fact]
    public void The_load_of_the_disk_is_sent_in_frames_and_in_headers()
    {
        var machine = Machine with { Load = new(IoWork.LargeWrites, IsBehind: true, Pace: 2400) };
        var loaded = Reply with { Header = Reply.Header with { Machine = machine } };

        Assert.Equal(loaded, WireFormat.DecodeStreamedResponse(WireFormat.EncodeForStream(loaded)));
        Assert.Equal("disk=3, processor=0.4, overdrawn=2, pace=2400, behind, stands-back", MachineHeader.Text(machine));
        Assert.Equal(machine, MachineHeader.Read(MachineHeader.Text(machine)));
        Assert.Equal(Machine, MachineHeader.Read("disk=3, processor=0.4, overdrawn=-1, pace=99999999999, other, stands-back"));
    }

    [Fact]
    public void A_response_to_another_kind_of_request_is_refused() =>
        Assert.Throws<WireFormatException>(
            () => WireFormat.DecodeStreamedResponse(WireFormat.EncodeForStream(Messages.Responses["granted"])));

    [Fact]
    public void A_frame_at_the_limit_is_read_and_a_larger_one_is_refused_by_its_length_alone()
    {
        var frame = StreamProtocol.Frame([1, 2, 3]);

        Assert.Equal([1, 2, 3], StreamProtocol.Read(Arrived(frame), maxBytes: 3));
        Assert.Throws<WireFormatException>(() => StreamProtocol.Read(Arrived(frame[..4]), maxBytes: 2));
        Assert.Throws<WireFormatException>(() => StreamProtocol.Read(Arrived([255, 255, 255, 255]), int.MaxValue));
    }

    [Fact]
    public void A_changed_byte_is_refused_and_causes_no_other_exception_even_with_a_valid_checksum()
    {
        Mutate(WireFormat.EncodeForStream(new BatchFrame(Append, "a cluster", "a span")), WireFormat.DecodeStreamedBatch);
        Mutate(WireFormat.EncodeForStream(Reply), WireFormat.DecodeStreamedResponse);

        static void Mutate(ReadOnlyMemory<byte> valid, Func<ReadOnlyMemory<byte>, object> decode)
        {
            var random = new Random(7);
            for (var i = 0; i < 2_000; i++)
            {
                var message = valid.ToArray();
                message[i % message.Length] ^= (byte)random.Next(1, 256);
                Assert.Throws<WireFormatException>(() => decode(message));

                BinaryPrimitives.WriteUInt32LittleEndian(message.AsSpan(^4..), WireFormat.Checksum(message.AsSpan(..^4)));
                Assert.True(Record.Exception(() => decode(message)) is null or WireFormatException, $"mutation {i}");
            }
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    [InlineData(65_530)]
    [InlineData(200_000)]
    public void A_follower_knows_whether_all_of_the_next_frame_has_arrived(int length)
    {
        var message = new byte[length];
        new Random(length).NextBytes(message);
        var frame = StreamProtocol.Frame(message);
        foreach (var partOfThird in (int[])[0, 3, frame.Length - 1])
        {
            var input = Arrived([.. frame, .. frame, .. frame[..partOfThird]]);

            Assert.Equal(message, StreamProtocol.Read(input, length));
            Assert.True(StreamProtocol.HasFrame(input));
            Assert.Equal(message, StreamProtocol.Read(input, length));
            Assert.False(StreamProtocol.HasFrame(input));
        }
    }

    private static ReceiveBuffer Arrived(byte[] bytes)
    {
        var connection = new MemoryStream(bytes);
        return new ReceiveBuffer(connection, () => (int)(connection.Length - connection.Position));
    }
}
