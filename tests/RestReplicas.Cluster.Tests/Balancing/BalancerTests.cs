using Microsoft.Playwright;
using RestReplicas.Cluster.Tests.Campaigns;
using static Microsoft.Playwright.Assertions;
using static RestReplicas.Cluster.Tests.Balancing.PlainClient;

namespace RestReplicas.Cluster.Tests.Balancing;

/// <summary>The real HAProxy and nginx, with the files from compose/, before real replicas.</summary>
[MostlyWaiting]
[Tier(Tier.Full)]
public sealed partial class BalancerTests(BalancedCluster balanced) : IClassFixture<BalancedCluster>
{
    /// <summary>Several of the balancers' checks of a node's health.</summary>
    private static readonly TimeSpan UntilChecked = TimeSpan.FromSeconds(1);

    private string[] All => [balanced.Haproxy.Url, balanced.Nginx.Url];

    /// <summary>The long run is a command: see <see cref="BalancerCommand"/>.</summary>
    [Fact, Tier(Tier.Release)]
    public async Task A_killed_or_frozen_node_behind_a_balancer_fails_no_request_and_loses_no_stream_event()
    {
        await using var real = new BalancedCluster(hasLongTimeouts: false);
        await real.InitializeAsync();
        await using var browser = await Browser.Start();
        var page = await browser.NewPage();
        await page.GotoAsync(real.Nginx.Url + "/health/live");
        await page.EvaluateAsync("""
            () => {
              window.feed = new EventSource('/v1/made/_changes');
              window.seen = 0;
              window.feed.onmessage = event => window.seen += JSON.parse(event.data).changes.length;
              return new Promise(open => window.feed.onopen = open);
            }
            """);

        string[] balancers = [real.Haproxy.Url, real.Nginx.Url];
        var campaign = new BalancerCampaign(real.Cluster, balancers, line => TestContext.Current.TestOutputHelper?.WriteLine(line));
        await campaign.Run(faults: 3, [FaultKind.Kill, FaultKind.Freeze], Cancelled);

        var lines = string.Join('\n', campaign.Lines());
        TestContext.Current.TestOutputHelper?.WriteLine(lines);
        Assert.True(campaign is { Errors.Count: 0, Answered: > 100 }, lines);
        await Eventually.Holds(
            async () => await page.EvaluateAsync<int>("() => window.seen") == campaign.Created,
            () => $"the stream shows all {campaign.Created} documents once");
    }

    /// <summary>HAProxy knows the nodes by name, and each twice: as one that may lead, and as one that holds writes.</summary>
    [Fact]
    public async Task A_write_through_a_balancer_waits_until_a_leader_is_elected()
    {
        var leader = await balanced.Cluster.Leader();
        var follower = balanced.Cluster.Nodes.First(node => node != leader);
        await Task.WhenAll(leader.Kill(), follower.Kill());
        await Eventually.HoldFaultFor(UntilChecked);
        var writes = All.Select(url => Send("POST", url + "/v1/waiting?timeout=60000", "{}")).ToList();
        await Eventually.HoldFaultFor(UntilChecked);
        var answered = writes.Count(write => write.IsCompleted);
        leader.Start();
        follower.Start();

        Assert.All(await Task.WhenAll(writes), write => Assert.True(write.Status == HttpStatusCode.Created, $"{write.Status} {write.Text}"));
        Assert.Equal(0, answered);
        await AllFound();
    }

    /// <summary>They may have sent it to a node that did it before it died.</summary>
    [Fact]
    public async Task Balancers_answer_a_write_with_504_and_outcome_unknown_when_all_nodes_are_down()
    {
        await Task.WhenAll(balanced.Cluster.Nodes.Select(node => node.Kill()));
        await Eventually.HoldFaultFor(UntilChecked);
        var said = await Task.WhenAll(All.Select(url => Send("POST", url + "/v1/said", "{}")));
        balanced.Cluster.Nodes.ToList().ForEach(node => node.Start());

        Assert.Equal(
            [(HttpStatusCode.GatewayTimeout, "unknown"), (HttpStatusCode.GatewayTimeout, "unknown")],
            said.Select(answer => (answer.Status, JsonNode.Parse(answer.Text)!["outcome"]!.GetValue<string>())));
        await AllFound();
    }

