namespace RestReplicas.Harness.Servers;

/// <summary>An HTTP server on 127.0.0.1 that answers as a test says.</summary>
internal sealed class WebServer : IAsyncDisposable
{
    private readonly HttpListener _listener = new();
    private readonly Task _running;

    /// <param name="serve">Writes the response, which is then closed; it is aborted if the client or another server has left.</param>
    public WebServer(Func<HttpListenerContext, Task> serve)
    {
        _listener.Prefixes.Add(Url + "/");
        _listener.Start();
        _running = Listen(serve);
    }

    public string Url { get; } = $"http://127.0.0.1:{Ports.Free()}";

    public async ValueTask DisposeAsync()
    {
        _listener.Stop();
        await _running;
        _listener.Prefixes.Clear(); // else it binds its port once more to give it back, and another one may have it
        _listener.Close();
    }

    private async Task Listen(Func<HttpListenerContext, Task> serve)
    {
        var serving = new List<Task>();
        try
        {
            while (true)
            {
                var context = await _listener.GetContextAsync();
                serving.RemoveAll(t => t.IsCompleted);
                serving.Add(Task.Run(() => Serve(context, serve)));
            }
        }
        catch (Exception error) when (error is HttpListenerException or ObjectDisposedException or InvalidOperationException)
        {
            await Task.WhenAll(serving);
        }
    }

    private static async Task Serve(HttpListenerContext context, Func<HttpListenerContext, Task> serve)
    {
        try
        {
            await serve(context);
            context.Response.Close();
        }
        catch (Exception error) when (error is HttpRequestException or HttpListenerException or IOException or ObjectDisposedException or InvalidOperationException)
        {
            context.Response.Abort();
        }
    }
}
