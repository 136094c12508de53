using RestReplicas.Replication.Peers.Transport;

namespace RestReplicas.Tests.Replication.Peers;

public sealed class ConnectErrorHandlerTests
{
    [Fact]
    public async Task A_connection_reset_right_after_connecting_is_reported_as_ConnectionError()
    {
        var cancelled = TestContext.Current.CancellationToken;
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var http = new HttpClient(new ConnectErrorHandler(new()
        {
            UseProxy = false,
            ConnectCallback = async (context, stop) =>
            {
                var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
                await socket.ConnectAsync(context.DnsEndPoint, stop);
                using (var other = await listener.AcceptSocketAsync(stop))
                {
                    other.LingerState = new(enable: true, seconds: 0); // resets it
                }

                socket.Poll(Eventually.Limit, SelectMode.SelectRead);
                return new NetworkStream(socket, ownsSocket: true);
            },
        }));

        var error = await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync(new Uri($"http://{listener.LocalEndpoint}/"), cancelled));

        // Windows still knows the remote address after a reset, so the request fails later, when it is sent.
        if (!CurrentSystem.IsWindows)
        {
            Assert.Equal(HttpRequestError.ConnectionError, error.HttpRequestError);
        }
    }
}