    [Fact]
    public async Task Without_a_ready_node_the_status_and_the_dashboard_come_from_any_node_that_answers()
    {
        var nodes = balanced.Cluster.Nodes;
        await Task.WhenAll(nodes.Select(node => node.Kill()));
        nodes[2].Start();
        await Eventually.Holds(() => nodes[2].IsHealthy("/health/live"));
        await Eventually.HoldFaultFor(UntilChecked);
        await Eventually.Holds(async () => (await Send("GET", balanced.Haproxy.Url + "/")).IsSuccess);

        string[] paths = ["/cluster", "/", "/dashboard/main.js"];
        var answers = await Task.WhenAll(paths.Select(path => Send("GET", balanced.Haproxy.Url + path)));
        var read = await Send("GET", balanced.Haproxy.Url + "/v1/books");
        nodes[0].Start();
        nodes[1].Start();
        await AllFound();

        Assert.All(answers, answer => answer.Succeeded());
        Assert.Equal(nodes[2].Name, answers[0].Json.GetProperty("node").GetString());
        Assert.False(answers[0].Json.GetProperty("quorum").GetBoolean());
        Assert.Equal(HttpStatusCode.GatewayTimeout, read.Status);
    }

    [Fact]
    public async Task HAProxy_finds_the_nodes_in_any_of_its_slots()
    {
        var addresses = balanced.Cluster.Nodes.Select(node => new Uri(node.Url).Authority).ToList();
        var slots = new Dictionary<string, string?>
        {
            ["RESTREPLICAS_N1"] = null,
            ["RESTREPLICAS_N2"] = null,
            ["RESTREPLICAS_N3"] = null,
            ["RESTREPLICAS_N4"] = addresses[0],
            ["RESTREPLICAS_N7"] = addresses[1],
            ["RESTREPLICAS_N9"] = addresses[2],
        };
        await using var proxy = await HaproxyProcess.Start(balanced.Cluster, others: slots);

        var (status, text) = await SendAgain("PUT", proxy.Url + "/v1/slots/a", "{}");
        Assert.True(status is HttpStatusCode.Created or HttpStatusCode.OK, text);

        HashSet<string> readers = [];
        await Eventually.Holds(async () =>
        {
            var read = await Send("GET", proxy.Url + "/v1/slots/a");
            return read.IsSuccess && readers.Add(read.Header("Replica-Node")) && readers.Count == addresses.Count;
        });
    }

    [Fact]
    public async Task The_tool_prints_why_a_balancer_refuses_its_request()
    {
        string[] transfer = [.. Cli.Local, "cluster", "transfer", "--nodes"];

        var outputs = await Task.WhenAll(All.Select(url => Cli.Output([.. transfer, url], code: 1)));

        Assert.All(outputs, output => Assert.Contains("403. The load balancer does not forward", output, StringComparison.Ordinal));
    }

    /// <summary>As a container does that is replaced.</summary>
    [Fact]
    public async Task HAProxy_finds_a_node_after_its_DNS_address_changes()
    {
        await using var names = await NameServer.Start(balanced.Hosts.Select(host => (host.Name, "127.0.0.99")));
        var starting = HaproxyProcess.Start(balanced.Cluster, names: names);
        await names.WaitForQuery("n1");
        names.SetHosts(balanced.Hosts);
        await using var proxy = await starting;
        Assert.Equal(HttpStatusCode.Created, (await Send("POST", proxy.Url + "/v1/moved", "{}")).Status);
    }

