using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using BadHttpRequestException = Microsoft.AspNetCore.Http.BadHttpRequestException;

namespace RestReplicas.Api.Http.Bodies;

/// <summary>Refuses a slow body over HTTP/2; Kestrel would end the whole connection. Only the wait for the client counts.</summary>
internal sealed class BodyTimer(MinDataRate slowest) : IDisposable
{
    private readonly CancellationTokenSource _timeout = new();
    private readonly Stopwatch _waited = new();
    private long _received;

    /// <summary>Returns null for HTTP/1.1. There, Kestrel's own limit is enough, because it affects no other requests.</summary>
    public static BodyTimer? Start(HttpRequest request, MinDataRate? slowest)
    {
        if (slowest is null
            || !HttpProtocol.IsHttp2(request.Protocol)
            || request.HttpContext.Features.Get<IHttpMinRequestBodyDataRateFeature>() is not { } limit)
        {
            return null;
        }

        limit.MinDataRate = null;
        return new(slowest);
    }

    public async ValueTask<int> Read(Stream body, Memory<byte> buffer)
    {
        var allowed = TimeSpan.FromSeconds(_received / slowest.BytesPerSecond);
        allowed = (allowed > slowest.GracePeriod ? allowed : slowest.GracePeriod) - _waited.Elapsed;
        _timeout.CancelAfter(allowed > TimeSpan.Zero ? allowed : TimeSpan.Zero);
        _waited.Start();
        try
        {
            var read = await body.ReadAsync(buffer, _timeout.Token);
            _received += read;
            return read;
        }
        catch (OperationCanceledException e) when (_timeout.IsCancellationRequested)
        {
            throw new BadHttpRequestException("The body came too slowly.", StatusCodes.Status408RequestTimeout, e);
        }
        finally
        {
            _waited.Stop();
            _timeout.CancelAfter(Timeout.InfiniteTimeSpan);
        }
    }

    public void Dispose() => _timeout.Dispose();
}
