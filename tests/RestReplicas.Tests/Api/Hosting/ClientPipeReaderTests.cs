using System.IO.Pipelines;
using RestReplicas.Api.Hosting;
using RestReplicas.Scheduling;

namespace RestReplicas.Tests.Api.Hosting;

public sealed class ClientPipeReaderTests
{
    [Theory]
    [InlineData(500, false)]
    [InlineData(4096, true)]
    public async Task Only_a_large_request_waits_for_its_turn_before_it_is_parsed(int bytes, bool waits)
    {
        using var scheduler = new Scheduler();
        var pipe = new Pipe();
        var reader = new ClientPipeReader(pipe.Reader, scheduler, ClientId.OfConnection("one"));
        await pipe.Writer.WriteAsync(new byte[bytes], Cancelled);
        Task<ReadResult> read;
        using (await scheduler.Pieces.Take(ClientId.OfKey("other"), scheduler.Pieces.Seats, Cancelled))
        {
            read = reader.ReadAsync(Cancelled).AsTask();
            Assert.Equal(waits, !read.IsCompleted);
        }

        Assert.Equal(bytes, (await read).Buffer.Length);
    }
}
