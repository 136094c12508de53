using System.Net.Security;
using RestReplicas.Common;
using RestReplicas.Common.Credentials;

namespace RestReplicas.Replication.Peers.Transport;

/// <summary>
/// Creates a new <see cref="SocketsHttpHandler"/> when certificates change, because a handler keeps the certificates that it was created
/// with.
/// </summary>
internal sealed class PeerHttpHandler(ReplicationOptions options, NodeCredentials credentials) : HttpMessageHandler
{
    private volatile Connections _current = new(options, credentials.ToPeers);

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (_current.Tls == credentials.ToPeers)
        {
            return _current.Sender.SendAsync(request, cancellationToken);
        }

        // Do not dispose the previous handler, because requests may still use it. Its connections close when they are idle.
        var renewed = new Connections(options, credentials.ToPeers);
        _current = renewed;
        return renewed.Sender.SendAsync(request, cancellationToken);
    }

    protected override void Dispose(bool disposing)
    {
        _current.Sender.Dispose();
        base.Dispose(disposing);
    }

    private sealed record Connections(ReplicationOptions Options, SslClientAuthenticationOptions? Tls)
    {
        public HttpMessageInvoker Sender { get; } = new(new ConnectErrorHandler(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            UseProxy = false,
            ActivityHeadersPropagator = null,
            ConnectTimeout = Options.ElectionSilence,
            ConnectCallback = HostNames.Connect,
            PooledConnectionIdleTimeout = TimeSpan.FromSeconds(60),
            SslOptions = Tls ?? new SslClientAuthenticationOptions(),
        }));
    }
}
