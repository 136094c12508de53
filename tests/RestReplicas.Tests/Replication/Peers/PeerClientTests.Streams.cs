using RestReplicas.Replication.Peers.Streams;
using RestReplicas.Replication.Peers.Wire;

namespace RestReplicas.Tests.Replication.Peers;

/// <summary>Batches on a stream, whose follower is the test.</summary>
public sealed partial class PeerClientTests
{
    private static AppendResponse Matched => (AppendResponse)Messages.Responses["matched"];

    [Fact]
    public async Task Batches_follow_each_other_on_a_stream_and_get_their_own_responses()
    {
        using var follower = await OpenStream();
        await StreamBatches(follower, count: 3);

        for (var sequence = 1; sequence <= 3; sequence++)
        {
            var response = Matched with { Wall = sequence };
            await Respond(follower, response);
            Assert.Equal(new ResponseReceived(Peer, sequence, response), Next());
        }

        Assert.Empty(_wire.Sent);
    }

    /// <summary>The circuit breaker would open after four failures, and its clock is stopped.</summary>
    [Fact]
    public async Task When_a_stream_breaks_only_its_oldest_batch_is_retried_and_counts_for_the_circuit_breaker()
    {
        _wire.Answer = _ => Ok(Matched);
        using var follower = await OpenStream();
        await StreamBatches(follower, count: 50);
        await Respond(follower, Matched);
        Assert.Equal(new ResponseReceived(Peer, 1, Matched), Next());

        follower.Close();

        var results = Enumerable.Range(2, 49).Select(_ => Next()).ToHashSet();
        Assert.Equal([new ResponseReceived(Peer, 2, Matched), .. Enumerable.Range(3, 48).Select(n => new RequestFailed(Peer, n))], results);
        Assert.Single(_wire.Sent);
    }

    [Fact]
    public async Task A_leader_that_steps_down_cancels_all_batches_on_its_stream()
    {
        using var follower = await OpenStream();
        await StreamBatches(follower, count: 3);

        _client.CancelBatches();

        Assert.All([Next(), Next(), Next()], result => Assert.IsType<RequestFailed>(result));
        Assert.Empty(_wire.Sent);
    }

    [Fact]
    public void A_batch_that_follows_others_is_never_posted()
    {
        StartBatch(follows: false);
        StartBatch(follows: true);

        Assert.Equal(new RequestFailed(Peer, 2), Next());
        Assert.Single(_wire.Sent);
    }

    private static async Task Respond(Stream follower, Response response) =>
        await follower.WriteAsync(StreamProtocol.Frame(WireFormat.EncodeForStream(response).Span), Cancelled);

    private void StartBatch(bool follows) => _client.Send(
        new(Peer, ++_sequence, Heartbeat, Through: 9, follows), append => append with { Entries = [Messages.Entry(8, [])] }, _inputs.Add);

    /// <summary>Sends batches as a replica does, each after the report of the previous one, and lets them arrive.</summary>
    private async Task StreamBatches(Stream follower, int count)
    {
        for (var i = 0; i < count; i++)
        {
            StartBatch(follows: i > 0);
            var message = await StreamProtocol.ReadAsync(follower, int.MaxValue);
            Assert.Equal(new BatchStreamed(Peer, _sequence, Through: 8, StreamProtocol.Frame(message).Length), Next());
        }
    }

    /// <summary>Returns the follower's end.</summary>
    private async Task<NetworkStream> OpenStream()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(listener.LocalEndpoint, Cancelled);
        var follower = new NetworkStream(socket, ownsSocket: true);
        var leader = new NetworkStream(await listener.AcceptSocketAsync(Cancelled), ownsSocket: true);
        leader.Socket.NoDelay = true;
        var slot = _client.StreamTo(Peer)!;
        _ = new LeaderStream(leader, leader.Dispose).Run(opened => slot.Accept(slot.Invitation!, opened), TimeProvider.System);
        await StreamProtocol.ReadAsync(follower, maxBytes: 0);
        await follower.WriteAsync(StreamProtocol.Frame([]), Cancelled);
        await Eventually.Holds(() => slot.Current is not null);
        return follower;
    }
}
