using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace RestReplicas.Api.Hosting;

/// <summary>
/// Sends an explanation to clients that use <c>http://</c> on a port with TLS, or HTTP/2 on a port without TLS. Kestrel would close the
/// connection without a response, or with a response that an HTTP/2 client cannot read.
/// </summary>
internal static class WrongProtocol
{
    private const string NeedsTls = "This port speaks TLS: use https:// in the URL. Nothing happened.\n";
    private const string NeedsHttp1 = "This port speaks HTTP/1.1 (curl --http1.1). HTTP/2 needs TLS. Nothing happened.\n";

    /// <summary>The type of a TLS record that begins a handshake (RFC 8446 §5.1).</summary>
    private const byte Handshake = 22;

    /// <summary>The same time as Kestrel's limit for a handshake.</summary>
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);

    private static readonly byte[] AnswerInHttp1 = Encoding.ASCII.GetBytes(
        "HTTP/1.1 400 Bad Request\r\n"
        + "Content-Type: text/plain\r\n"
        + $"Content-Length: {NeedsTls.Length}\r\n"
        + "Connection: close\r\n"
        + "\r\n"
        + NeedsTls);

    /// <summary>Frames of RFC 9113 §6: SETTINGS, the HEADERS and DATA of the first request's response, GOAWAY.</summary>
    private static readonly byte[] AnswerInHttp2 =
    [
        .. Frame(type: 4, flags: 0, stream: 0, []),
        .. Frame(type: 1, flags: 4, stream: 1, [0x08, 3, .. "505"u8, 0x0f, 0x10, 10, .. "text/plain"u8]),
        .. Frame(type: 0, flags: 1, stream: 1, Encoding.ASCII.GetBytes(NeedsHttp1)),
        .. Frame(type: 7, flags: 0, stream: 0, [0, 0, 0, 1, 0, 0, 0, 0]),
    ];

    private static ReadOnlySpan<byte> Http2Preface => "PRI * HTTP/2.0\r\n"u8;

    public static ConnectionDelegate RefuseWithoutTls(ConnectionDelegate next) =>
        connection => Check(connection, next, first => first.Length == 0 || first[0] == Handshake, AnswerInHttp1, HandshakeTimeout);

    /// <param name="timeout">The same time as Kestrel's limit for the first request.</param>
    public static Func<ConnectionDelegate, ConnectionDelegate> RefuseHttp2(TimeSpan timeout) =>
        next => connection => Check(connection, next, first => !first.StartsWith(Http2Preface), AnswerInHttp2, timeout);

    private static async Task Check(
        ConnectionContext connection, ConnectionDelegate next, Func<ReadOnlySpan<byte>, bool> isRight, byte[] answer, TimeSpan limit)
    {
        // Kestrel reads no request once it has asked a connection to close. If the connection stayed open, its client would still send one.
        var closing = connection.Features.GetRequiredFeature<IConnectionLifetimeNotificationFeature>().ConnectionClosedRequested;
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(closing);
        timeout.CancelAfter(limit);
        try
        {
            var first = await connection.Transport.Input.ReadAsync(timeout.Token);
            var isExpected = isRight(first.Buffer.FirstSpan);
            connection.Transport.Input.AdvanceTo(isExpected ? first.Buffer.Start : first.Buffer.End);
            if (isExpected)
            {
                await next(connection);
                return;
            }

            await connection.Transport.Output.WriteAsync(answer, timeout.Token);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            // The client has sent nothing in time, so the connection ends.
        }
    }

    private static byte[] Frame(byte type, byte flags, byte stream, byte[] payload) =>
        [0, 0, (byte)payload.Length, type, flags, 0, 0, 0, stream, .. payload];
}
