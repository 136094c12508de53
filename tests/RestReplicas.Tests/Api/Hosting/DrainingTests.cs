using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using RestReplicas.Api.Hosting;
using RestReplicas.Api.Limits;

namespace RestReplicas.Tests.Api.Hosting;

/// <summary>
/// A node that stops answers a request or refuses its connection. Otherwise the client cannot know whether a write happened.
/// </summary>
[Tier(Tier.Full)]
public sealed class DrainingTests : FolderTest
{
    private const string Probe = "HEAD /health/live HTTP/1.1\r\nHost: localhost\r\n\r\n";

    /// <summary>Shorter than Kestrel's keep-alive timeout, which would close a connection too.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly WatchedClock _clock = new();

    [Fact]
    public async Task A_draining_node_refuses_new_connections_and_answers_open_ones_with_Connection_close()
    {
        var node = await StartNode();
        using var client = await node.Connect(Probe);
        Assert.DoesNotContain("Connection: close", await ReadHead(client));

        _ = StopServer(node);

        await AssertRefused(new Uri(node.Url).Port);
        await Send(client, Probe);
        var head = await ReadHead(client);
        Assert.Equal("HTTP/1.1 200 OK", head[0]);
        Assert.Contains("Connection: close", head);
    }

    [Fact]
    public async Task A_request_in_progress_at_shutdown_is_answered_with_Connection_close()
    {
        var node = await StartNode();
        using var client = await node.Connect(
            "PUT /v1/books/x HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
            + "Content-Length: 2\r\nExpect: 100-continue\r\n\r\n");
        Assert.Equal(["HTTP/1.1 100 Continue"], await ReadHead(client));

        _ = StopServer(node);

        await Send(client, "{}");
        Assert.Contains("Connection: close", await ReadHead(client));
    }

    /// <summary>Two of four voters are no majority, so the leader confirms nothing.</summary>
    [Fact]
    public async Task A_follower_that_is_shutting_down_redirects_linearizable_reads_instead_of_confirming_them()
    {
        await using var cluster = await WebCluster.Start(4, WebNode.KeepsLeading);
        var leader = await cluster.Leader();
        var followers = cluster.Nodes.Where(node => node != leader).ToList();
        await cluster.Kill(followers[1].Name);
        await cluster.Kill(followers[2].Name);
        var stopping = followers[0];
        var waiting = stopping.Node.ConfirmRead(TimeSpan.FromDays(1), Cancelled);

        await stopping.Node.Drain();

        Assert.Null(await waiting.WaitAsync(Patience, Cancelled));
        var answer = await Eventually.NotNull( // 503 while heartbeats are overdue
            async () => await stopping.Get("/v1/books/x?consistency=linearizable") is { Status: not 503 } other ? other : null,
            () => "the node names its leader");
        Assert.StartsWith(leader.Url, answer.Is(307)["Location"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stopping_node_still_names_the_leader_whose_heartbeats_it_has_shut_out()
    {
        var own = (await StartNode()).Node.Status;
        var leader = new NodeAddress("http://n2:8081", "http://n2:9081");
        var view = own.View with { Role = Role.Follower, LeaderAddress = leader, LeaderHeard = false, LeaderOverdue = true };
        var silent = own with { View = view, LeaderKnownAt = own.At - TimeSpan.FromSeconds(1) };
        var stopping = silent with { Draining = true };

        Assert.Null(silent.LeaderElsewhere);
        Assert.Equal(leader, stopping.LeaderElsewhere);
        Assert.Null((stopping with { LeaderKnownAt = own.At - TimeSpan.FromSeconds(3) }).LeaderElsewhere);
    }

    /// <summary>HttpClient keeps such a connection if another one became free for the request that opened it.</summary>
    [Fact]
    public async Task A_draining_node_waits_for_the_first_request_of_a_new_connection_and_answers_it()
    {
        var node = await StartNode();
        using var client = await node.Connect("");
        var stopping = StopServer(node);

        _clock.Elapsed = ConnectionListenerFactory.MinDrainTime;
        var reads = _clock.Reads;
        await Eventually.Holds(() => _clock.Reads > reads + 3 || stopping.IsCompleted);

        await Send(client, Probe);
        Assert.Contains("HTTP/1.1 200 OK", await ReadHead(client));
        await stopping.WaitAsync(Patience, Cancelled);
    }

    [Fact]
    public async Task A_connection_that_sends_no_request_is_closed_after_the_maximum_drain_time()
    {
        var node = await StartNode();
        using var client = await node.Connect("");
        using var later = await node.Connect(Probe);
        await ReadHead(later); // connections are accepted in order
        var stopping = StopServer(node);

        _clock.Elapsed = ConnectionListenerFactory.MaxDrainTime;

        Assert.Empty(await ReadHead(client));
        await stopping.WaitAsync(Patience, Cancelled);
    }

    [Fact]
    public async Task A_connection_that_is_idle_after_a_request_does_not_delay_shutdown()
    {
        var node = await StartNode();
        using var client = await node.Connect(Probe);
        await ReadHead(client);
        var stopping = StopServer(node);

        _clock.Elapsed = ConnectionListenerFactory.MinDrainTime;

        Assert.Empty(await ReadHead(client));
        await stopping.WaitAsync(Patience, Cancelled);
    }

    [Fact]
    public async Task A_connection_in_the_listen_backlog_is_still_accepted_while_draining()
    {
        Needs.Linux("refuse new connections and keep the queue");
        var factory = new ConnectionListenerFactory(Options.Create(new SocketTransportOptions()), new(), new(), NullLoggerFactory.Instance);
        factory.Time = _clock;
        var port = Ports.Free();
        await using var listener = await factory.BindAsync(new IPEndPoint(IPAddress.Loopback, port), Cancelled);
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, port, Cancelled);
        await Send(client, Probe);

        var unbinding = listener.UnbindAsync(Cancelled).AsTask();
        _clock.Elapsed = ConnectionListenerFactory.MinDrainTime;
        var reads = _clock.Reads;
        await Eventually.Holds(() => _clock.Reads > reads + 1 || unbinding.IsCompleted);

        await AssertRefused(port);
        await using var accepted = await listener.AcceptAsync(Cancelled);
        Assert.NotNull(accepted);
        var received = await accepted.Transport.Input.ReadAtLeastAsync(Probe.Length, Cancelled);
        Assert.Equal(Probe, Encoding.ASCII.GetString(received.Buffer));
        _clock.Elapsed = ConnectionListenerFactory.MaxDrainTime;
        await unbinding;
    }

    /// <summary>On a busy machine, the time for draining may be over before the node gets to read.</summary>
    [Fact]
    public async Task A_draining_node_waits_for_a_connection_whose_request_bytes_have_not_been_read_yet()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)listener.LocalEndpoint, Cancelled);
        using var socket = await listener.AcceptSocketAsync(Cancelled);
        await using var context = new DefaultConnectionContext();
        context.Features.Set<IConnectionSocketFeature>(new SocketFeature(socket));
        var connection = new OpenConnection(context);
        var request = new DefaultHttpContext();
        request.Features.Set(connection);
        await OpenConnection.Track(request, _ => Task.CompletedTask);
        Assert.False(connection.ExpectsRequest);

