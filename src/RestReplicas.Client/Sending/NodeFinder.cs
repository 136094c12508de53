using RestReplicas.Client.Json;

namespace RestReplicas.Client.Sending;

/// <summary>Asks a node for the addresses of all nodes.</summary>
internal sealed class NodeFinder(HttpClient http, NodeList nodes, TimeSpan limit)
{
    private Node? _leader;

    /// <summary>
    /// Updates the list of nodes in the background, at first and after each change of the leader: a node may have been replaced.
    /// </summary>
    public void Refresh(Node leader)
    {
        if (Interlocked.Exchange(ref _leader, leader) != leader)
        {
            _ = Find(leader);
        }
    }

    private async Task Find(Node node)
    {
        using var time = new CancellationTokenSource(limit);
        try
        {
            using var response = await http.GetAsync($"{node}/swagger/v1/servers.json", time.Token).ConfigureAwait(false);
            if (response.EnsureSuccessStatusCode().Headers.Contains(Response.ClusterHeader))
            {
                return; // the nodes of one of several clusters: only the load balancer knows which collections are in it
            }

            var body = await response.Content.ReadAsByteArrayAsync(time.Token).ConfigureAwait(false);
            var servers = JsonSerializer.Deserialize(body, WireFormat.Default.ServerList)?.Servers ?? [];
            nodes.Learn(node, [.. servers.Select(server => server.Url)]);
        }
        catch (Exception error)
            when (error is HttpRequestException or IOException or OperationCanceledException or JsonException or ObjectDisposedException)
        {
            // Use the known nodes until the leader changes.
        }
    }
}
