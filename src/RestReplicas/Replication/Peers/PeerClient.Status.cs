using RestReplicas.Replication.Peers.Headers;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Replication.Peers.Transport;
using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Replication.Peers;

/// <summary>Asks peers for their status.</summary>
public sealed partial class PeerClient
{
    private readonly ConcurrentDictionary<Uri, bool> _refusingUrls = [];

    /// <summary>
    /// Asks at all URLs of the peer, and prefers a response with the peer's name. Null if nobody responds within the timeout.
    /// </summary>
    public async Task<PeerStatus?> GetStatus(NodeName name, TimeSpan limit, CancellationToken cancellationToken)
    {
        PeerStatus? ofOtherNode = null;
        foreach (var request in UrlsOf(name).Select(url => GetStatus(url, limit, cancellationToken)).ToList())
        {
            var status = await request;
            if (status?.Name == name.Value)
            {
                return status;
            }

            ofOtherNode ??= status;
        }

        return ofOtherNode;
    }

    public async Task<PeerStatus?> GetStatus(Uri url, TimeSpan limit, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(limit);
        var isRefused = false;
        try
        {
            using var request = CreateRequest(HttpMethod.Get, new Uri(url, PeerRoutes.Status));
            using var response = await _singleAttempt.SendAsync(request, timeout.Token);
            isRefused = PeerResponses.RefusesSecret(response);
            if (!response.IsSuccessStatusCode)
            {
                return null;
            }

            var status = await response.Content.ReadFromJsonAsync<PeerStatus>(timeout.Token);
            return status is null ? null : PeerStatusHeaders.Read(status, response.Headers);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or JsonException
            || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
        finally
        {
            RecordRefusal(url, isRefused);
        }
    }

    /// <summary>Whether the last request for a peer's status was refused because of this node's secret.</summary>
    public bool RefusesSecret(NodeName name) => UrlsOf(name).Any(_refusingUrls.ContainsKey);

    private void RecordRefusal(Uri url, bool isRefused)
    {
        if (isRefused)
        {
            _refusingUrls[url] = true;
        }
        else
        {
            _refusingUrls.TryRemove(url, out _);
        }
    }

    /// <summary>False also if the peer does not respond within the timeout.</summary>
    public async Task<bool> HasRestorePoint(
        NodeName name, RestorePointQuestion question, TimeSpan limit, CancellationToken cancellationToken)
    {
        if (UrlOf(name) is not { } url)
        {
            return false;
        }

        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(limit);
        try
        {
            using var request = CreateRequest(HttpMethod.Get, new Uri(url, PeerRoutes.Status));
            request.Headers.Add(RestorePointQuestion.Header, question.ToString());
            using var response = await _singleAttempt.SendAsync(request, timeout.Token);
            return response.IsSuccessStatusCode && response.Headers.Contains(RestorePointQuestion.ResponseHeader);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            return false;
        }
    }
}
