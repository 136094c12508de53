using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Net.Http.Headers;
using RestReplicas.Api.Access;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Common;
using RestReplicas.Common.Credentials;
using RestReplicas.Replication;
using RestReplicas.Replication.Peers.Transport;

namespace RestReplicas.Api.LeaderRouting;

/// <summary>
/// Sends a request to the leader for clients that cannot follow a redirect, because they cannot reach the leader or would drop their
/// credentials. Sends it once, because only <see cref="LeaderRouter"/> knows which requests can be repeated.
/// </summary>
public sealed class HttpForwarder(INodeView node, WriteOptions options, NodeCredentials credentials) : IDisposable
{
    /// <summary>
    /// The name of the node that forwarded the request. The receiver does not forward it again. Clients may send this header
    /// too; it only reduces what the node does for them.
    /// </summary>
    public const string Mark = "Replica-Forwarded-By";

    /// <summary>Extra time for the network. The leader itself applies the request's time limit.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    /// <summary>Responses up to this many bytes are received completely before any is sent, so that a read can be repeated.</summary>
    private const int MaxBufferedRead = 64 * 1024;

    private static readonly HashSet<string> NotForwarded = new(StringComparer.OrdinalIgnoreCase)
    {
        HeaderNames.Connection, HeaderNames.KeepAlive, HeaderNames.ProxyAuthenticate, HeaderNames.ProxyAuthorization,
        HeaderNames.ProxyConnection, HeaderNames.TE, HeaderNames.Trailer, HeaderNames.TransferEncoding, HeaderNames.Upgrade,
        HeaderNames.Host, HeaderNames.ContentLength, HeaderNames.Expect, HeaderNames.Date, HeaderNames.Server, Mark,
        HeaderNames.Origin, PageRequests.Site, // this node has already checked the origin

        // Headers of the proxies before this node, which has already applied them (UseTrustedProxies). To the leader,
        // this node is the proxy.
        ForwardedHeadersDefaults.XForwardedForHeaderName,
        ForwardedHeadersDefaults.XForwardedHostHeaderName,
        ForwardedHeadersDefaults.XForwardedPrefixHeaderName,
        ForwardedHeadersDefaults.XOriginalForHeaderName, ForwardedHeadersDefaults.XOriginalHostHeaderName,
        ForwardedHeadersDefaults.XOriginalPrefixHeaderName, ForwardedHeadersDefaults.XOriginalProtoHeaderName,
    };

    private readonly HttpClient _client = CreateClient(credentials, options);

    /// <summary>
    /// The maximum time between two parts of a response. It is limited because a frozen leader does not close its connections.
    /// </summary>
    internal TimeSpan MaxSilence { get; init; } = TimeSpan.FromSeconds(10);

    public static bool IsMarked(HttpRequest request) => request.Headers.ContainsKey(Mark);

