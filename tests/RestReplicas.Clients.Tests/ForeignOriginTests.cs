namespace RestReplicas.Clients.Tests;

/// <summary>The cluster of the one command, whose nodes have the default access, while its developer visits other pages.</summary>
[Tier(Tier.Full)]
public sealed class ForeignOriginTests(ForeignOriginTests.LocalCluster local) : BrowserTest, IClassFixture<ForeignOriginTests.LocalCluster>
{
    private readonly ConcurrentDictionary<string, string> _asked = new(); // URLs by the browser's own ids
    private readonly ConcurrentDictionary<string, int> _answered = new();
    private readonly IReadOnlyList<string> _nodes = local.Nodes;

    [Fact]
    public async Task A_page_from_a_foreign_origin_can_neither_read_nor_change_a_local_cluster()
    {
        var before = await State();
        await Open(Site.UrlFor(Browser.ForeignHost));
        foreach (var node in _nodes)
        {
            foreach (var (method, path) in ((string, string)[])
                [("GET", "/v1/books/edda"), ("PUT", "/v1/books/edda"), ("DELETE", "/v1/books/edda"), ("GET", "/cluster"), ("GET", "/cluster/backup"),
                 ("POST", "/cluster/transfer"), ("DELETE", "/cluster/voters/n1"), ("DELETE", "/cluster/voters/n2")])
            {
                Assert.Equal("nothing", await Fetch(method, node + path));
            }

            // What needs nobody's permission, and shows the page nothing.
            await Page.EvaluateAsync("url => fetch(url, { method: 'POST', mode: 'no-cors' })", node + "/cluster/transfer");
            await Page.EvaluateAsync("url => fetch(url, { method: 'POST', mode: 'no-cors', body: '{}' })", node + "/v1/books");
            foreach (var path in (string[])["/cluster/backup", "/v1/books/edda"])
            {
                Assert.Equal("error", await Page.EvaluateAsync<string>(
                    "url => new Promise(end => { const image = new Image(); image.onload = image.onerror = ({ type }) => end(type); image.src = url; })", node + path));
            }

            var form = await Page.RunAndWaitForResponseAsync(
                () => Page.EvaluateAsync(
                    """
                    url => {
                      document.body.innerHTML = '<iframe name=hidden></iframe><form method=post target=hidden></form>';
                      document.forms[0].action = url;
                      document.forms[0].submit();
                    }
                    """,
                    node + "/cluster/transfer"),
                answer => answer.Url == node + "/cluster/transfer" && answer.Request.IsNavigationRequest);
            Assert.Equal(403, form.Status);
        }

        // The browser may report a response after the page has received it.
        List<(int Status, string Url)> answers = [];
        await Eventually.Holds(
            () =>
            {
                answers = [.. _answered.Where(answer => _asked.ContainsKey(answer.Key)).Select(answer => (answer.Value, _asked[answer.Key]))
                    .Where(answer => !answer.Item2.Contains(Browser.ForeignHost, StringComparison.Ordinal))];
                return _nodes.All(node => answers.Count(answer => answer.Url == node + "/cluster/backup") == 2); // read, and shown as an image
            },
            () => $"every node was asked for its backup twice:\n{string.Join('\n', answers)}");
        Assert.All(answers, answer => Assert.Equal(403, answer.Status));
        Assert.Equal(before, await State());
    }

    /// <summary>Its name first stood for a server of its own, and now stands for this machine: for the browser all is one origin.</summary>
    [Fact]
    public async Task DNS_rebinding_requests_are_refused_with_403_foreign_host()
    {
        var before = await State();
        var rebound = _nodes[0].Replace("127.0.0.1", Browser.ForeignHost, StringComparison.Ordinal);
        await Open(rebound);

        foreach (var (method, path) in ((string, string)[])[("GET", "/v1/books/edda"), ("DELETE", "/v1/books/edda"), ("GET", "/cluster/backup"), ("POST", "/cluster/transfer")])
        {
            Assert.StartsWith("403 {\"type\":\"foreign-host\"", await Fetch(method, rebound + path), StringComparison.Ordinal);
        }

        Assert.Equal(before, await State());
    }

    [Theory]
    [InlineData("localhost")]
    [InlineData("127.0.0.1")]
    public async Task A_page_on_another_localhost_port_can_read_and_write_documents_on_every_node(string host)
    {
        await Open(Site.UrlFor(host));
        foreach (var node in _nodes)
        {
            Assert.StartsWith("200 ", await Fetch("PUT", node + "/v1/books/edda"), StringComparison.Ordinal);
            Assert.Equal("200 {\"from\":\"a page\"}", await Fetch("GET", node + "/v1/books/edda?consistency=linearizable"));
            Assert.Equal("200 {\"from\":\"a page\"}", await Fetch("GET", node + "/v1/books/edda?consistency=leader"));
        }

        Assert.Empty(Browser.ConsoleErrors);
    }

    private async Task Open(string url)
    {
        // The page itself is not shown what its browser holds back, and neither is whoever watches the page.
        var network = await Page.Context.NewCDPSessionAsync(Page);
        network.Event("Network.requestWillBeSent").OnEvent += (_, request) =>
            _asked[request!.Value.GetProperty("requestId").GetString()!] = request.Value.GetProperty("request").GetProperty("url").GetString()!;
        network.Event("Network.responseReceivedExtraInfo").OnEvent += (_, answer) =>
            _answered[answer!.Value.GetProperty("requestId").GetString()!] = answer.Value.GetProperty("statusCode").GetInt32();
        await network.SendAsync("Network.enable");
        await Page.GotoAsync(url);
    }

    /// <summary>The document, who leads since when, and who votes.</summary>
    private async Task<string> State()
    {
        var books = await local.Http.GetStringAsync(_nodes[0] + "/v1/books?consistency=linearizable", Cancelled);
        JsonElement cluster = default;
        await Eventually.Holds(async () => // a busy node may not tell in time
            (cluster = JsonElement.Parse(await local.Http.GetStringAsync(_nodes[0] + "/cluster", Cancelled))).GetProperty("leader").ValueKind != JsonValueKind.Null);
        return $"{books} {cluster.GetProperty("leader")} {cluster.GetProperty("term")} {cluster.GetProperty("voters")}";
    }

    public sealed class LocalCluster : FolderTest, IAsyncLifetime
    {
        internal IReadOnlyList<string> Nodes { get; private set; } = [];

        internal HttpClient Http { get; } = new();

        public async ValueTask InitializeAsync()
        {
            Own(Http);
            var port = Ports.FreeForLocal();
            Nodes = [.. Enumerable.Range(port, 3).Select(p => string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{p}"))];
            var command = Own(new ChildProcess(
                Programs.DotNet,
                [Programs.Local, "--port", port.ToString(CultureInfo.InvariantCulture), "--data", Folder],
                TestCluster.LongTimeouts.Append(new("Node__Rehearse", "false")).ToDictionary(s => s.Key, s => (string?)s.Value)));
            await command.WaitForLine("Ctrl-C");
            (await Http.Put(Nodes[0] + "/v1/books/edda?acks=all&timeout=60000", """{"title":"Edda"}""")).Succeeded();
        }
    }
}
