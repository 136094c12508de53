namespace RestReplicas.Tests.Api.Limits;

/// <summary>A node that bears four connections of clients.</summary>
[Tier(Tier.Full)]
public sealed class ConnectionLimitTests : FolderTest
{
    [Fact]
    public async Task At_the_connection_limit_idle_connections_are_closed_and_a_new_connection_gets_429_if_none_is_idle()
    {
        await using var node = await WebNode.StartAlone(Folder, ("Limits:Connections", "4"));
        // All have come once all but four are closed. Before, a request could be taken for one of them.
        var idle = Enumerable.Range(0, 40).Select(_ => new TcpClient()).ToList();
        var ends = idle.ConvertAll(async client =>
        {
            await client.ConnectAsync(new IPEndPoint(IPAddress.Loopback, new Uri(node.Url).Port), Cancelled); // it may be closed before this ends
            await client.GetStream().ReadExactlyAsync(new byte[1], Cancelled);
        });
        await Eventually.Holds(() => ends.Count(end => end.IsFaulted) >= 36, () => string.Join(' ', ends.Select(end => end.Status)));
        (await node.Put("/v1/books/x", "{}")).Is(201);
        await Eventually.Holds(() => ends.Count(end => end.IsFaulted) >= 37);

        // One that was about to be closed may have become a stream, and is not counted.
        var streams = new List<HttpResponseMessage>();
        await Eventually.Holds(
            async () =>
            {
                try
                {
                    streams.Add(await node.Open("/v1/_changes", ("Accept", "text/event-stream")));
                    return streams[^1].StatusCode != HttpStatusCode.OK || streams.Count == 10;
                }
                catch (HttpRequestException)
                {
                    return false; // refused; on a busy machine the connection may close before the response is read
                }
            });

        Assert.InRange(streams.Count, 5, 6);
        Assert.Equal((HttpStatusCode.TooManyRequests, "application/problem+json"), (streams[^1].StatusCode, streams[^1].Content.Headers.ContentType?.MediaType));
        Assert.Contains("Limits:Connections", await streams[^1].Content.ReadAsStringAsync(Cancelled), StringComparison.Ordinal);

        streams.ForEach(stream => stream.Dispose());
        idle.ForEach(client => client.Dispose());
        await Eventually.Holds(async () => (await node.Get("/v1/books/x")).Status == 200);
    }

    /// <summary>On a busy machine a connection may count as idle a little late. It is closed then when others have come.</summary>
    [Fact]
    public async Task At_the_connection_limit_the_longest_idle_connection_is_closed_first()
    {
        await using var node = await WebNode.StartAlone(Folder, ("Limits:Connections", "4"));
        var (clients, ends) = (new List<TcpClient>(), new List<Task>());
        await Eventually.Holds(
            async () =>
            {
                clients.Add(await node.Connect("HEAD /health/live HTTP/1.1\r\nHost: x\r\n\r\n"));
                var reader = new StreamReader(clients[^1].GetStream());
                while (await reader.ReadLineAsync(Cancelled) is { Length: > 0 })
                {
                    // The head of the answer.
                }

                ends.Add(reader.ReadLineAsync(Cancelled).AsTask());
                return ends.Count >= 8 && ends.SkipLast(4).All(end => end.IsCompleted) && !ends.TakeLast(4).Any(end => end.IsCompleted);
            });
        clients.ForEach(client => client.Dispose());
    }
}
