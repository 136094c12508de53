using RestReplicas.Api.Cluster;

namespace RestReplicas.Tests.Api.Http;

/// <summary>Many requests on one connection: the tabs of a browser, or the clients of a gateway.</summary>
[Tier(Tier.Full)]
public sealed class Http2Tests : FolderTest, IAsyncLifetime
{
    private readonly TestAuthority _authority;
    private readonly HttpClient _http;
    private int _connections;
    private WebNode _node = null!;

    public Http2Tests()
    {
        _authority = Own(new TestAuthority(Folder));
        _http = new(new SocketsHttpHandler
        {
            UseProxy = false,
            SslOptions = { CertificateChainPolicy = _authority.Trust() },
            PlaintextStreamFilter = (context, _) =>
            {
                _connections++;
                return new(context.PlaintextStream);
            },
        })
        {
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
    }

    public async ValueTask InitializeAsync()
    {
        _authority.Issue("n1");
        _node = Own(await WebNode.StartAlone(
            Folder, ("Logging:LogLevel:RestReplicas.Api.Cluster", "Warning"), ("Node:PublicListen", $"https://127.0.0.1:{Ports.Free()}"), ("Tls:Certificate", _authority.Certificate("n1")), ("Tls:Key", _authority.Key("n1"))));
        Own(_http);
        _http.BaseAddress = new(_node.Url);
    }

    [Theory]
    [InlineData("/v1", HttpStatusCode.OK)]
    [InlineData("/v1/books/none", HttpStatusCode.NotFound)]
    public async Task A_response_to_HEAD_has_no_body(string path, HttpStatusCode status)
    {
        using var request = new HttpRequestMessage(HttpMethod.Head, path) { Version = HttpVersion.Version20 };
        using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Cancelled);
        using var body = new StreamReader(await response.Content.ReadAsStreamAsync(Cancelled));

        Assert.Equal((status, HttpVersion.Version20, ""), (response.StatusCode, response.Version, await body.ReadToEndAsync(Cancelled)));
        Assert.Contains("json", response.Content.Headers.ContentType!.MediaType, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stalled_request_body_gets_408_without_ending_other_requests_on_the_HTTP_2_connection()
    {
        var waiting = _http.GetAsync("/v1/slow/_changes?wait=60000", Cancelled);
        using var slow = new Stalled { Headers = { ContentType = new("application/json") } };
        using var refused = await _http.PutAsync("/v1/slow/x", slow, Cancelled);
        Assert.Equal(HttpStatusCode.RequestTimeout, refused.StatusCode);
        Assert.Contains("Writes:MinBodyRate", await refused.Content.ReadAsStringAsync(Cancelled), StringComparison.Ordinal);

        using var body = WebNode.Content("{}");
        using var written = await _http.PutAsync("/v1/slow/x", body, Cancelled);
        Assert.Equal(HttpStatusCode.Created, written.StatusCode);
        using var seen = await waiting;
        Assert.Contains("\"id\":\"x\"", await seen.Content.ReadAsStringAsync(Cancelled), StringComparison.Ordinal);
        Assert.Equal(1, _connections);
    }

    [Fact]
    public async Task A_stalled_backup_download_is_aborted_without_closing_the_HTTP_2_connection()
    {
        using var body = WebNode.Content($$"""{"x":"{{new string('x', 1_000_000)}}"}""");
        (await _http.PutAsync("/v1/large/x", body, Cancelled)).EnsureSuccessStatusCode().Dispose();
        var backups = _node.Services.GetRequiredService<BackupHandler>();
        var (log, limit) = (_node.CaptureLog(), backups.PieceLimit);
        backups.PieceLimit = TimeSpan.FromSeconds(1);
        var slow = _http.GetAsync("/cluster/backup", HttpCompletionOption.ResponseHeadersRead, Cancelled);
        await Eventually.Holds(() => log.Text.Contains("/cluster/backup (127.0.0.1)", StringComparison.Ordinal));
        await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            using var answer = await slow;
            await answer.Content.ReadAsByteArrayAsync(Cancelled);
        });

        backups.PieceLimit = limit;
        using var whole = await _http.GetAsync("/cluster/backup", Cancelled);
        Assert.Equal(whole.Content.Headers.ContentLength, (await whole.Content.ReadAsByteArrayAsync(Cancelled)).Length);
        Assert.Equal(1, _connections);
    }

    /// <summary>A byte, and then nothing. It is flushed, because a client may keep what belongs to a request until more of it comes.</summary>
    private sealed class Stalled : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) => SerializeToStreamAsync(stream, context, Cancelled);

        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            stream.WriteByte((byte)'{');
            await stream.FlushAsync(cancellationToken);
            await Task.Delay(Timeout.Infinite, cancellationToken);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
