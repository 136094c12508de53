using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;
using RestReplicas.Api.Limits;

namespace RestReplicas.Tests.Api.Limits;

public class PeerConnectionsTests
{
    private readonly ConnectionLimit _connections = new(most: 2);

    [Fact]
    public async Task At_the_connection_limit_unauthenticated_connections_are_closed_and_peer_connections_stay()
    {
        var peer = new Connection(_connections, isAuthenticated: true);
        var stranger = new Connection(_connections, isAuthenticated: false);

        var other = new Connection(_connections, isAuthenticated: true);
        Assert.Equal((false, true), (peer.WasClosed, stranger.WasClosed));
        await stranger.End();

        await new Connection(_connections, isAuthenticated: true).Served; // refused at once: both places are a peer's
        Assert.Equal((false, false), (peer.WasClosed, other.WasClosed));

        await other.End();
        Assert.False(new Connection(_connections, isAuthenticated: true).Served.IsCompleted);
    }

    [Fact]
    public void Listeners_on_the_same_port_are_distinguished_by_IP_address()
    {
        var accepted = new ConnectionLimit(1);
        accepted.AddListener(new IPEndPoint(IPAddress.Parse("192.0.2.1"), 80));

        Assert.True(accepted.HasListener(new IPEndPoint(IPAddress.Parse("192.0.2.1"), 80)));
        Assert.False(accepted.HasListener(new IPEndPoint(IPAddress.Parse("192.0.2.2"), 80)));
    }

    /// <summary>A connection that stays open until its end is asked for.</summary>
    private sealed class Connection : DefaultConnectionContext
    {
        private readonly TaskCompletionSource _end = new();

        public Connection(ConnectionLimit connections, bool isAuthenticated) =>
            Served = connections.Serve(
                this,
                connection =>
                {
                    var open = connection.Features.GetRequiredFeature<OpenConnection>();
                    open.IsAuthenticated = isAuthenticated;
                    return open.IsRefused ? Task.CompletedTask : _end.Task;
                });

        public Task Served { get; }

        public bool WasClosed { get; private set; }

        public override void Abort(ConnectionAbortedException abortReason) => WasClosed = true;

        public Task End()
        {
            _end.SetResult();
            return Served;
        }
    }
}
