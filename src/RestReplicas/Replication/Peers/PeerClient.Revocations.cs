using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Replication.Peers;

/// <summary>Tells the leader of revoked API keys.</summary>
public sealed partial class PeerClient
{
    /// <summary>Reports no failure, because the caller repeats this until it has applied the entry with the hashes.</summary>
    public async Task SendRevocations(NodeName leader, IReadOnlyList<string> hashes, TimeSpan limit)
    {
        if (UrlOf(leader) is not { } url)
        {
            return;
        }

        using var timeout = new CancellationTokenSource(limit);
        try
        {
            using var request = CreateRequest(HttpMethod.Post, new Uri(url, PeerRoutes.Revocations));
            request.Content = new ByteArrayContent(Convert.FromHexString(string.Concat(hashes)));
            using var response = await _singleAttempt.SendAsync(request, timeout.Token);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            // The link to the leader reports its failures.
        }
    }
}
