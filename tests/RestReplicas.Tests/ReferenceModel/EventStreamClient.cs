using System.Net.ServerSentEvents;

namespace RestReplicas.Tests.ReferenceModel;

/// <summary>A page that stays open in a browser: it receives changes as they come, and connects again when its connection ends.</summary>
internal sealed class EventStreamClient : IAsyncDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly CancellationTokenSource _closed = new();
    private readonly HttpClient _http = new();
    private readonly Task _reading;

    public EventStreamClient(string url, string since) => _reading = Task.Run(() => Read(url, since));

    /// <summary>What it has received, and nobody has checked.</summary>
    public ConcurrentQueue<SseItem<string>> Received { get; } = [];

    private async Task Read(string url, string last)
    {
        while (!_closed.IsCancellationRequested)
        {
            try
            {
                using var request = new HttpRequestMessage(HttpMethod.Get, $"{url}/v1/_changes?include=document") { Headers = { { "Accept", "text/event-stream" }, { "Last-Event-ID", last } } };
                using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, _closed.Token);
                await foreach (var item in SseParser.Create(await response.EnsureSuccessStatusCode().Content.ReadAsStreamAsync(_closed.Token)).EnumerateAsync(_closed.Token))
                {
                    last = item.EventId ?? last;
                    Received.Enqueue(item);
                }
            }
            catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
            {
                await Task.Delay(Pause, CancellationToken.None); // its node is restarted
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _closed.CancelAsync();
        await _reading;
        _http.Dispose();
        _closed.Dispose();
    }
}