    /// <summary>Larger than HAProxy's buffer, and than what nginx keeps in memory or takes by default.</summary>
    [Fact]
    public async Task Large_bodies_pass_through_the_balancers_intact()
    {
        var text = new string('x', 1_000_000);
        foreach (var url in All)
        {
            var (status, _) = await SendAgain("PUT", url + "/v1/large/x", $$"""{"x":"{{text}}"}""");
            Assert.True(status is HttpStatusCode.Created or HttpStatusCode.OK);
            Assert.Equal($$"""{"x":"{{text}}"}""", (await Send("GET", url + "/v1/large/x?consistency=leader")).Text);
            var batch = string.Join(',', Enumerable.Range(0, 3).Select(i => $$$"""{"op":"put","collection":"large","id":"{{{i}}}","document":{"x":"{{{text}}}"}}"""));
            Assert.Equal(HttpStatusCode.OK, (await SendAgain("POST", url + "/v1/_batch", $$"""{"operations":[{{batch}}]}""")).Status);
        }
    }

    /// <summary>Both balancers ask another node after two seconds, if the client does not allow more.</summary>
    [Fact]
    public async Task Balancers_do_not_cut_off_long_polls_or_writes_with_a_long_timeout()
    {
        var follower = (await balanced.Cluster.Followers())[0];
        follower.Process.Freeze();
        try
        {
            await Task.WhenAll(All.Select(async url =>
            {
                var (status, text, _) = await Send("PUT", url + "/v1/long/x?acks=all&timeout=4000", "{}");
                Assert.True(status == HttpStatusCode.GatewayTimeout && text.Contains("acks-incomplete", StringComparison.Ordinal), text);
            }));
        }
        finally
        {
            follower.Process.Thaw();
        }

        await AllFound();
        await Task.WhenAll(All.Select(async url =>
        {
            var (status, text, _) = await Send("GET", url + "/v1/silent/_changes?wait=3000");
            Assert.True(status == HttpStatusCode.OK && text.Contains("\"events\":[]", StringComparison.Ordinal), text);
        }));
    }

    /// <summary>acks=leader takes no Idempotency-Key.</summary>
    [Fact]
    public async Task Balancers_forward_a_clients_idempotency_key_and_add_none_to_a_write_that_only_the_leader_acknowledges()
    {
        foreach (var url in All)
        {
            Assert.Equal(HttpStatusCode.Accepted, (await SendAgain("POST", url + "/v1/unkeyed?acks=leader", "{}")).Status);
            var first = await Send("POST", url + "/v1/keyed", "{}", ("Idempotency-Key", "of-the-client" + url.Length));
            var again = await Send("POST", url + "/v1/keyed", "{}", ("Idempotency-Key", "of-the-client" + url.Length));
            Assert.Equal((HttpStatusCode.Created, first.Text), (again.Status, again.Text));
        }
    }

    [Theory]
    [InlineData("_find")]
    [InlineData("_summary")]
    [InlineData("_validate", """{"schema":{}}""")]
    [InlineData("%5FFind/")]
    public async Task Balancers_send_queries_in_JSON_to_all_nodes_like_other_reads(string route, string body = """{"where":{"n":1}}""")
    {
        await AllFound();
        foreach (var url in All)
        {
            var nodes = new HashSet<string>();
            await Eventually.Holds(
                async () =>
                {
                    var answer = await Send("POST", $"{url}/v1/spread/{route}", body);
                    nodes.Add(answer.Succeeded().Header("Replica-Node"));
                    return nodes.Count == balanced.Cluster.Nodes.Count;
                },
                () => $"all nodes answer through {url}, not only {string.Join(", ", nodes)}");
        }
    }

