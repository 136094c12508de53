using System.Net.Http.Json;
using RestReplicas.Replication.Peers.Headers;
using RestReplicas.Replication.Peers.Reports;
using RestReplicas.Replication.Peers.Transport;
using RestReplicas.Replication.Peers.Wire;
using RestReplicas.Tests.Replication.Peers;

namespace RestReplicas.Tests.Api.Peers;

/// <summary>The peer listener of a real node, over real HTTP.</summary>
public sealed class PeerListenerTests : FolderTest, IAsyncLifetime
{
    private const string Secret = "a secret of this cluster";

    /// <summary>However long it takes, it sends no body that is not asked for.</summary>
    private readonly HttpClient _http = new(new SocketsHttpHandler { Expect100ContinueTimeout = TimeSpan.FromMinutes(1) });
    private WebNode _node = null!;

    public async ValueTask InitializeAsync()
    {
        _node = Own(await WebNode.Start("n1", Folder, WebNode.Voters(3), ("Cluster:Secret", Secret)));
        Own(_http);
        _http.BaseAddress = new(_node.Status.Address.PeerUrl);
    }

    [Fact]
    public async Task A_peer_request_with_the_cluster_secret_is_answered()
    {
        var answer = await Post("/peer/pre-vote", Messages.Requests["pre-vote"], Secret);

        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        var response = WireFormat.DecodeResponse(await answer.Content.ReadAsByteArrayAsync(Cancelled));
        Assert.Equal(_node.Status.Disk, Assert.IsType<VoteResponse>(response).Header.Disk);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("a secret of another cluster")]
    [InlineData(Secret + " ")]
    [InlineData("ein ähnliches Geheimnis")]
    public async Task A_peer_request_without_the_right_cluster_secret_gets_401_on_every_path(string? secret)
    {
        var answer = await Post("/peer/pre-vote", Messages.Requests["pre-vote"], secret);
        Assert.Equal(HttpStatusCode.Unauthorized, answer.StatusCode);

        foreach (var path in (string[])[PeerRoutes.Status, "/peer/entries/1.1", PeerRoutes.Snapshot(Guid.Empty), "/v1/books/edda", "/not-there"])
        {
            using var other = await Get(path, secret);
            Assert.Equal(HttpStatusCode.Unauthorized, other.StatusCode);
        }

        await _node.Until(status => status.LastError.ContainsAll(" n2", "127.0.0.1", "Cluster:Secret"));
    }

    [Fact]
    public async Task The_public_listener_answers_peer_routes_with_404()
    {
        var host = new Uri(_node.Status.Address.PeerUrl).Authority;

        using var answer = await Ask(new(HttpMethod.Get, $"{_node.Url}/peer/status") { Headers = { Host = host } }, Secret);

        Assert.Equal(HttpStatusCode.NotFound, answer.StatusCode);
    }

    [Fact]
    public async Task A_peer_message_that_is_malformed_or_on_the_wrong_route_gets_400()
    {
        using var wrong = await Post("/peer/vote", Messages.Requests["heartbeat"], Secret);
        Assert.Equal(HttpStatusCode.BadRequest, wrong.StatusCode);
        Assert.Equal("a AppendRequest on /peer/vote", await wrong.Content.ReadAsStringAsync(Cancelled));

        using var garbage = await Post("/peer/vote", new ByteArrayContent("hello world"u8.ToArray()), Secret);
        Assert.Equal(HttpStatusCode.BadRequest, garbage.StatusCode);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_peer_message_at_the_size_limit_is_read_and_one_more_byte_gets_413()
    {
        await using var small = await WebNode.Start(
            "n1", Path.Combine(Folder, "small"), WebNode.Voters(1),
            ("Replication:MessageBytes", "1048576"), ("Replication:BatchBytes", "65536"), ("Documents:MaxBytes", "65536"), ("Documents:MaxBatchBytes", "65536"));

        Assert.Equal(HttpStatusCode.BadRequest, await Append(1_048_576)); // it was read, and says nothing
        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, await Append(1_048_577));

        async Task<HttpStatusCode> Append(int size)
        {
            var (url, body) = (new Uri(new(small.Status.Address.PeerUrl), "/peer/append"), new ByteArrayContent(new byte[size]));
            using var answer = await Ask(new(HttpMethod.Post, url) { Content = body, Headers = { ExpectContinue = true } }, secret: "");
            return answer.StatusCode;
        }
    }

    [Fact]
    public async Task The_peer_status_has_the_nodes_name_disk_id_voters_and_lease_state()
    {
        using var answer = await Get("/peer/status", Secret);

        var status = await answer.Content.ReadFromJsonAsync<PeerStatus>(Cancelled);

        Assert.Equal("n1", status!.Name);
        Assert.Equal(_node.Status.Disk.ToString(), status.Disk);
        Assert.Equal(["n1", "n2", "n3"], status.ConfiguredVoters);
        Assert.Equal("not-configured", status.Lease);
    }

    [Fact]
    public async Task The_peer_probe_reports_ConnectionRefused_for_a_closed_port_and_Success_for_an_open_port()
    {
        Assert.Equal(SocketError.ConnectionRefused, await PeerProbe.Connect(new($"http://127.0.0.1:{Ports.Free()}"), TimeSpan.FromSeconds(60)));
        Assert.Equal(SocketError.Success, await PeerProbe.Connect(_http.BaseAddress!, TimeSpan.FromSeconds(60)));
    }

    /// <summary>The name is longer than names may be, so nobody is asked for it.</summary>
    [Fact]
    public async Task The_peer_probe_does_not_report_a_DNS_failure_as_ConnectionRefused()
    {
        var nowhere = new Uri($"peer://{new string('n', 64)}:9081");
        await Assert.ThrowsAsync<SocketException>(() => Dns.GetHostAddressesAsync(nowhere.DnsSafeHost, Cancelled));

        Assert.NotEqual(SocketError.ConnectionRefused, await PeerProbe.Connect(nowhere, TimeSpan.FromSeconds(60)));
    }

    private Task<HttpResponseMessage> Get(string path, string? secret) => Ask(new(HttpMethod.Get, path), secret);

    private Task<HttpResponseMessage> Post(string path, Request message, string? secret) =>
        Post(path, new ReadOnlyMemoryContent(WireFormat.Encode(message)), secret);

    private Task<HttpResponseMessage> Post(string path, HttpContent content, string? secret) =>
        Ask(new(HttpMethod.Post, path) { Content = content }, secret);

    private async Task<HttpResponseMessage> Ask(HttpRequestMessage request, string? secret)
    {
        using (request)
        {
            request.Headers.Add("Replica-From", "n2");
            request.Headers.Add("Replica-Level", $"{ClusterLevel.OldestServed}");
            if (secret is not null)
            {
                new PeerSecret(secret).Show(request);
            }

            return await _http.SendAsync(request, Cancelled);
        }
    }
}
