using RestReplicas.Replication.Peers.Transport;

namespace RestReplicas.Tests.Harness;

/// <summary>
/// Writes documents one after the other, until it is stopped, to all nodes in turn, and often over a new connection. It follows redirects,
/// and asks the next node where it cannot connect. Whatever else is not a success is a failure.
/// </summary>
internal sealed class WritingClient : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly HttpClient _http;
    private readonly Task _writing;

    public WritingClient(TestAuthority authority, string? key, params string[] urls)
    {
        (Urls, Key) = (urls, key);
        _http = new(new ConnectErrorHandler(new()
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            PooledConnectionLifetime = TimeSpan.FromMilliseconds(50),
            SslOptions = { CertificateChainPolicy = authority.Trust() },
        }))
        {
            Timeout = Eventually.Limit,
        };
        _writing = Task.Run(Write);
    }

    /// <summary>The nodes' addresses, which may change at any time.</summary>
    public string[] Urls { get; set; }

    /// <summary>Its API key, which may change at any time; null if none is needed.</summary>
    public string? Key { get; set; }

    public int Written { get; private set; }

    public ConcurrentQueue<string> Failures { get; } = [];

    public Task WaitForMoreWrites()
    {
        var before = Written;
        return Eventually.Holds(() => Written >= before + 20 || !Failures.IsEmpty, () => string.Join('\n', Failures));
    }

    public void AssertNoFailures() => Assert.True(Failures.IsEmpty, string.Join('\n', Failures));

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _writing;
        _http.Dispose();
        _stop.Dispose();
    }

    private async Task Write()
    {
        for (var i = 0; !_stop.IsCancellationRequested; i++)
        {
            await Write($"{Urls[i % Urls.Length]}/v1/things/{i}", i);
            await Task.Delay(1, CancellationToken.None);
        }
    }

    private async Task Write(string url, int i)
    {
        for (var hop = 0; hop < 100; hop++)
        {
            try
            {
                using var request = new HttpRequestMessage(HttpMethod.Put, url) { Content = new StringContent("{}", Encoding.UTF8, "application/json") };
                if (Key is { } key)
                {
                    request.Headers.Add("X-Api-Key", key);
                }

                using var answer = await _http.SendAsync(request);
                if (answer.StatusCode != HttpStatusCode.TemporaryRedirect)
                {
                    Written++;
                    if (!answer.IsSuccessStatusCode)
                    {
                        Failures.Enqueue($"{url}: {(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync()}");
                    }

                    return;
                }

                url = answer.Headers.Location!.ToString();
            }
            catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.ConnectionError)
            {
                url = $"{Urls[(i + hop) % Urls.Length]}/v1/things/{i}";
            }
            catch (Exception e)
            {
                Failures.Enqueue($"{url}: {e}");
                return;
            }
        }

        Failures.Enqueue($"{url}: sent around in circles");
    }
}
