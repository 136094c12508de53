using Microsoft.Extensions.Logging;
using RestReplicas.Api.Access;
using RestReplicas.Telemetry;

namespace RestReplicas.Tests.Api.Access;

/// <summary>What browsers send for pages, to a node with keys, and to one without.</summary>
public sealed class AccessGateTests(AccessGateTests.Nodes nodes) : IClassFixture<AccessGateTests.Nodes>
{
    private const string Evil = "http://evil.example";

    private static readonly (string, string) Key = Keys.Header("ops");

    /// <summary>Headers as <c>Name: value; Name: value</c>; OWN is the address of the node.</summary>
    [Theory]
    [InlineData("GET", "/v1/books", "", 200, 200)] // a program
    [InlineData("GET", "/v1/books", "Origin: http://evil.example", 200, 403)]
    [InlineData("GET", "/v1/books", "Origin: null", 200, 403)]
    [InlineData("GET", "/v1/books", "Origin: http://localhost:3000", 200, 200)]
    [InlineData("GET", "/v1/books", "Origin: http://localhost:3000; Sec-Fetch-Site: cross-site", 200, 200)]
    [InlineData("GET", "/v1/books", "Origin: http://localhost.evil.example:3000", 200, 403)]
    [InlineData("GET", "/v1/books", "Sec-Fetch-Site: cross-site; Sec-Fetch-Mode: no-cors; Sec-Fetch-Dest: image", 200, 403)]
    [InlineData("GET", "/v1/books", "Sec-Fetch-Site: cross-site; Sec-Fetch-Mode: navigate; Sec-Fetch-Dest: iframe", 200, 403)]
    [InlineData("GET", "/v1/books", "Sec-Fetch-Site: same-site; Sec-Fetch-Mode: no-cors; Sec-Fetch-Dest: image", 200, 200)]
    [InlineData("GET", "/", "Sec-Fetch-Site: cross-site; Sec-Fetch-Mode: navigate; Sec-Fetch-Dest: document", 200, 200)]
    [InlineData("GET", "/swagger/index.html", "Sec-Fetch-Site: cross-site; Sec-Fetch-Mode: navigate; Sec-Fetch-Dest: document", 200, 200)]
    [InlineData("GET", "/cluster", "Origin: http://evil.example", 200, 403)]
    [InlineData("GET", "/metrics", "Origin: http://evil.example", 200, 403)]
    [InlineData("GET", "/health/live", "Origin: http://evil.example", 200, 200)]
    [InlineData("GET", "/cluster/backup?no=1", "", 400, 400)] // in, and told that there is no such parameter
    [InlineData("GET", "/cluster/backup?no=1", "Sec-Fetch-Site: none; Sec-Fetch-Mode: navigate; Sec-Fetch-Dest: document", 400, 400)] // typed
    [InlineData("GET", "/cluster/backup", "Origin: http://evil.example", 403, 403)]
    [InlineData("GET", "/cluster/backup", "Origin: null", 403, 403)]
    [InlineData("HEAD", "/cluster/backup", "Origin: http://evil.example", 403, 403)]
    [InlineData("GET", "/cluster/backup", "Sec-Fetch-Site: cross-site; Sec-Fetch-Mode: no-cors; Sec-Fetch-Dest: image", 403, 403)]
    [InlineData("GET", "/cluster/backup", "Sec-Fetch-Site: cross-site; Sec-Fetch-Mode: navigate; Sec-Fetch-Dest: document", 403, 403)]
    [InlineData("POST", "/cluster/transfer?to=n9", "", 409, 409)]
    [InlineData("POST", "/cluster/transfer?to=n9", "Origin: http://evil.example", 403, 403)]
    [InlineData("POST", "/cluster/transfer?to=n9", "Origin: null", 403, 403)] // a form in a sandbox
    [InlineData("POST", "/cluster/transfer?to=n9", "Origin: OWN", 409, 409)]
    [InlineData("POST", "/cluster/transfer?to=n9", "Origin: OWN; Sec-Fetch-Site: same-site", 409, 409)]
    [InlineData("POST", "/cluster/transfer?to=n9", "Origin: http://localhost:3000", 403, 409)]
    [InlineData("POST", "/cluster/transfer?to=n9", "Origin: https://db.example; Sec-Fetch-Site: same-origin", 409, 409)] // a proxy changed Host
    [InlineData("POST", "/cluster/transfer?to=n9", "Origin: https://evil.example; Sec-Fetch-Site: cross-site", 403, 403)]
    [InlineData("POST", "/cluster/transfer?to=n9", "Origin: https://db.example; Host: db.example", 409, 403)] // TLS ended in front
    [InlineData("POST", "/cluster/transfer?to=n9", "Origin: http://db.example:8080; Host: db.example:8080", 409, 403)]
    [InlineData("POST", "/cluster/transfer?to=n9", "Origin: http://db.example:3000; Host: db.example:8080", 403, 403)]
    [InlineData("DELETE", "/cluster/voters/n9", "Origin: http://evil.example", 403, 403)]
    [InlineData("PUT", "/cluster/voters/n9", "Origin: http://evil.example", 403, 403)]
    [InlineData("GET", "/v1/books", "Host: evil.example:8081", 200, 403)] // a name of a stranger that stands for this address
    [InlineData("GET", "/v1/books", "Host: localhost.evil.example", 200, 403)]
    [InlineData("GET", "/v1/books", "Host: LOCALHOST:1", 200, 200)]
    [InlineData("GET", "/v1/books", "Host: shop.localhost", 200, 200)]
    [InlineData("GET", "/v1/books", "Host: haproxy:8080", 200, 200)]
    [InlineData("GET", "/v1/books", "Host: 10.0.0.1:8081", 200, 200)]
    [InlineData("GET", "/v1/books", "Host: 10.0.0.1.evil.example", 200, 403)]
    [InlineData("GET", "/v1/books", "Host: evil.", 200, 403)]
    [InlineData("GET", "/v1/books", "Origin: https://[::1]:5173", 200, 200)]
    [InlineData("GET", "/v1/books", "Origin: http://10.0.0.1", 200, 403)]
    [InlineData("GET", "/v1/books", "Origin: http://evillocalhost", 200, 403)]
    [InlineData("GET", "/cluster/backup?no=1", "Host: evil.example", 400, 403)]
    [InlineData("GET", "/v1/books", "Host: [::1]:8081", 200, 200)]
    [InlineData("GET", "/v1/books", "Host: localhost:x", 400, 400)] // no host at all
    [InlineData("GET", "/", "Host: evil.example", 200, 403)]
    [InlineData("GET", "/health/ready", "Host: restreplicas", 200, 200)]
    public async Task Requests_from_foreign_hosts_or_origins_are_allowed_or_refused_according_to_the_access_settings(
        string method, string path, string headers, int withKeys, int withoutKeys)
    {
        foreach (var (node, status) in new[] { (nodes.Open, withKeys), (nodes.Local, withoutKeys) })
        {
            var answer = await node.Send(method, path, [Key, .. Headers(headers.Replace("OWN", node.Url, StringComparison.Ordinal))]);

            Assert.Equal(status, answer.Status);
        }
    }

