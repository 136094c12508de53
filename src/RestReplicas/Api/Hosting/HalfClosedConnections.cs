using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using RestReplicas.Api.Http;
using RestReplicas.Scheduling;

namespace RestReplicas.Api.Hosting;

/// <summary>
/// Keeps connections open for a few seconds after the client has closed its sending half, as ncat and socat do when their input ends.
/// Kestrel would close them immediately, without a response to the last request. HTTP/2 needs no such delay: it marks the end of each
/// request, and many requests share a connection.
/// </summary>
public static class HalfClosedConnections
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    public static void Configure(ListenOptions listener) => listener.Use(next => async connection =>
    {
        var tls = connection.Features.Get<ITlsApplicationProtocolFeature>();
        var isHttp2 = tls is not null && tls.ApplicationProtocol.Span.SequenceEqual("h2"u8);
        using var gone = new CancellationTokenSource();
        await using var closing = connection.ConnectionClosed.Register(() => gone.CancelAfter(isHttp2 ? TimeSpan.Zero : Grace));
        connection.Features.Set(new ClientInput(connection.ConnectionClosed));
        connection.ConnectionClosed = gone.Token;
        var scheduler = listener.ApplicationServices.GetRequiredService<Scheduler>();
        var input = new ClientPipeReader(connection.Transport.Input, scheduler, ClientId.OfConnection(connection.ConnectionId));
        connection.Transport = new Duplex(input, connection.Transport.Output);
        await next(connection);
    });

    private sealed record Duplex(PipeReader Input, PipeWriter Output) : IDuplexPipe;
}

/// <summary>
/// Takes turns with other connections, and reports the end of the input only after everything before it was read. Otherwise Kestrel would
/// treat a complete body as cut off if the client has closed its sending half.
/// </summary>
internal sealed class ClientPipeReader(PipeReader input, Scheduler scheduler, ClientId connection) : PipeReader
{
    /// <summary>The number of bytes in a full read: what Kestrel reads in one turn if more has arrived.</summary>
    private const int FullRead = 4096;

    /// <summary>
    /// A connection waits for its turn before Kestrel gets its first full read, and again after this many. The reason is that reads run
    /// inline, and that Kestrel reads even a refused body to its end.
    /// </summary>
    private const int FullReadsPerTurn = 16;

    private SequencePosition _examined;
    private long _fullReads;

    /// <summary>Every request waits here, so the memory for waiting is pooled.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        var result = await input.ReadAsync(cancellationToken);
        if (result.Buffer.Length >= FullRead && _fullReads++ % FullReadsPerTurn == 0)
        {
            // The wait cannot be canceled, because the caller must get the result to end the read.
            await scheduler.WaitForPiece(connection, CancellationToken.None);
        }

        return WithoutEnd(result);
    }

    public override bool TryRead(out ReadResult result)
    {
        var hasRead = input.TryRead(out result);
        result = WithoutEnd(result);
        return hasRead;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        _examined = examined;
        input.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => input.CancelPendingRead();

    public override void Complete(Exception? exception = null) => input.Complete(exception);

    private ReadResult WithoutEnd(ReadResult result)
    {
        var endsAfterNewBytes = result.IsCompleted && !result.Buffer.IsEmpty && !result.Buffer.End.Equals(_examined);
        return endsAfterNewBytes ? new ReadResult(result.Buffer, result.IsCanceled, isCompleted: false) : result;
    }
}