    /// <param name="body">The body as it was read, because the request's stream is already consumed.</param>
    /// <param name="abandoned">Cancelled when the leader's term is over, so that its response is not worth waiting for.</param>
    /// <returns>
    /// The response, or null if the connection broke or the time was over before it arrived; and whether the request was sent.
    /// </returns>
    public async Task<(HttpResponseMessage? Response, bool WasSent)> Send(
        HttpContext context, string url, ReadOnlyMemory<byte> body, TimeSpan limit, CancellationToken abandoned = default)
    {
        using var request = Copy(context.Request, url, body);
        using var time = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, abandoned);
        time.CancelAfter(limit + Grace);
        try
        {
            // The response to a write is small and must be complete before any of it is sent.
            var isRead = context.Request.IsRead();
            var response = await _client.SendAsync(
                request, isRead ? HttpCompletionOption.ResponseHeadersRead : HttpCompletionOption.ResponseContentRead, time.Token);
            if (isRead && response.Content.Headers.ContentLength <= MaxBufferedRead)
            {
                await response.Content.LoadIntoBufferAsync(time.Token);
            }

            return (response, WasSent: true);
        }
        catch (Exception e) when (IsConnectFailure(e))
        {
            return (null, WasSent: false);
        }
        catch (Exception e)
            when (e is HttpRequestException or OperationCanceledException && !context.RequestAborted.IsCancellationRequested)
        {
            return (null, WasSent: true);
        }
    }

    /// <summary>
    /// Copies the leader's response to the client, however slowly the client reads. Closes the client's connection if
    /// the leader stops sending midway.
    /// </summary>
    public async Task CopyResponse(HttpResponseMessage answer, HttpContext context)
    {
        using (answer)
        {
            var response = context.Response;
            response.StatusCode = (int)answer.StatusCode;
            var connectionHeaders = answer.Headers.Connection;
            foreach (var (name, values) in answer.Headers.Concat(answer.Content.Headers))
            {
                if ((!NotForwarded.Contains(name) && !connectionHeaders.Contains(name)) || name == HeaderNames.ContentLength)
                {
                    response.Headers[name] = values.ToArray();
                }
            }

            response.Headers.Append(HeaderNames.Via, $"1.1 {node.Status.Name}");
            ReplicaHeaders.Of(context)?.MarkForwarded();
            await CopyBody(await answer.Content.ReadAsStreamAsync(context.RequestAborted), context);
        }
    }

    /// <summary>
    /// Copies the body, but never writes an empty one: if the status allows no body, that would close the connection
    /// and lose the next request.
    /// </summary>
    private async Task CopyBody(Stream body, HttpContext context)
    {
        var buffer = new byte[MaxBufferedRead];
        try
        {
            for (int length; (length = await body.ReadAsync(buffer, context.RequestAborted).AsTask().WaitAsync(MaxSilence)) > 0;)
            {
                await context.Response.Body.WriteAsync(buffer.AsMemory(0, length), context.RequestAborted);
            }
        }
        catch (TimeoutException)
        {
            context.Abort();
        }
    }

    /// <summary>Probes a leader on a new connection, so that the probe waits behind no forwarded request.</summary>
    public async Task<bool> AnswersAsLeader(NodeAddress leader)
    {
        using var client = CreateClient(credentials, options with { RelayConnections = 1 });
        client.Timeout = MaxSilence;
        try
        {
            using var response = await client.GetAsync(new Uri($"{leader.PublicUrl.TrimEnd('/')}/health/leader"));
            return response.IsSuccessStatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return false;
        }
    }

    public void Dispose() => _client.Dispose();

    private static HttpClient CreateClient(NodeCredentials credentials, WriteOptions options) => new(new ConnectErrorHandler(new()
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        UseProxy = false,
        ActivityHeadersPropagator = null, // the request already has its trace headers (LeaderRouter)
        ConnectTimeout = options.ConnectTimeout,
        ConnectCallback = HostNames.Connect,
        MaxConnectionsPerServer = options.RelayConnections,
        SslOptions = new() { RemoteCertificateValidationCallback = credentials.AcceptsPublic },
        PooledConnectionIdleTimeout = TimeSpan.FromSeconds(30), // shorter than Kestrel's, or a write could use a connection that is closing
        RequestHeaderEncodingSelector = (_, _) => Encoding.UTF8, // as Kestrel has read them
    }))
    {
        Timeout = Timeout.InfiniteTimeSpan,
    };

    /// <summary>
    /// True if nothing was sent. The <see cref="HttpClient"/> has no timeout of its own, so a timeout can only come from connecting.
    /// </summary>
    private static bool IsConnectFailure(Exception e) =>
        e is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError }
            or HttpRequestException { HttpRequestError: HttpRequestError.SecureConnectionError }
            or OperationCanceledException { InnerException: TimeoutException };

    private HttpRequestMessage Copy(HttpRequest from, string url, ReadOnlyMemory<byte> body)
    {
        var copy = new HttpRequestMessage(new HttpMethod(from.Method), url) { Version = HttpVersion.Version11 };
        if (!from.IsGetOrHead())
        {
            // Always set content, even for DELETE: HttpClient automatically retries a request without content when a
            // pooled connection is dead.
            copy.Content = new ReadOnlyMemoryContent(body);
        }

        var connectionHeaders = from.Headers.GetCommaSeparatedValues(HeaderNames.Connection);
        foreach (var (name, values) in from.Headers)
        {
            if (!NotForwarded.Contains(name) && !connectionHeaders.Contains(name, StringComparer.OrdinalIgnoreCase)
                && name != HeaderNames.ContentEncoding // the body is already decompressed
                && !copy.Headers.TryAddWithoutValidation(name, values.AsEnumerable()))
            {
                copy.Content?.Headers.TryAddWithoutValidation(name, values.AsEnumerable());
            }
        }

        copy.Headers.TryAddWithoutValidation(Mark, node.Status.Name.Value);
        if (from.HttpContext.Connection.RemoteIpAddress is { } client)
        {
            copy.Headers.TryAddWithoutValidation(ForwardedHeadersDefaults.XForwardedForHeaderName, client.ToString());
        }

        if (from.IsHttps)
        {
            copy.Headers.Remove(ForwardedHeadersDefaults.XForwardedProtoHeaderName);
            copy.Headers.TryAddWithoutValidation(ForwardedHeadersDefaults.XForwardedProtoHeaderName, from.Scheme);
        }

        return copy;
    }
}