    [Fact]
    public async Task A_403_for_a_foreign_host_or_origin_names_the_rejected_header_value_and_the_setting_that_would_allow_it()
    {
        var host = (await nodes.Local.Get("/v1/books", ("Host", "evil.example:8081"))).IsProblem(403, "foreign-host")
            .AssertDetailContains("'evil.example:8081'", "Access:Hosts", nodes.Local.Url, "Access__Hosts__0=evil.example");
        Assert.Equal("Host", host.Field("parameter"));

        var page = (await nodes.Open.Send("POST", "/cluster/transfer", ("Origin", Evil))).IsProblem(403, "foreign-page")
            .AssertDetailContains("Access:Origins", $"Access__Origins__0={Evil}");
        Assert.Equal("Origin", page.Field("parameter"));

        var file = (await nodes.Local.Get("/v1/books", ("Origin", "null"))).IsProblem(403, "foreign-page");
        Assert.DoesNotContain("Access__Origins", file.Text, StringComparison.Ordinal); // no entry can allow it
    }

    [Fact]
    public async Task A_refused_origin_is_logged_at_once_and_at_a_bounded_rate()
    {
        var logger = new RecordingLogger();
        using var loggers = LoggerFactory.Create(builder => builder.AddProvider(logger));
        using var log = new AccessLog(nodes.Local.Services.GetRequiredService<EventJournal>(), loggers.CreateLogger<AccessLog>());

        for (var i = 0; i < 1000; i++)
        {
            log.RefusedPage($"https://shop{i / 2}.test");
        }

        Assert.Equal(10, logger.Text.Split('\n').Distinct().Count());
        Assert.Equal(10, logger.Text.Split('\n').Length);

        await log.Poll(Cancelled);
        log.RefusedPage("https://shop0.test");
        Assert.Equal(11, logger.Text.Split('\n').Length);
    }

