namespace RestReplicas.Tests.Harness;

public sealed class NetworkTests
{
    [Fact]
    public async Task A_cut_holds_only_the_node_that_the_first_request_names_and_delivers_its_bytes_later()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        await using var network = new Network();
        var port = network.AddProxy("server", ((IPEndPoint)server.LocalEndpoint).Port);
        network.Cut("n1", "server");

        using var held = await Call(port, "n1");
        using var passing = await Call(port, "n10");

        Assert.Equal(RequestOf("n10"), await Accept(server));
        Assert.False(server.Pending());
        network.Heal();
        Assert.Equal(RequestOf("n1"), await Accept(server));
    }

    [Fact]
    public async Task A_caller_that_resets_its_connection_during_a_cut_ends_only_that_connection()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var network = new Network();
        var port = network.AddProxy("server", ((IPEndPoint)server.LocalEndpoint).Port, "caller");
        network.Cut("caller", "server");
        using var caller = new TcpClient();
        await caller.ConnectAsync(IPAddress.Loopback, port, Cancelled);
        caller.Client.Close(timeout: 0);

        network.Heal();
        using var forwarded = await server.AcceptSocketAsync(Cancelled);
        await Eventually.Holds(() => forwarded.Poll(TimeSpan.Zero, SelectMode.SelectRead));

        Assert.Null(await Record.ExceptionAsync(async () => await network.DisposeAsync()));
    }

    private static byte[] RequestOf(string node) => Encoding.ASCII.GetBytes($"GET / HTTP/1.1\r\nReplica-From: {node}\r\n\r\n");

    /// <summary>Sends a request byte by byte.</summary>
    private static async Task<TcpClient> Call(int port, string node)
    {
        var caller = new TcpClient { NoDelay = true };
        await caller.ConnectAsync(IPAddress.Loopback, port, Cancelled);
        foreach (var piece in RequestOf(node).Chunk(1))
        {
            await caller.Client.SendAsync(piece, Cancelled);
        }

        return caller;
    }

    private static async Task<byte[]> Accept(TcpListener server)
    {
        using var forwarded = await server.AcceptSocketAsync(Cancelled);
        return (await RequestHead.Receive(forwarded, Cancelled)).Bytes;
    }
}
