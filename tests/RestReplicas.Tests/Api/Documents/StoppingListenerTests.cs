using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using RestReplicas.Api.Hosting;

namespace RestReplicas.Tests.Api.Documents;

public sealed class StoppingListenerTests
{
    /// <summary>The server closes connections once its listener says that it has ended.</summary>
    [Fact]
    public async Task When_the_door_is_closed_those_inside_still_have_a_moment_to_ask()
    {
        var farewell = new ConnectionListenerFactory(Options.Create(new SocketTransportOptions()), new(), new(), NullLoggerFactory.Instance);
        await using var listener = await farewell.BindAsync(new IPEndPoint(IPAddress.Loopback, 0), Cancelled);
        var began = TimeProvider.System.GetTimestamp();

        await listener.UnbindAsync(Cancelled);

        Assert.True(TimeProvider.System.GetElapsedTime(began) > TimeSpan.FromMilliseconds(100));
        using var late = new TcpClient();
        await Assert.ThrowsAsync<SocketException>(() => late.ConnectAsync((IPEndPoint)listener.EndPoint, Cancelled).AsTask());
    }
}