        await Send(client, Probe);

        await Eventually.Holds(() => connection.ExpectsRequest);
    }

    /// <summary>Stops only the server, so that the host's time limit does not apply.</summary>
    private static Task StopServer(WebNode node) => node.Services.GetRequiredService<IServer>().StopAsync(Cancelled);

    private static async Task Send(TcpClient client, string text) =>
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(text), Cancelled);

    /// <summary>The status line and the headers of the next response; none if the connection ends.</summary>
    private static async Task<List<string>> ReadHead(TcpClient client)
    {
        using var reader = new StreamReader(client.GetStream(), leaveOpen: true);
        var lines = new List<string>();
        while (await reader.ReadLineAsync(Cancelled).AsTask().WaitAsync(Patience, Cancelled) is { Length: > 0 } line)
        {
            lines.Add(line);
        }

        return lines;
    }

    private static async Task AssertRefused(int port)
    {
        using var late = new TcpClient();
        var error = await Assert.ThrowsAsync<SocketException>(() => late.ConnectAsync(IPAddress.Loopback, port, Cancelled).AsTask());
        Assert.Equal(SocketError.ConnectionRefused, error.SocketErrorCode);
    }

    private async Task<WebNode> StartNode()
    {
        var node = Own(await WebNode.StartAlone(Folder));
        node.Services.GetRequiredService<ConnectionListenerFactory>().Time = _clock;
        Own(_clock);
        return node;
    }

    private sealed record SocketFeature(Socket Socket) : IConnectionSocketFeature;

    /// <summary>Stands still until a test sets it, and counts how often it is read. Disposing it ends the draining.</summary>
    private sealed class WatchedClock : TimeProvider, IDisposable
    {
        private int _reads;

        public TimeSpan Elapsed { get; set; }

        public int Reads => Volatile.Read(ref _reads);

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp()
        {
            Interlocked.Increment(ref _reads);
            return Elapsed.Ticks;
        }

        public void Dispose() => Elapsed = ConnectionListenerFactory.MaxDrainTime;
    }
}