    [Fact]
    public async Task An_ETag_weakened_by_nginx_still_works_in_If_Match()
    {
        var url = balanced.Nginx.Url + "/v1/weak/x";
        await Send("PUT", url, """{"n":1}""");
        var read = await Send("GET", url + "?consistency=leader", null, ("Accept-Encoding", "gzip"));
        var tag = read.Response.Headers.ETag!.ToString();
        Assert.StartsWith("W/", tag, StringComparison.Ordinal);

        Assert.Equal(HttpStatusCode.OK, (await Send("PUT", url, """{"n":2}""", ("If-Match", tag))).Status);
        Assert.Equal(HttpStatusCode.PreconditionFailed, (await Send("PUT", url, """{"n":3}""", ("If-Match", tag))).Status);
    }

    /// <summary>Each of the requests meets another node: those that follow forward them.</summary>
    [Fact, Tier(Tier.Release)]
    public async Task Location_Link_and_dashboard_URLs_keep_the_path_prefix_of_a_proxy()
    {
        var url = new Uri(balanced.Nginx.PrefixedUrl);
        for (var i = 0; i < balanced.Cluster.Nodes.Count; i++)
        {
            var made = await Send("POST", url + "/v1/under", "{}");
            var place = made.Response.Headers.Location!.ToString();
            Assert.StartsWith("/db/v1/under/", place, StringComparison.Ordinal);
            Assert.Equal(HttpStatusCode.OK, (await Send("GET", new Uri(url, place) + "?consistency=leader")).Status);
        }

        var page = await Send("GET", url + "/v1/under?limit=1&consistency=leader");
        Assert.StartsWith("</db/v1/under?", page.Response.Headers.GetValues("Link").Single(), StringComparison.Ordinal);

        var (_, dashboard, _) = await Send("GET", url + "/");
        foreach (var link in Links().Matches(dashboard).Select(match => match.Groups[1].Value))
        {
            Assert.InRange((int)(await Send("GET", new Uri(new Uri(url + "/"), link).ToString())).Status, 200, 302);
        }
    }

    [Fact, Tier(Tier.Extended)]
    public async Task Swagger_UI_reads_and_writes_under_the_path_prefix_of_a_proxy()
    {
        await using var browser = await Browser.Start();
        var page = await browser.NewPage();
        var answers = new ConcurrentQueue<(string Method, int Status, string Url)>();
        page.Response += (_, response) => answers.Enqueue((response.Request.Method, response.Status, response.Url));
        await page.GotoAsync(balanced.Nginx.PrefixedUrl + "/swagger");
        await Eventually.Holds(
            async () => await page.Locator(".opblock").CountAsync() > 0,
            () => $"Swagger UI shows the operations:\n{string.Join('\n', browser.ConsoleErrors.Concat(answers.Select(a => $"{a}")))}");

        await Execute("Documents-putDocument", "201");
        await balanced.Cluster.WaitForDocumentOnAllNodes("/v1/books/edda"); // nginx may ask any node
        await Execute("Documents-getDocument", "200");
        await Expect(page.Locator("#operations-Documents-getDocument .live-responses-table")).ToContainTextAsync("replica-staleness: ");
        await Execute("Queries-listDocuments", "200");

        await Browser.SaveScreenshot(page, "prefixed");
        var document = balanced.Nginx.PrefixedUrl + "/v1/books/edda"; // the path that the examples in the document make
        Assert.Equal([("PUT", 201, document), ("GET", 200, document)], answers.Where(a => a.Url.Split('?')[0] == document).Select(a => (a.Method, a.Status, document)));
        Assert.Empty(browser.ConsoleErrors);

        async Task Execute(string operation, string status)
        {
            var block = page.Locator($"#operations-{operation}");
            await block.Locator(".opblock-summary-control").ClickAsync();
            await block.Locator("button.execute").ClickAsync();
            await Expect(block.Locator(".live-responses-table .response .response-col_status").First).ToContainTextAsync(status);
        }
    }

