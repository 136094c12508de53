using System.Security.Authentication;
using RestReplicas.Common;

namespace RestReplicas.Replication.Peers;

/// <summary>Checks that peers can be reached.</summary>
public sealed partial class PeerClient
{
    /// <summary>Names the node that checks its connection. Its peer then knows that it runs. Earlier releases ignore the header.</summary>
    internal const string CallerHeader = "Replica-Checked-By";

    /// <summary>
    /// Asks for a peer's status over a new connection, because an open one outlives a new firewall rule and an expired certificate.
    /// </summary>
    /// <returns>The status, or else the reason why there is none, without a full stop.</returns>
    internal async Task<(PeerStatus? Status, string? Failure)> Reach(NodeName name, NodeName caller, TimeSpan limit)
    {
        var urls = UrlsOf(name).OrderBy(url => url.OriginalString, StringComparer.Ordinal);
        var attempts = await Task.WhenAll(urls.Select(Attempt));
        return attempts.OrderBy(attempt => attempt.Status is null).FirstOrDefault((null, "its address is not in Cluster:Voters"));

        async Task<(PeerStatus? Status, string? Failure)> Attempt(Uri url)
        {
            try
            {
                using var timeout = new CancellationTokenSource(limit);
                using var request = CreateRequest(HttpMethod.Get, new Uri(url, PeerRoutes.Status));
                request.Headers.ConnectionClose = true;
                request.Headers.Add(CallerHeader, caller.Value);
                using var response = await _snapshots.SendAsync(request, timeout.Token);
                var status = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<PeerStatus>(timeout.Token);
                return status?.Name == name.Value ? (status, null) : (null, $"{url.OriginalString} leads to another node");
            }
            catch (Exception e)
            {
                return (null, $"{url.OriginalString} {DescribeFailure(e)}");
            }
        }
    }

    private static string DescribeFailure(Exception failure) => failure switch
    {
        HttpRequestException { StatusCode: HttpStatusCode.Unauthorized } => "refuses this node's Cluster:Secret",
        HttpRequestException { StatusCode: not null } or JsonException => "is not a peer port",
        { InnerException: AuthenticationException } => "has a certificate that this node does not trust, or does not trust this node's",
        { InnerException: SocketException socket } => SocketErrors.Describe(socket.SocketErrorCode),
        HttpRequestException { InnerException: IOException } => "closes the connection",
        _ => SocketErrors.Describe(SocketError.TimedOut),
    };
}
