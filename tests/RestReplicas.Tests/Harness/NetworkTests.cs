namespace RestReplicas.Tests.Harness;

public sealed class NetworkTests
{
    [Fact]
    public async Task A_caller_that_resets_its_connection_during_a_cut_ends_only_that_connection()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var lookedUp = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var network = new Network();
        var target = ((IPEndPoint)server.LocalEndpoint).Port;
        var port = network.AddProxy("server", target, (_, _) => lookedUp.TrySetResult() ? "caller" : null);
        network.Cut("caller", "server");
        using var caller = new TcpClient();
        await caller.ConnectAsync(IPAddress.Loopback, port, Cancelled);
        await lookedUp.Task;
        caller.Client.Close(timeout: 0);

        network.Heal();
        using var forwarded = await server.AcceptSocketAsync(Cancelled);
        await Eventually.Holds(() => forwarded.Poll(TimeSpan.Zero, SelectMode.SelectRead));

        Assert.Null(await Record.ExceptionAsync(async () => await network.DisposeAsync()));
    }
}
