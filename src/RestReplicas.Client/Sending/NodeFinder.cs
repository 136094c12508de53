namespace RestReplicas.Client.Sending;

/// <summary>
/// Asks a node for the addresses of all nodes. Nodes of earlier releases return such a list only for some API keys, so the addresses are
/// read from the beginning of their OpenAPI document.
/// </summary>
internal sealed class NodeFinder(HttpClient http, NodeList nodes, TimeSpan limit)
{
    private const int HeadBytes = 16 * 1024;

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
            using var list = await Get("servers.json").ConfigureAwait(false);
            using var document = list.IsSuccessStatusCode ? null : await Get("swagger.json").ConfigureAwait(false);
            var response = document ?? list;
            if (response.Headers.Contains(Response.ClusterHeader))
            {
                return; // the nodes of one of several clusters: only the load balancer knows which collections are in it
            }

            await using var body = await response.Content.ReadAsStreamAsync(time.Token).ConfigureAwait(false);
            var head = new byte[HeadBytes];
            var length = await body.ReadAtLeastAsync(head, HeadBytes, throwOnEndOfStream: false, time.Token).ConfigureAwait(false);
            nodes.Learn(node, ReadServers(head.AsSpan(0, length)));
        }
        catch (Exception error)
            when (error is HttpRequestException or IOException or OperationCanceledException or JsonException or ObjectDisposedException)
        {
            // Use the known nodes until the leader changes.
        }

        Task<HttpResponseMessage> Get(string name) =>
            http.GetAsync($"{node}/swagger/v1/{name}", HttpCompletionOption.ResponseHeadersRead, time.Token);
    }

    /// <summary>Reads <c>{"servers":[{"url":"http://n1:8081"}]}</c> from the beginning of a document.</summary>
    private static List<string> ReadServers(ReadOnlySpan<byte> head)
    {
        var urls = new List<string>();
        var reader = new Utf8JsonReader(head);
        var isServer = false;
        while (reader.Read())
        {
            if (isServer && reader.TokenType == JsonTokenType.EndArray)
            {
                break;
            }

            if (reader.TokenType == JsonTokenType.PropertyName)
            {
                isServer |= reader.ValueTextEquals("servers"u8);
                if (isServer && reader.ValueTextEquals("url"u8) && reader.Read())
                {
                    urls.Add(reader.GetString()!);
                }
            }
        }

        return urls;
    }
}
