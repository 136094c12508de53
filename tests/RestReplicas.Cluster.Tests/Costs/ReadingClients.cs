namespace RestReplicas.Cluster.Tests.Costs;

/// <summary>Clients whose requests cost much to answer, or to keep.</summary>
internal static class ReadingClients
{
    private const string LargePage = "/v1/large?limit=1000";
    private const int DocumentsOnPage = 8;

    public static readonly IReadOnlyList<CostlyClient> All =
    [
        new("pages", "30 pages of 8 MB at a time", (leader, end) => Ask(30, leader, LargePage, reads: true, end)) { Prepare = WriteLarge },
        new("unread-pages", "240 readers of them that read nothing", (leader, end) => Ask(240, leader, LargePage, reads: false, end)) { Prepare = WriteLarge },
        new("unread-documents", "1,000 readers of 1 MB documents that read nothing", (leader, end) => Ask(1000, leader, "/v1/large/d0", reads: false, end)) { Prepare = WriteLarge },
        new("unread-changes", "1,000 readers of all changes that read nothing", (leader, end) => Ask(1000, leader, "/v1/_changes?since=0&include=document", reads: false, end)) { Prepare = WriteLarge },
        new("past", "4 lists of 100,000 deleted documents with .at", ListPast) { Prepare = DeleteMany },
        new("filters", "8 lists with 15 like filters over 16 paths of 100,000 documents", Search) { Prepare = WriteMany },
        new("previews", "30 previews of a restore of 200 MB", PreviewRestores) { Prepare = DeleteLarge },
        new("openapi", "50 clients that ask for swagger.json", (leader, end) => Ask(50, leader, "/swagger/v1/swagger.json", reads: true, end)),
        new("status", "50 clients that ask for the cluster's status", (leader, end) => Ask(50, leader, "/cluster", reads: true, end)),
        new("waits", "5,000 reads that wait for a later position", WaitForLaterPosition),
    ];

    /// <summary>The loads run one after the other.</summary>
    private static string _emptiedAt = "";

    private static async Task WriteLarge(ReplicaProcess leader)
    {
        for (var i = 0; i < DocumentsOnPage; i++)
        {
            (await leader.Http.Put($"/v1/large/d{i}", $$"""{"x":"{{new string('x', 1_000_000)}}"}""")).Succeeded();
        }
    }

    private static async Task DeleteMany(ReplicaProcess leader)
    {
        await WriteMany(leader);
        await Empty(leader, "many");
    }

    /// <summary>All filters but the last match, at their last path.</summary>
    private static Task Search(ReplicaProcess leader, CancellationToken end)
    {
        var paths = string.Join(',', Enumerable.Range(0, 15).Select(i => $"p{i}").Append(".id"));
        var filters = Enumerable.Range(0, 15).Select(i => $"[{paths}][like]={(i < 14 ? 'd' : 'x')}");
        return Ask(8, leader, $"/v1/many?{string.Join('&', filters)}", reads: true, end);
    }

    private static async Task WriteMany(ReplicaProcess leader)
    {
        foreach (var numbers in Enumerable.Range(0, 100_000).Chunk(200))
        {
            var operations = numbers.Select(i => $$"""{"op":"put","collection":"many","id":"d{{i}}","document":{"n":{{i}} } }""");
            (await leader.Http.Ask("POST", "/v1/_batch", $$"""{"operations":[{{string.Join(',', operations)}}]}""")).Succeeded();
        }
    }

    private static async Task DeleteLarge(ReplicaProcess leader)
    {
        for (var i = 0; i < 200; i++)
        {
            (await leader.Http.Put($"/v1/large/d{i}", $$"""{"x":"{{new string('x', 1_000_000)}}"}""")).Succeeded();
        }

        await Empty(leader, "large");
    }

    private static async Task Empty(ReplicaProcess leader, string collection) =>
        _emptiedAt = (await leader.Http.Ask("DELETE", $"/v1/{collection}?all=true")).Succeeded().Header("Replica-At");

    /// <summary>None of the documents existed after the emptying, so each list reads as many as it may.</summary>
    private static Task ListPast(ReplicaProcess leader, CancellationToken end) =>
        Ask(4, leader, $"/v1/many?.at={DateTime.UtcNow:yyyy-MM-ddTHH:mm:ss.fffZ}", reads: true, end);

    private static Task PreviewRestores(ReplicaProcess leader, CancellationToken end) =>
        Ask(30, leader, $"/v1/large/_restore?.at={_emptiedAt}&preview=true&limit=1000", reads: true, end, "POST");

    private static async Task WaitForLaterPosition(ReplicaProcess leader, CancellationToken end)
    {
        var term = (await leader.Http.Get("/v1")).Header("Replica-Position").Split('.')[0]; // a position of another term is refused
        await Ask(5000, leader, $"/v1/large/d0?minPosition={term}.999999999&timeout=60000", reads: true, end);
    }

    /// <summary>So many requests at a time, again and again, each on a connection of its own.</summary>
    /// <param name="reads">Whether responses are read; otherwise connections stay open with what the kernel takes.</param>
    private static Task Ask(int count, ReplicaProcess leader, string path, bool reads, CancellationToken end, string method = "GET")
    {
        var url = new Uri(leader.Url);
        var request = Encoding.ASCII.GetBytes($"{method} {path} HTTP/1.1\r\nContent-Length: 0\r\nHost: {url.Authority}\r\nAccept: {(path.Contains("_changes", StringComparison.Ordinal) ? "text/event-stream" : "*/*")}\r\nConnection: close\r\n\r\n");
        return Task.WhenAll(Enumerable.Range(0, count).Select(async _ =>
        {
            var buffer = new byte[64 * 1024];
            while (!end.IsCancellationRequested)
            {
                try
                {
                    using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
                    socket.ReceiveBufferSize = reads ? socket.ReceiveBufferSize : 4096;
                    await socket.ConnectAsync(url.Host, url.Port, end);
                    await socket.SendAsync(request, end);
                    var isRefused = await socket.ReceiveAsync(buffer.AsMemory(0, 12), end) == 12 && !buffer.AsSpan(0, 12).EndsWith("200"u8);
                    if (!reads && !isRefused)
                    {
                        await Task.Delay(Timeout.InfiniteTimeSpan, end);
                    }

                    while (await socket.ReceiveAsync(buffer, end) > 0)
                    {
                        // Until the response ends.
                    }

                    await Task.Delay(isRefused ? 100 : 0, end);
                }
                catch (Exception error) when (error is SocketException or OperationCanceledException)
                {
                    await Task.WhenAny(Task.Delay(100, end)); // refused or dropped: again
                }
            }
        }));
    }
}
