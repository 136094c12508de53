namespace RestReplicas.Tests.Harness;

/// <summary>Asks, and reads no more than the headers of the answer. The kernel takes some megabytes on its behalf (tcp_wmem).</summary>
internal sealed class SlowClient(WebNode node) : IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        UseProxy = false,
        ConnectCallback = async (context, cancelled) =>
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 4096 };
            await socket.ConnectAsync(context.DnsEndPoint, cancelled);
            return new NetworkStream(socket, ownsSocket: true);
        },
    })
    { BaseAddress = new(node.Url) };

    /// <summary>Repeats it until there is room: what another request took is free a moment after its end.</summary>
    public async Task<HttpResponseMessage> Open(string path, CancellationToken cancelled, params (string Name, string Value)[] headers)
    {
        var waiting = Stopwatch.StartNew();
        while (true)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, path);
            Assert.All(headers, header => request.Headers.Add(header.Name, header.Value));
            var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancelled);
            if (response.IsSuccessStatusCode)
            {
                return response;
            }

            Assert.Equal(HttpStatusCode.TooManyRequests, response.StatusCode);
            response.Dispose();
            Assert.True(waiting.Elapsed < Eventually.Limit, $"There is never room for {path}.");
        }
    }

    public void Dispose() => _http.Dispose();
}
