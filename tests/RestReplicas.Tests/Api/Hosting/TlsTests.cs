using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using RestReplicas.Common.Credentials;
using RestReplicas.Tests.Api.Access;

namespace RestReplicas.Tests.Api.Hosting;

/// <summary>A cluster with TLS between its nodes and for its clients, all with certificates of a private authority.</summary>
public sealed class TlsTests : FolderTest
{
    private const string FirstSecret = "the first secret of this cluster", SecondSecret = "the second secret of this cluster";

    private static readonly string[] Names = ["n1", "n2", "n3"];

    private readonly ConcurrentDictionary<string, WebNode> _nodes = [];
    private readonly Dictionary<string, int[]> _ports = Names.ToDictionary(name => name, _ => Ports.Free(4));
    private readonly TestAuthority _authority;
    private string? _keysFile;

    public TlsTests()
    {
        _authority = Own(new TestAuthority(Folder));
        foreach (var name in Names)
        {
            _authority.Issue(name);
            File.WriteAllText(Secret(name), FirstSecret);
            File.WriteAllText(Secret(name, "previous"), "");
        }
    }

    public override async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_nodes.Values.Select(node => node.DisposeAsync().AsTask()));
        await base.DisposeAsync();
    }

    [Fact, Tier(Tier.Full)]
    public async Task Certificates_API_keys_and_the_cluster_secret_are_rotated_without_a_failed_request()
    {
        _keysFile = Path.Combine(Folder, "keys.json");
        await File.WriteAllTextAsync(_keysFile, Keys.Entry("shop", "read,write"), Cancelled);
        await Task.WhenAll(Names.Select(name => Start(name)));
        await Following();
        await using var client = new WritingClient(_authority, Keys.Of("shop"), [.. Names.Select(name => Url(name, "https"))]);
        await client.WaitForMoreWrites();

        // Both keys are valid while the client changes from one to the other.
        var (key, next) = (Keys.Of("shop"), Keys.Of("shop", "b"));
        var both = Keys.Entry("shop", "read,write", "b").Replace("\"Scopes\"", $"\"PreviousHash\": \"{Keys.Hash(key)}\", \"Scopes\"", StringComparison.Ordinal);
        await File.WriteAllTextAsync(_keysFile, both, Cancelled);

        // First one node, beside two that know only the other secret.
        await Replace(SecondSecret, FirstSecret, "n1");
        await Replace(SecondSecret, FirstSecret, "n2", "n3");
        await Answers(next, HttpStatusCode.OK);
        client.Key = next;
        await client.WaitForMoreWrites();

        await File.WriteAllTextAsync(_keysFile, Keys.Entry("shop", "read,write", "b"), Cancelled);
        await Replace(SecondSecret, "", "n1");
        await Replace(SecondSecret, "", "n2", "n3");
        await Answers(key, HttpStatusCode.Unauthorized);

        // New connections between the nodes, with the new certificates and secret: a node that starts finds the others.
        await _nodes["n1"].Stop();
        await client.WaitForMoreWrites();
        await Start("n1");
        await Following();
        await client.WaitForMoreWrites();
        client.AssertNoFailures();

        // Ends when all nodes do.
        async Task Answers(string shown, HttpStatusCode status)
        {
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = _authority.Trust() } });
            http.DefaultRequestHeaders.Add("X-Api-Key", shown);
            foreach (var name in Names)
            {
                await Eventually.Holds(
                    async () =>
                    {
                        using var answer = await http.GetAsync($"{Url(name, "https")}/v1/things/0", Cancelled);
                        return answer.StatusCode == status;
                    });
            }
        }

        // Ends when the nodes use all of it.
        async Task Replace(string secret, string previous, params string[] names)
        {
            await Task.WhenAll(names.Select(async name =>
            {
                var issued = _authority.Issue(name);
                await File.WriteAllTextAsync(Secret(name, "previous"), previous, Cancelled);
                await File.WriteAllTextAsync(Secret(name), secret, Cancelled);
                var credentials = _nodes[name].Services.GetRequiredService<NodeCredentials>();
                await Eventually.Holds(
                    async () => (credentials.ClusterSecret, credentials.PreviousClusterSecret) == (secret, previous) && await Shown(_ports[name][1]) == issued);
            }));
            await client.WaitForMoreWrites();
        }
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_cluster_goes_from_http_to_https_node_by_node_while_clients_write()
    {
        await Task.WhenAll(Names.Select(name => Start(name, "http", "http", "http")));
        await Following();
        await using var client = new WritingClient(_authority, key: null, [.. Names.Select(name => Url(name, "http"))]);
        await client.WaitForMoreWrites();

        await RestartEach("http;https", "http", "http"); // all listen on both,
        await RestartEach("http;https", "https", "https"); // all are told to use https,
        client.Urls = [.. Names.Select(name => Url(name, "https"))]; // clients as well,
        await client.WaitForMoreWrites();
        await RestartEach("https", "https", "https"); // and http closes
        client.AssertNoFailures();

        async Task RestartEach(string listens, string url, string voters)
        {
            foreach (var name in Names)
            {
                await _nodes[name].Stop();
                await Start(name, listens, url, voters);
                await Following();
                await client.WaitForMoreWrites();
            }
        }
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_TLS_port_serves_HTTP_2_and_answers_plain_HTTP_with_400_and_a_hint()
    {
        await Start("n1");
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = _authority.Trust() } })
        {
            DefaultRequestVersion = HttpVersion.Version20,
        };
        using var answer = await http.GetAsync($"{Url("n1", "https")}/health/live", Cancelled);
        Assert.Equal((HttpStatusCode.OK, HttpVersion.Version20), (answer.StatusCode, answer.Version));

        // Over HTTP/1.1 a browser opens six connections, and the seventh tab waits.
        var tabs = await Task.WhenAll(Enumerable.Range(0, 10).Select(_ =>
            http.GetAsync($"{Url("n1", "https")}/cluster/events", HttpCompletionOption.ResponseHeadersRead, Cancelled)));
        Assert.All(tabs, tab => Assert.Equal((HttpStatusCode.OK, HttpVersion.Version20), (tab.StatusCode, tab.Version)));
        Array.ForEach(tabs, tab => tab.Dispose());

        using var plain = await http.GetAsync($"http://127.0.0.1:{_ports["n1"][1]}/health/live", Cancelled);
        Assert.Equal(HttpStatusCode.BadRequest, plain.StatusCode);
        Assert.Contains("https://", await plain.Content.ReadAsStringAsync(Cancelled), StringComparison.Ordinal);
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_node_warns_of_an_untrusted_certificate_when_forwarding_and_clears_the_warning_once_it_sees_a_trusted_one()
    {
        using var other = new TestAuthority(Folder, "other");
        other.Issue("n2");
        await Task.WhenAll(Start("n1"), Start("n2"));
        await Assert.ThrowsAsync<HttpRequestException>(() => Ask("n2"));
        await Eventually.Holds(Warns);
        await Ask("n1");
        await Eventually.Holds(() => !Warns());

        bool Warns() => _nodes["n1"].Node.Warnings.Messages.Any(message => message.ContainsAll("forwarded to 127.0.0.1", "Tls:Authority"));

        async Task Ask(string name)
        {
            var credentials = _nodes["n1"].Services.GetRequiredService<NodeCredentials>();
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = { RemoteCertificateValidationCallback = credentials.AcceptsPublic } });
            await http.GetStringAsync($"{Url(name, "https")}/health/live", Cancelled);
        }
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_rejected_peer_certificate_causes_a_warning_with_the_peer_and_the_reason()
    {
        using var other = new TestAuthority(Folder, "other");
        _authority.Issue("n2", "elsewhere.example");
        await Task.WhenAll(Start("n1"), Start("n2"));
        await IsTold("elsewhere.example", " 127.0.0.1");
        _authority.Issue("n2", days: -1);
        await IsTold("expired at ");
        other.Issue("n2");
        await IsTold("Tls:Authority", "CN=other intermediate");

        _authority.Issue("n2");
        await Eventually.Holds(() => _nodes["n1"].Node.Warnings.Messages.All(m => !m.StartsWith("n2 at", StringComparison.Ordinal)));

        Task IsTold(params string[] reason) => Eventually.Holds(
            () => _nodes["n1"].Node.Warnings.Messages.Any(message => message.ContainsAll([$"n2 at {Url("n2", "https", 2)} ", .. reason])),
            () => string.Join('\n', _nodes["n1"].Node.Warnings.Messages));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_peer_certificate_without_clientAuth_is_reported_by_the_node_that_rejects_it()
    {
        const string serverAuthentication = "1.3.6.1.5.5.7.3.1";
        _authority.Issue("n2", usage: serverAuthentication);
        await Task.WhenAll(Start("n1"), Start("n2"));
        await _nodes["n1"].Until(status => status.LastError?.Contains("clientAuth", StringComparison.Ordinal) == true);
    }

    [Theory]
    [InlineData(60, 0)]
    [InlineData(5, 1)]
    [InlineData(-1, 1)]
    public async Task A_node_warns_before_its_certificate_expires_and_exports_the_remaining_time_as_a_metric(int days, int warnings)
    {
        _authority.Issue("n1", days: days);
        await Start("n1");
        await Eventually.Holds(() => _nodes["n1"].Node.Warnings.Messages.Count(m => m.Contains("Tls:Certificate", StringComparison.Ordinal)) == warnings);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = { RemoteCertificateValidationCallback = Any } });
        var metrics = await http.GetStringAsync($"{Url("n1", "https")}/metrics", Cancelled);
        var remaining = double.Parse(metrics.Split("restreplicas_certificate_remaining_seconds{certificate=\"clients\"} ")[1].Split('\n')[0], null);
        Assert.InRange(remaining, TimeSpan.FromDays(days - 0.1).TotalSeconds, TimeSpan.FromDays(days).TotalSeconds);
    }

    /// <param name="listens">On which of the two the node listens, for clients and for peers.</param>
    /// <param name="url">What it calls itself.</param>
    /// <param name="voters">What it calls the others.</param>
    private async Task Start(string name, string listens = "https", string url = "https", string voters = "https")
    {
        string Listen(int first) => string.Join(';', listens.Split(';').Select(scheme => $"{scheme}://127.0.0.1:{_ports[name][first + (scheme == "https" ? 1 : 0)]}"));
        (string, string)[] settings =
        [
            ("Node:PublicListen", Listen(0)), ("Node:PeerListen", Listen(2)), ("Node:PublicUrl", Url(name, url)), ("Node:PeerUrl", Url(name, url, 2)),
            ("Cluster:SecretFile", Secret(name)), ("Cluster:PreviousSecretFile", Secret(name, "previous")),
            ("Writes:TimeLimit", "00:00:50"), // on a busy machine, a leader may end before it has handed over
            .. _keysFile is null ? [] : new[] { ("Access:KeysFile", _keysFile) },
            .. listens == "http" ? [] : (IEnumerable<(string, string)>)
                [("Tls:Certificate", _authority.Certificate(name)), ("Tls:Key", _authority.Key(name)), ("Tls:Authority", _authority.File)],
        ];
        _nodes[name] = await WebNode.Start(name, Folder, Names.ToDictionary(n => n, n => Url(n, voters, 2)), settings);
    }

    private string Url(string name, string scheme, int first = 0) => $"{scheme}://127.0.0.1:{_ports[name][first + (scheme == "https" ? 1 : 0)]}";

    private string Secret(string name, string which = "secret") => Path.Combine(Folder, $"{name}.{which}");

    private async Task Following() => await Task.WhenAll(_nodes.Values.Select(node => node.Until(s => s.Leads || (s.LeaderElsewhere is not null && s.View.Freshness is not null))));

    /// <summary>For tests that look at certificates, valid or not.</summary>
    private static bool Any(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) => certificate is not null;

    /// <summary>The thumbprint of the certificate that a new connection gets.</summary>
    private static async Task<string> Shown(int port)
    {
        using var socket = new TcpClient();
        await socket.ConnectAsync(IPAddress.Loopback, port, Cancelled);
        await using var tls = new SslStream(socket.GetStream(), false, Any);
        await tls.AuthenticateAsClientAsync("127.0.0.1");
        return ((X509Certificate2)tls.RemoteCertificate!).Thumbprint;
    }
}
