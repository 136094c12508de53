namespace RestReplicas.Peers;

/// <summary>Asks peers for their status.</summary>
public sealed partial class PeerClient
{
    /// <summary>Null if the peer does not respond within the timeout.</summary>
    public Task<PeerStatus?> GetStatus(NodeName name, TimeSpan limit, CancellationToken cancellationToken) =>
        UrlOf(name) is { } url ? GetStatus(url, limit, cancellationToken) : Task.FromResult<PeerStatus?>(null);

    public async Task<PeerStatus?> GetStatus(Uri url, TimeSpan limit, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(limit);
        try
        {
            using var request = CreateRequest(HttpMethod.Get, new Uri(url, PeerRoutes.Status));
            using var response = await _singleAttempt.SendAsync(request, timeout.Token);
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
    }

    /// <summary>False also if the peer does not respond within the timeout, or has an earlier release.</summary>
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
