namespace RestReplicas.Api.LeaderRouting;

/// <summary>
/// Recognizes clients that reach a loopback port through a tunnel, such as <c>ssh -L</c> or a dev container's forwarded port. On such a
/// client's machine, the loopback URL of a node leads nowhere, or into another cluster.
/// </summary>
public sealed class ForwardedPorts(NodeOptions node)
{
    private const int HttpPort = 80;
    private const int HttpsPort = 443;

    /// <summary>False in a container whose ports are mapped. Its public URLs are meant for the clients' machine.</summary>
    private readonly bool _listensOnlyOnLoopback = node.PublicListener.Addresses.All(address => address.IsLoopback);

    private readonly int _publicPort = new Uri(node.PublicUrl).Port;

    /// <summary>Whether the client of a request may take the URL of a node for that of another machine.</summary>
    public bool WouldMislead(HttpRequest request, string publicUrl) =>
        IsForwarded(request) && Uri.TryCreate(publicUrl, UriKind.Absolute, out var url) && url.IsLoopback;

    private bool IsForwarded(HttpRequest request)
    {
        if (!_listensOnlyOnLoopback || !request.Host.HasValue)
        {
            return false;
        }

        var asked = request.Host.Port ?? (request.IsHttps ? HttpsPort : HttpPort);
        return asked != request.HttpContext.Connection.LocalPort && asked != _publicPort;
    }
}
