using System.Security.Authentication;
using RestReplicas.Common;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Replication.Peers.Transport;
using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Replication.Peers;

/// <summary>Checks that peers can be reached.</summary>
public sealed partial class PeerClient
{
    /// <summary>Names the node that checks its connection. Its peer then knows that it runs.</summary>
    internal const string CallerHeader = "Replica-Checked-By";

    /// <summary>
    /// Asks for a peer's status over a new connection, because an open one outlives a new firewall rule and an expired certificate.
    /// </summary>
    internal async Task<ReachResult> Reach(NodeName name, NodeName caller, TimeSpan limit)
    {
        var urls = UrlsOf(name).OrderBy(url => url.OriginalString, StringComparer.Ordinal);
        var attempts = await Task.WhenAll(urls.Select(Attempt));
        return attempts.OrderByDescending(attempt => attempt.Status is not null)
            .ThenByDescending(attempt => attempt.IsOtherPort)
            .FirstOrDefault(ReachResult.Failed("its address is not in Cluster:Voters"));

        async Task<ReachResult> Attempt(Uri url)
        {
            try
            {
                using var timeout = new CancellationTokenSource(limit);
                using var request = CreateRequest(HttpMethod.Get, new Uri(url, PeerRoutes.Status));
                request.Headers.ConnectionClose = true;
                request.Headers.Add(CallerHeader, caller.Value);
                using var response = await _snapshots.SendAsync(request, timeout.Token);
                if (PeerResponses.IsFromOtherPort(response))
                {
                    return ReachResult.OtherPort(url);
                }

                var status = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<PeerStatus>(timeout.Token);
                return status?.Name == name.Value
                    ? new(PeerStatusHeaders.Read(status, response.Headers), null)
                    : ReachResult.Failed($"{url.OriginalString} leads to another node");
            }
            catch (JsonException)
            {
                return ReachResult.OtherPort(url);
            }
            catch (Exception e)
            {
                return ReachResult.Failed($"{url.OriginalString} {DescribeFailure(e)}");
            }
        }
    }

    private static string DescribeFailure(Exception failure) => failure switch
    {
        HttpRequestException { StatusCode: HttpStatusCode.Unauthorized } => "refuses this node's Cluster:Secret",
        HttpRequestException { StatusCode: { } status } => $"responds with {(int)status}",
        { InnerException: AuthenticationException } => "has a certificate that this node does not trust, or does not trust this node's",
        { InnerException: SocketException socket } => SocketErrors.Describe(socket.SocketErrorCode),
        HttpRequestException { InnerException: IOException } => "closes the connection",
        _ => SocketErrors.Describe(SocketError.TimedOut),
    };
}
