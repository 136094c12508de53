using RestReplicas.Replication.Peers.Transport;

namespace RestReplicas.Cluster.Tests.Constraints;

/// <summary>Sends a request with an idempotency key to one node after the other, until its outcome is known.</summary>
internal sealed class RetryingClient(TestCluster cluster) : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly HttpClient _http = new(new ConnectErrorHandler(new() { UseProxy = false, UseCookies = false }));
    private int _turn;

    public async Task<Reply> Ask(string method, string path, string? json = null)
    {
        var key = Guid.NewGuid().ToString();
        var waited = Stopwatch.StartNew();
        while (true)
        {
            var node = cluster.Nodes[Interlocked.Increment(ref _turn) % cluster.Nodes.Count];
            var reply = await TrySend(method, node.Url + path, json, key);
            if (reply is { Status: < HttpStatusCode.InternalServerError and not HttpStatusCode.TooManyRequests })
            {
                return reply;
            }

            Assert.True(waited.Elapsed < Eventually.Limit, $"{method} {path}: {reply?.Text}");
            await Task.Delay(Pause, TestContext.Current.CancellationToken);
        }
    }

    /// <summary>Sends a request, and again with each <c>next</c> as its cursor.</summary>
    public async Task<List<Reply>> AskAllPages(string method, string path)
    {
        var pages = new List<Reply> { await Ask(method, path) };
        while (pages[^1].Json.GetProperty("next").GetString() is { } next)
        {
            pages.Add(await Ask(method, $"{path}&cursor={next}"));
        }

        return pages;
    }

    public void Dispose() => _http.Dispose();

    private async Task<Reply?> TrySend(string method, string url, string? json, string key)
    {
        try
        {
            return await _http.Ask(method, url, json, ("Idempotency-Key", method == "GET" ? null : key));
        }
        catch (Exception error) when (error is HttpRequestException or TaskCanceledException { InnerException: TimeoutException })
        {
            return null;
        }
    }
}
