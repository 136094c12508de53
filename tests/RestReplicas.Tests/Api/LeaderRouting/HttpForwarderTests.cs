using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using RestReplicas.Api.LeaderRouting;

namespace RestReplicas.Tests.Api.LeaderRouting;

/// <summary>What a leader is sent on behalf of a client, and what is known where it does not answer.</summary>
public sealed class HttpForwarderTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>, IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly WriteOptions Options = new() { ConnectTimeout = Patience };

    private readonly TcpListener _leader = new(IPAddress.Loopback, 0);
    private readonly HttpForwarder _forwarder = new(fixture.Node.Node, Options, new(new(), new())) { MaxSilence = Patience };

    public void Dispose()
    {
        _forwarder.Dispose();
        _leader.Dispose();
    }

    /// <summary>Twice, because nothing of one client's answer may reach the next one.</summary>
    [Fact]
    public async Task Forwarding_copies_requests_and_responses_except_their_hop_by_hop_headers()
    {
        _leader.Start();
        for (var request = 1; request <= 2; request++)
        {
            var context = Request("PUT");
            context.Request.Scheme = "https";
            foreach (var header in (string[])["Accept: a", "Accept: b", "Connection: x-hop", "Content-Encoding: gzip", "Content-Type: b", "Cookie: c", "X-Forwarded-For: 203.0.113.1", "X-Forwarded-Proto: http", "X-Hop: 1"])
            {
                context.Request.Headers.Append(header.Split(": ")[0], header.Split(": ")[1]);
            }

            var sent = Send(context, Patience);
            using var connection = await Answer("307 X\r\nConnection: close, X-Hop\r\nContent-Type: d\r\nContent-Length: 2\r\nLocation: http://127.0.0.1:1/\r\nServer: s\r\nSet-Cookie: e=1\r\nSet-Cookie: f=2\r\nX-Hop: 2\r\n\r\n{}");
            using var reader = new StreamReader(connection.GetStream(), Encoding.ASCII);
            var head = new List<string>();
            while (await reader.ReadLineAsync(Cancelled).AsTask().WaitAsync(Patience, Cancelled) is { Length: > 0 } line)
            {
                head.Add(line);
            }

            Assert.Equal(
                ["Accept: a, b", "Content-Length: 2", "Content-Type: b", "Cookie: c", $"Host: {_leader.LocalEndpoint}", "PUT /v1/books/x HTTP/1.1", $"Replica-Forwarded-By: {fixture.Node.Name}", "X-Forwarded-For: 192.0.2.7", "X-Forwarded-Proto: https"],
                head.Order(StringComparer.Ordinal));
            await _forwarder.CopyResponse((await sent).Response!, context);
            Assert.Equal((307, "{}"), (context.Response.StatusCode, Encoding.ASCII.GetString(((MemoryStream)context.Response.Body).ToArray())));
            Assert.Equal(
                ["Content-Length: 2", "Content-Type: d", "Location: http://127.0.0.1:1/", "Set-Cookie: e=1,f=2", $"Via: 1.1 {fixture.Node.Name}"],
                context.Response.Headers.Select(header => $"{header.Key}: {header.Value}").Order(StringComparer.Ordinal));
        }
    }

    /// <summary>What was not sent to the client yet can be asked for again.</summary>
    [Theory]
    [InlineData("PUT", 100_000, false)]
    [InlineData("GET", 65_536, false)]
    [InlineData("GET", 65_537, true)]
    public async Task A_truncated_response_from_the_leader_is_not_relayed_unless_it_is_a_GET_response_over_64_KiB(
        string method, int length, bool isPassedOn)
    {
        _leader.Start();
        var sent = Send(Request(method), Patience);
        using var connection = await Answer($"200 OK\r\nContent-Length: {length}\r\n\r\n[{{}}");
        connection.Client.Shutdown(SocketShutdown.Send);

        var (response, wasSent) = await sent;
        Assert.Equal((isPassedOn, true), (response is not null, wasSent));
    }

    [Fact, Tier(Tier.Full)]
    public async Task Forwarding_times_out_if_the_leader_sends_no_response_or_only_a_part()
    {
        _leader.Start();

        var reading = Send(Request("GET"), TimeSpan.FromSeconds(1));
        using var connection = await Answer("200 OK\r\nContent-Length: 4\r\n\r\n[");
        Assert.Equal((null, true), await reading);
        Assert.Equal((null, true), await Send(Request("PUT"), TimeSpan.FromMilliseconds(50)));
        var gone = Request("PUT");
        gone.RequestAborted = new(canceled: true);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Send(gone, Patience));
    }

    [Fact]
    public async Task Forwarding_waits_for_a_leader_that_pauses_during_a_large_response()
    {
        _leader.Start();
        var context = Request("GET");
        var sent = Send(context, Patience);
        using var connection = await Answer("200 OK\r\nContent-Length: 100000\r\n\r\n[");
        var copying = _forwarder.CopyResponse((await sent).Response!, context);
        await Eventually.Holds(() => context.Response.Body.Length == 1);
        await connection.GetStream().WriteAsync(new byte[99_999], Cancelled);
        await copying.WaitAsync(Patience, Cancelled);
        Assert.Equal(100_000, context.Response.Body.Length);
    }

    /// <summary>A list that is too long to be held back until it is whole.</summary>
    [Fact]
    public async Task The_client_connection_is_aborted_if_the_leader_stalls_during_a_large_response()
    {
        _leader.Start();
        using var forwarder = new HttpForwarder(fixture.Node.Node, Options, new(new(), new()))
        {
            MaxSilence = TimeSpan.FromMilliseconds(50),
        };
        var context = Request("GET");
        var connectionToClient = new Connection();
        context.Features.Set<IHttpRequestLifetimeFeature>(connectionToClient);
        var sent = forwarder.Send(context, $"http://{_leader.LocalEndpoint}/v1/books", default, Patience, Cancelled);
        using var connection = await Answer("200 OK\r\nContent-Length: 100000\r\n\r\n[{}");

        await forwarder.CopyResponse((await sent).Response!, context).WaitAsync(Patience, Cancelled);

        Assert.Equal((3, true), (context.Response.Body.Length, connectionToClient.IsAborted));
    }

    private static DefaultHttpContext Request(string method) =>
        new() { Connection = { RemoteIpAddress = IPAddress.Parse("192.0.2.7") }, Request = { Method = method }, Response = { Body = new MemoryStream() } };

    private Task<(HttpResponseMessage? Response, bool WasSent)> Send(HttpContext context, TimeSpan limit) =>
        _forwarder.Send(context, $"http://{_leader.LocalEndpoint}/v1/books/x", "{}"u8.ToArray(), limit).WaitAsync(Patience, Cancelled);

    private async Task<TcpClient> Answer(string response)
    {
        var connection = await _leader.AcceptTcpClientAsync(Cancelled).AsTask().WaitAsync(Patience, Cancelled);
        await connection.GetStream().WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {response}"), Cancelled);
        return connection;
    }

    private sealed class Connection : IHttpRequestLifetimeFeature
    {
        public CancellationToken RequestAborted { get; set; }

        public bool IsAborted { get; private set; }

        public void Abort() => IsAborted = true;
    }
}
