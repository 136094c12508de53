using RestReplicas.Replication.Peers.Transport;

namespace RestReplicas.Harness.Load;

/// <summary>
/// For clients that take no error for an answer. They give nodes the time that the cluster's own settings allow, wait for no node that may be away,
/// and go on to the next address where nobody listens, because nothing has happened there.
/// </summary>
/// <param name="repeats">
/// Whether it gives writes a key, and sends them again where a node broke off, as HAProxy and the .NET client do: a node that stops may close a
/// connection just as a request comes over it.
/// </param>
internal sealed partial class RetryingHandler(IReadOnlyList<Uri> addresses, bool repeats)
    : DelegatingHandler(new ConnectErrorHandler(new()
    {
        AllowAutoRedirect = repeats,
        UseCookies = false,
        UseProxy = false,
        PooledConnectionLifetime = ConnectionLifetime,
    }))
{
    private const string Key = "Idempotency-Key";
    private const int MostRefusals = 10;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// Shorter than the time after which a stopping node closes idle connections. With HTTP/1.1, no server can answer a request that is
    /// sent just as it closes the connection (RFC 9112 §9.5).
    /// </summary>
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromMilliseconds(50);

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var target = TimeLimit().Replace(request.RequestUri!.PathAndQuery, "").Replace("acks=all", "acks=majority", StringComparison.Ordinal);
        if (repeats)
        {
            target = target.Replace("acks=leader", "acks=majority", StringComparison.Ordinal); // takes no key
            _ = request.Headers.Contains(Key) || request.Headers.TryAddWithoutValidation(Key, $"\"{Guid.NewGuid():N}\"");
        }

        request.RequestUri = new(request.RequestUri, target);
        for (var refusals = 0; ; refusals++)
        {
            try
            {
                return await base.SendAsync(request, cancellationToken);
            }
            catch (HttpRequestException error) when (refusals < MostRefusals && (repeats || error.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionRefused }))
            {
                await Task.Delay(Pause, cancellationToken);
                request.RequestUri = new(addresses[refusals % addresses.Count], target);
            }
        }
    }

    [GeneratedRegex("timeout=[0-9]+&?")]
    private static partial Regex TimeLimit();
}