    /// <summary>Whatever routing takes for the path of a backup.</summary>
    [Theory]
    [InlineData("/cluster/backup", true)]
    [InlineData("/CLUSTER/Backup", true)]
    [InlineData("/cluster/backup/", true)]
    [InlineData("/%63luster/b%61ckup", true)]
    [InlineData("/x/../cluster/backup", true)]
    [InlineData("/health/../cluster/backup", true)]
    [InlineData("/health/%2e%2e/cluster/./backup", true)]
    [InlineData("/%zz/../cluster/backup", true)]
    [InlineData("/cluster%2Fbackup", false)]
    [InlineData("//cluster/backup", false)]
    [InlineData("/clu%C5%BFter/backup", false)] // a long s, which some comparisons take for an s
    public async Task No_spelling_of_the_backup_path_bypasses_the_origin_check(string path, bool leadsThere)
    {
        var target = path + "?no=1"; // the route would say that it takes no parameters

        (await nodes.Open.SendRaw("GET", target, Key)).Is(leadsThere ? 400 : 404);
        (await nodes.Open.SendRaw("GET", target, Key, ("Origin", Evil))).Is(leadsThere ? 403 : 404);
        (await nodes.Local.SendRaw("GET", target, ("Origin", Evil))).Is(403);
    }

    [Theory]
    [InlineData("PUT", "/v1/books/x", Evil, "*", null)]
    [InlineData("PUT", "/v1/books/x", "http://localhost:3000", "*", "http://localhost:3000")]
    [InlineData("DELETE", "/cluster/voters/n1", Evil, null, null)]
    [InlineData("DELETE", "/cluster/voters/n1", "http://localhost:3000", null, "http://localhost:3000")]
    [InlineData("GET", "/cluster/backup", Evil, null, null)]
    [InlineData("GET", "/cluster", Evil, "*", null)]
    public async Task A_CORS_preflight_gets_204_for_an_allowed_origin_and_403_otherwise(
        string method, string path, string page, string? withKeys, string? withoutKeys)
    {
        foreach (var (node, allowed) in new[] { (nodes.Open, withKeys), (nodes.Local, withoutKeys) })
        {
            var preflight = await node.Send("OPTIONS", path, ("Origin", page), ("Access-Control-Request-Method", method));

            Assert.Equal((allowed is null ? 403 : 204, allowed), (preflight.Status, preflight["Access-Control-Allow-Origin"]));
        }
    }

    [Fact]
    public async Task A_403_response_has_Access_Control_Allow_Origin_only_if_the_requests_origin_may_read_documents()
    {
        Assert.Equal("*", (await nodes.Open.Send("POST", "/cluster/transfer", ("Origin", Evil))).IsProblem(403, "foreign-page")["Access-Control-Allow-Origin"]);
        Assert.Null((await nodes.Local.Send("POST", "/cluster/transfer", ("Origin", Evil))).IsProblem(403, "foreign-page")["Access-Control-Allow-Origin"]);
        var known = await nodes.Local.Get("/v1/books", ("Origin", "http://localhost:3000"));
        Assert.Equal("http://localhost:3000", known["Access-Control-Allow-Origin"]);
        Assert.Contains("Origin", known["Vary"], StringComparison.Ordinal);
    }

    private static (string, string)[] Headers(string text) =>
        [.. text.Split("; ", StringSplitOptions.RemoveEmptyEntries).Select(header => header.Split(": ")).Select(parts => (parts[0], parts[1]))];

    public sealed class Nodes : FolderTest, IAsyncLifetime
    {
        /// <summary>With a key: any name, and documents for all pages.</summary>
        internal WebNode Open { get; private set; } = null!;

        /// <summary>Without settings: only for this machine.</summary>
        internal WebNode Local { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            Open = Own(await WebNode.StartAlone(Path.Combine(Folder, "open"), Keys.Setting("ops", "read,write,monitor,admin")));
            Local = Own(await WebNode.StartAlone(Path.Combine(Folder, "local")));
        }
    }
}
