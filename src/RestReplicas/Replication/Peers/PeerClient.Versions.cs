using RestReplicas.Replication.Peers.Headers;
using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Replication.Peers;

/// <summary>Has peers search their versions.</summary>
public sealed partial class PeerClient
{
    /// <summary>Uses no connection that the protocol needs. Returns null if the peer cannot search, or does not respond in time.</summary>
    public async Task<VersionPage?> SearchVersions(NodeName name, VersionQuestion question, ReadOnlyMemory<byte> query, TimeSpan limit)
    {
        if (UrlOf(name) is not { } url)
        {
            return null;
        }

        using var timeout = new CancellationTokenSource(limit);
        try
        {
            using var request = CreateRequest(HttpMethod.Post, new Uri(url, PeerRoutes.VersionSearch));
            request.Headers.Add(VersionQuestion.Header, question.ToString());
            request.Content = new ReadOnlyMemoryContent(query);
            using var response = await _snapshots.SendAsync(request, timeout.Token);
            var isOfPeer = response.Headers.TryGetValues(PeerSecret.FromHeader, out var from) && from.Contains(name.Value);
            return response.IsSuccessStatusCode && isOfPeer ? await response.Content.ReadFromJsonAsync<VersionPage>(timeout.Token) : null;
        }
        catch (Exception e) when (e is HttpRequestException or IOException or JsonException or OperationCanceledException)
        {
            return null;
        }
    }
}