    /// <summary>Until the balancers have checked the nodes again, too.</summary>
    private async Task AllFound()
    {
        await balanced.Cluster.Leader();
        await balanced.Cluster.AllReady();
        await Eventually.Holds(
            async () => (await Task.WhenAll(All.SelectMany(url => (string[])[url + "/v1", url + "/v1?consistency=leader"]).Select(url => Send("GET", url))))
                .All(answer => answer.Status == HttpStatusCode.OK),
            () => "the balancers find the nodes");
    }

    /// <summary>Spelled as a node, too, would understand it.</summary>
    [Theory]
    [InlineData("haproxy")]
    [InlineData("nginx")]
    public async Task Balancers_refuse_admin_and_metrics_routes_with_403_but_allow_the_cluster_status(string balancer)
    {
        var url = balancer == "haproxy" ? balanced.Haproxy.Url : balanced.Nginx.Url;
        (string Method, string Path)[] inside =
        [
            ("GET", "/cluster/backup"), ("HEAD", "/cluster/backup"), ("GET", "/cluster/rolled-back"), ("GET", "/metrics"), ("GET", "/metrics/"),
            ("POST", "/cluster/transfer"), ("OPTIONS", "/cluster/transfer"), ("PUT", "/cluster/voters/n1"), ("DELETE", "/cluster/voters/n1"),
            ("GET", "/CLUSTER/Backup"), ("GET", "/cluster/backup/"), ("GET", "/%63luster/backup"), ("GET", "/cluster%2Fbackup"), ("GET", "/x/../cluster/backup"),
            ("GET", "/v1/%2e%2E/cluster/backup"), ("GET", "/./cluster/backup"), ("GET", "/%zz/../cluster/backup"), ("GET", "/%zz/%2e%2e/metrics"),
            ("GET", "/cluster/events/../backup"), ("POST", "/cluster"), ("GET", "/cluster/history/../backup"), ("POST", "/cluster/history"),
        ];
        foreach (var (method, path) in inside)
        {
            var (status, text, _) = await Send(method, url + path);
            Assert.True(status == HttpStatusCode.Forbidden || (status == HttpStatusCode.BadRequest && path.Contains("%zz", StringComparison.Ordinal)), $"{method} {path}: {status} {text}");
        }

        string[] passed =
        [
            "/", "/cluster", "/cluster/", "/cluster/history", "/cluster/history/?limit=1", "/health/ready", "/swagger/v1/swagger.json",
            "/dashboard/main.js", "/v1/metrics",
        ];
        foreach (var path in passed)
        {
            // On a busy machine, a node's first OpenAPI document takes longer than a balancer waits.
            var status = HttpStatusCode.GatewayTimeout;
            await Eventually.Holds(async () => (status = (await Send("GET", url + path)).Status) != HttpStatusCode.GatewayTimeout);
            Assert.Equal(HttpStatusCode.OK, status);
        }

        Assert.Equal(HttpStatusCode.NotFound, (await Send("GET", url + "/v1/books/a..b")).Status);
        using var events = await Http.GetAsync(new Uri(url + "/cluster/events"), HttpCompletionOption.ResponseHeadersRead, Cancelled);
        Assert.Equal("text/event-stream", events.Content.Headers.ContentType?.MediaType);
    }

    /// <summary>What a page links to on its own server.</summary>
    [GeneratedRegex("(?:href|src)=\"([^\"#:]+)\"")]
    private static partial Regex Links();

    /// <summary>
    /// What balancers cannot repeat, because it is large or has no key, they end where the leader is late to answer a check, as on a busy machine.
    /// Then its client does.
    /// </summary>
    private static async Task<(HttpStatusCode Status, string Text)> SendAgain(string method, string url, string json)
    {
        var last = (Status: HttpStatusCode.BadGateway, Text: "");
        await Eventually.Holds(
            async () =>
            {
                try
                {
                    (last.Status, last.Text, _) = await Send(method, url, json);
                    return last.Status is not (HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout);
                }
                catch (HttpRequestException)
                {
                    return false;
                }
            },
            () => $"{method} {url} is answered, not {last}");
        return last;
    }
}
