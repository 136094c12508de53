namespace RestReplicas.Clients.Tests;

/// <summary>Answers everything with an empty page, under whatever name it is asked. What the page does, its test says.</summary>
internal sealed class EmptySite : IAsyncDisposable
{
    private static readonly byte[] Page = "HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nContent-Length: 15\r\nConnection: close\r\n\r\n<!doctype html>"u8.ToArray();

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Task _serving;

    public EmptySite()
    {
        _listener.Start();
        _serving = Serve();
    }

    /// <summary>Its address under a name that stands for this machine.</summary>
    public string UrlFor(string host) =>
        string.Create(CultureInfo.InvariantCulture, $"http://{host}:{((IPEndPoint)_listener.LocalEndpoint).Port}/");

    public async ValueTask DisposeAsync()
    {
        _listener.Dispose();
        await _serving;
    }

    private async Task Serve()
    {
        var buffer = new byte[16 * 1024];
        while (true)
        {
            try
            {
                using var client = await _listener.AcceptTcpClientAsync();
                if (await client.GetStream().ReadAsync(buffer) > 0)
                {
                    await client.GetStream().WriteAsync(Page);
                }
            }
            catch (IOException)
            {
                // The browser thought better of it.
            }
            catch (Exception e) when (e is SocketException or InvalidOperationException)
            {
                return; // the listener was disposed, during the wait for a connection or before it
            }
        }
    }
}
