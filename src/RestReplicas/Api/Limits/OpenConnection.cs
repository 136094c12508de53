using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using RestReplicas.Api.Errors;

namespace RestReplicas.Api.Limits;

/// <summary>A connection of a client or a peer, and how long it has been waiting for a request.</summary>
public sealed class OpenConnection(ConnectionContext connection)
{
    private int _requests;
    private long _idleSince = Environment.TickCount64;

    /// <summary>Whether the connection is refused, because there are too many and no other one is idle.</summary>
    public bool IsRefused { get; set; }

    /// <summary>Whether the connection was asked to close.</summary>
    public bool IsClosing { get; set; }

    /// <summary>Whether the connection came through the peer listener. No header can make a client look like a peer.</summary>
    public bool IsPeer { get; set; }

    /// <summary>
    /// Whether a request on the connection had the cluster's secret. Then it is never closed to make room for another one.
    /// </summary>
    public bool IsAuthenticated { get; set; }

    /// <summary>The leader that uses the connection; null if none does.</summary>
    public NodeName? Leader { get; set; }

    /// <summary>Whether a request on the connection was answered. Before that, closing it abruptly does no harm.</summary>
    public bool IsUsed { get; private set; }

    /// <summary>
    /// The time when the connection began to wait for a request, in milliseconds; null while it serves one, or if it is authenticated. The
    /// wait ends only when all headers of the request have arrived.
    /// </summary>
    public long? IdleSince => IsAuthenticated || Volatile.Read(ref _requests) > 0 ? null : Volatile.Read(ref _idleSince);

    /// <summary>
    /// Whether a client has connected and not sent its first request yet, or has sent one that this node has not read yet.
    /// </summary>
    public bool ExpectsRequest => !IsPeer && IdleSince is not null && (!IsUsed || HasUnreadBytes());

    /// <summary>Records whether a connection is in use (over HTTP/2, by several requests), and answers requests on a refused one.</summary>
    public static async Task Track(HttpContext context, RequestDelegate next)
    {
        var connection = context.Features.GetRequiredFeature<OpenConnection>();
        if (connection.IsRefused)
        {
            connection.IsUsed = true;
            connection.Close(); // closes it only when the response is sent
            await (Problems.Overloaded() with
            {
                Title = "Too many connections are open.",
                Detail = "All of them are in use (Limits:Connections). Nothing happened. Retry later.",
            }).ExecuteAsync(context);
            return;
        }

        Interlocked.Increment(ref connection._requests);
        try
        {
            await next(context);
        }
        finally
        {
            connection.IsUsed = true;
            Volatile.Write(ref connection._idleSince, Environment.TickCount64);
            Interlocked.Decrement(ref connection._requests);
        }
    }

    public void Abort() => connection.Abort();

    public void Close()
    {
        if (IsUsed && connection.Features.Get<IConnectionLifetimeNotificationFeature>() is { } lifetime)
        {
            lifetime.RequestClose(); // as when the server stops: requests in progress are still answered
        }
        else
        {
            connection.Abort();
        }
    }

    private bool HasUnreadBytes()
    {
        try
        {
            return connection.Features.GetRequiredFeature<IConnectionSocketFeature>().Socket.Available > 0;
        }
        catch (Exception e) when (e is ObjectDisposedException or SocketException)
        {
            return false; // the connection has just ended
        }
    }
}
