namespace RestReplicas.Replication.Peers.Transport;

/// <summary>
/// Throws an <see cref="HttpRequestException"/> if a connection is reset as soon as it is established, as for any other connection that
/// fails. <see cref="SocketsHttpHandler"/> throws a <see cref="SocketException"/> in this case, when it reads the remote address, before it
/// sends anything.
/// </summary>
public sealed class ConnectErrorHandler(SocketsHttpHandler inner) : DelegatingHandler(inner)
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return await base.SendAsync(request, cancellationToken);
        }
        catch (SocketException e)
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, e.Message, e);
        }
    }
}
