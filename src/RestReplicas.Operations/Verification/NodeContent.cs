using RestReplicas.Client;
using RestReplicas.Client.Json;
using RestReplicas.Protocol;

namespace RestReplicas.Operations.Verification;

/// <summary>A node of the cluster to verify.</summary>
/// <param name="Http">Sends requests only to this node, and does not follow redirects.</param>
internal sealed record Target(string Name, HttpClient Http);

/// <summary>A document in a list: its version and its stored bytes.</summary>
internal sealed record StoredDocument(string Version, string Body);

/// <summary>Reads a collection from each node.</summary>
internal static class NodeContent
{
    /// <summary>The id of the document that is written last.</summary>
    public const string Last = "end";

    /// <summary>A node's time for a page, in milliseconds: less than the request timeout of <see cref="VerifyRun"/>.</summary>
    private const int PageTimeout = 4_000;

    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(20);

    /// <summary>
    /// Reads the collection from every node, with everything that was written before. To do so, it writes one more document, and waits
    /// until each node has reached that write's position. The content includes that document, unless the write was lost.
    /// </summary>
    /// <returns>The position of that write, and the content of each node.</returns>
    public static async Task<(Position End, IReadOnlyList<Dictionary<string, StoredDocument>> Contents)> OfAll(
        IReadOnlyList<Target> nodes, string collection)
    {
        var options = new ReplicaStoreOptions { Nodes = string.Join(',', nodes.Select(n => n.Http.BaseAddress)), Timeout = CatchUpTimeout };
        options.Consistency = Client.ReadConsistency.Session;
        using var store = new ReplicaStore(options, nodes[0].Http);
        var written = await store.Collection<byte[]>(collection).PutAsync(Last, Encoding.UTF8.GetBytes(ResponseParser.Document(Last)));
        var position = written.Version;
        var contents = new List<Dictionary<string, StoredDocument>>();
        foreach (var node in nodes)
        {
            if (!await Polling.Until(() => HasReached(node, $"v1/{collection}/{Last}?minPosition={position}"), CatchUpTimeout))
            {
                throw new TimeoutException(
                    $"{node.Name} does not reach {position}, which was written when all clients had stopped "
                    + $"(within {CatchUpTimeout.TotalSeconds:0} s).");
            }

            contents.Add(await Of(node, collection));
        }

        return (Position.Parse(position), contents);
    }

    private static async Task<Dictionary<string, StoredDocument>> Of(Target node, string collection)
    {
        var content = new Dictionary<string, StoredDocument>();
        for (var cursor = ""; cursor is not null;)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"v1/{collection}?limit=1000&timeout={PageTimeout}{cursor}");
            request.Headers.Add("Prefer", "partial");
            using var response = await node.Http.SendAsync(request);
            var body = await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync();
            var page = JsonSerializer.Deserialize(body, WireFormat.Default.ListPage)!;
            foreach (var item in page.Items)
            {
                content.Add(item.Id, new(item.Version, Encoding.UTF8.GetString(item.Document.Of(body))));
            }

            cursor = page.Next is null ? null : $"&cursor={Uri.EscapeDataString(page.Next)}";
        }

        return content;
    }

    /// <summary>A node that has reached the position responds with 200, 404 or 409 (<c>write-lost</c>); others with 307 or 503.</summary>
    private static async Task<bool> HasReached(Target node, string target)
    {
        using var response = await node.Http.GetAsync(target);
        return response.StatusCode is HttpStatusCode.OK or HttpStatusCode.NotFound or HttpStatusCode.Conflict;
    }
}
