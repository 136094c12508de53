using System.Net.Http.Headers;
using Microsoft.AspNetCore.Routing;
using RestReplicas.Api.Access;
using RestReplicas.Telemetry;

namespace RestReplicas.Tests.Api.Access;

/// <summary>Every route with every kind of key: at the leader, across a redirect, and through a follower that forwards.</summary>
[Tier(Tier.Full)]
public sealed class KeyTableTests : IDisposable
{
    private const string Batch = """{"operations":[{"op":"post","collection":"books","document":{}}]}""";
    private const string Query = """{"where":{"title":"Edda"}}""";

    /// <summary>Route, the scopes of which one is needed (none: open to everybody), and a request for it.</summary>
    internal static readonly (string Route, string Scopes, string Path, string? Body)[] Table =
    [
        ("GET /", "", "/", null),
        ("GET /dashboard/{file}", "", "/dashboard/main.js", null),
        ("GET /restreplicas.js", "", "/restreplicas.js", null),
        ("GET /restreplicas.d.ts", "", "/restreplicas.d.ts", null),
        ("GET /swagger/v1/swagger.json", "", "/swagger/v1/swagger.json", null),
        ("GET /swagger/v1/generators.json", "", "/swagger/v1/generators.json", null),
        ("GET /swagger/v1/page.json", "", "/swagger/v1/page.json", null),
        ("GET /swagger/v1/servers.json", "", "/swagger/v1/servers.json", null),
        ("GET /swagger/page.css", "", "/swagger/page.css", null),
        ("GET /swagger/page.js", "", "/swagger/page.js", null),
        ("GET /health/live", "", "/health/live", null),
        ("GET /health/ready", "", "/health/ready", null),
        ("GET /health/joined", "", "/health/joined", null),
        ("GET /health/leader", "", "/health/leader", null),
        ("GET /health/follower", "", "/health/follower", null),
        ("GET /metrics", "monitor", "/metrics", null),
        ("GET /cluster", "monitor", "/cluster", null),
        ("GET /cluster/events", "monitor", "/cluster/events", null),
        ("GET /cluster/history", "monitor", "/cluster/history", null),
        ("GET /cluster/queries", "admin", "/cluster/queries", null),
        ("GET /cluster/rolled-back", "admin", "/cluster/rolled-back", null),
        ("GET /cluster/backup", "admin", "/cluster/backup", null),
        ("POST /cluster/transfer", "admin", "/cluster/transfer?to=n9", null),
        ("GET /cluster/revocations", "monitor", "/cluster/revocations", null),
        ("POST /cluster/revocations", "all", "/cluster/revocations", """{"name":"nobody"}"""),
        ("POST /cluster/compact/{name}", "admin", "/cluster/compact/n9", null),
        ("POST /cluster/level", "admin", "/cluster/level", null),
        ("PUT /cluster/voters/{name}", "admin", "/cluster/voters/n9", null),
        ("DELETE /cluster/voters/{name}", "admin", "/cluster/voters/n9", null),
        ("GET /v1", "read", "/v1", null),
        ("GET /v1/_changes", "read", "/v1/_changes?since=0", null),
        ("GET /v1/_positions/{position}", "read write", "/v1/_positions/1.1", null),
        ("POST /v1/_batch", "write", "/v1/_batch", Batch),
        ("GET /v1/{collection}", "read", "/v1/books?consistency=leader", null),
        ("POST /v1/{collection}", "write", "/v1/books", "{}"),
        ("GET /v1/{collection}/_changes", "read", "/v1/books/_changes?since=0", null),
        ("GET /v1/{collection}/_summary", "read", "/v1/books/_summary", null),
        ("POST /v1/{collection}/_find", "read", "/v1/books/_find?consistency=leader", Query),
        ("POST /v1/{collection}/_validate", "read", "/v1/books/_validate?consistency=leader", """{"schema":{}}"""),
        ("POST /v1/{collection}/_summary", "read", "/v1/books/_summary?consistency=leader", Query),
        ("POST /v1/{collection}/_delete", "both", "/v1/books/_delete", Query),
        ("POST /v1/{collection}/_patch", "both", "/v1/books/_patch", """{"where":{"title":"Edda"},"patch":{}}"""),
        ("POST /v1/{collection}/_update", "both", "/v1/books/_update", """{"where":{"title":"Edda"},"update":{"$inc":{"n":1}}}"""),
        ("POST /v1/{collection}/_erase", "both", "/v1/books/_erase", """{"where":{"n":-1}}"""),
        ("POST /v1/{collection}/_restore", "both", "/v1/books/_restore", """{"at":"2026-12-22"}"""),
        ("GET /v1/{collection}/_schema", "read", "/v1/books/_schema", null),
        ("PUT /v1/{collection}/_schema", "write", "/v1/books/_schema", "{}"),
        ("DELETE /v1/{collection}/_schema", "write", "/v1/books/_schema", null),
        ("GET /v1/{collection}/_indexes", "read", "/v1/books/_indexes", null),
        ("GET /v1/{collection}/_indexes/{name}", "read", "/v1/books/_indexes/by-title", null),
        ("PUT /v1/{collection}/_indexes/{name}", "write", "/v1/books/_indexes/by-title", """{"path":"title"}"""),
        ("DELETE /v1/{collection}/_indexes/{name}", "write", "/v1/books/_indexes/by-title", null),
        ("GET /v1/{collection}/{id}", "read", "/v1/books/edda?consistency=leader", null),
        ("PUT /v1/{collection}/{id}", "write", "/v1/books/edda", "{}"),
        ("PATCH /v1/{collection}/{id}", "write", "/v1/books/edda", "{}"),
        ("DELETE /v1/{collection}/{id}", "write", "/v1/books/edda", null),
        ("GET /v1/{collection}/{id}/_versions", "read", "/v1/books/edda/_versions?consistency=leader", null),
        ("DELETE /v1/{collection}/{id}/_versions", "write", "/v1/books/edda/_versions", null),
        ("POST /v1/{collection}/_restore", "both", "/v1/books/_restore?.at=2026-12-22", null),
        ("PATCH /v1/{collection}", "both", "/v1/books?title=Edda", "{}"), // how many match tells what is there
        ("DELETE /v1/{collection}", "write", "/v1/books?all=true", null),
    ];

    private static readonly string[] Scopes = ["read", "write", "monitor", "admin"];

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = true });
    private readonly HashSet<string> _seen = [];
    private readonly List<string> _wrong = [];

    public void Dispose() => _http.Dispose();

    [Fact]
    public async Task Every_route_accepts_only_API_keys_with_the_required_scope_and_collection()
    {
        await using var cluster = await WebCluster.Start(
            3, [.. WebCluster.LongTimeouts, .. Scopes.SelectMany(scope => Keys.Setting(scope, scope)),
                .. Keys.Setting("others", "read,write", "others,book")]);
        var (leader, follower) = (await cluster.Leader(), await cluster.Follower());
        Assert.Empty(Routes(leader).Except(Table.Select(row => row.Route)).Select(route => $"{route} needs a row in {nameof(Table)}."));

        foreach (var row in Table)
        {
            string[] methods = row.Route.StartsWith("GET ", StringComparison.Ordinal) && !row.Path.StartsWith("/swagger", StringComparison.Ordinal) && row.Path != "/cluster/backup"
                ? ["GET", "HEAD"]
                : [row.Route.Split(' ')[0]];
            foreach (var method in methods)
            {
                await Check(row, method, leader, "X-Api-Key", "");
                await Check(row, method, follower, "X-Api-Key", ""); // redirected, if only the leader can answer
                await Check(row, method, follower, "Authorization", "Bearer "); // forwarded
            }
        }

        Assert.Empty(_wrong);
        Assert.Contains("redirected", _seen);
        Assert.Contains("forwarded", _seen);

        // Whether a request is direct, redirected or forwarded, only the node that executes it reports the caller.
        await Eventually.Holds(
            () => cluster.Nodes.Sum(node => node.Services.GetRequiredService<EventJournal>().Latest(EventJournal.Access, EventFile.MaxEvents)
                .Count(e => Encoding.UTF8.GetString(e.Json.Span).Contains("POST /cluster/transfer", StringComparison.Ordinal))) == 3);
    }

    [Fact]
    public async Task The_leader_authenticates_forwarded_requests_against_its_own_API_keys()
    {
        while (!await AskWhileOneLeads()) // on a busy machine another may be elected, which has the keys
        {
        }
    }

    private async Task<bool> AskWhileOneLeads()
    {
        await using var cluster = await WebCluster.Start(
            3, [.. WebCluster.LongTimeouts, .. Scopes.SelectMany(scope => Keys.Setting(scope, scope))]);
        var (leader, follower) = (await cluster.Leader(), await cluster.Follower());
        leader.Services.GetRequiredService<KeyRing>().Replace([]);
        var before = leader.Node.Status.View.Last;

        var forwarded = new List<string>();
        foreach (var row in Table.Where(row => row.Scopes.Length > 0 && row.Path != "/cluster/events"))
        {
            using var request = Request(row, row.Route.Split(' ')[0], follower);
            request.Headers.Add("Authorization", $"Bearer {Keys.Of(row.Scopes.Split(' ')[0])}");
            using var answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, TestContext.Current.CancellationToken);
            if (answer.Headers.Via.Count > 0)
            {
                forwarded.Add(row.Route);
                Assert.True(answer.StatusCode == HttpStatusCode.Unauthorized || !leader.Node.Status.Leads, $"{row.Route}: {answer.StatusCode}");
            }
        }

        if (!leader.Node.Status.Leads)
        {
            return false;
        }

        Assert.Empty(Table.Where(row => row.Scopes is "write" || row.Route.StartsWith("DELETE ", StringComparison.Ordinal)).Select(row => row.Route).Except(forwarded));
        Assert.Equal(before, leader.Node.Status.View.Last);
        return true;
    }

    private async Task Check((string Route, string Scopes, string Path, string? Body) row, string method, WebNode node, string header, string scheme)
    {
        var open = row.Scopes.Length == 0;
        await Ask(null, open ? null : 401);
        await Ask(Keys.Of("read", "z"), open ? null : 401);
        await Ask(Keys.Of("stranger"), open ? null : 401);
        foreach (var scope in Scopes)
        {
            await Ask(Keys.Of(scope), open || row.Scopes.Split(' ').Contains(scope) ? null : 403);
        }

        var isOfBooks = row.Route.Contains("{collection}", StringComparison.Ordinal) || row.Body == Batch;
        await Ask(Keys.Of("others"), open || (!isOfBooks && row.Scopes.Split(' ').Intersect(["read", "write"]).Any()) ? null : 403);

        async Task Ask(string? key, int? refusal)
        {
            using var request = Request(row, method, node);
            if (key is not null)
            {
                request.Headers.TryAddWithoutValidation(header, scheme + key);
            }

            using var answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, TestContext.Current.CancellationToken);
            var status = (int)answer.StatusCode;
            if (refusal is null ? status is 401 or 403 or >= 500 and not 503 : status != refusal)
            {
                _wrong.Add($"{method} {row.Path} at {node.Name} with {key ?? "no key"} in {header}: {status} instead of {(refusal is null ? "an answer" : $"{refusal}")}");
            }

            _seen.Add(answer.Headers.Via.Count > 0 ? "forwarded" : request.RequestUri!.Authority != new Uri(node.Url).Authority ? "redirected" : "here");
            Assert.Equal(answer.StatusCode == HttpStatusCode.Unauthorized, answer.Headers.WwwAuthenticate.Count > 0 && refusal == 401);
        }
    }

    private static HttpRequestMessage Request((string Route, string Scopes, string Path, string? Body) row, string method, WebNode node)
    {
        var request = new HttpRequestMessage(new(method), node.Url + row.Path);
        if (row.Body is { } body)
        {
            request.Content = new ByteArrayContent(Encoding.UTF8.GetBytes(body));
            request.Content.Headers.ContentType = new MediaTypeHeaderValue(method == "PATCH" ? "application/merge-patch+json" : "application/json");
        }

        return request;
    }

    internal static IEnumerable<string> Routes(WebNode node) =>
        from route in node.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>()
        from method in route.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? []
        where method is not ("HEAD" or "OPTIONS") // those of the same path
        let path = $"/{route.RoutePattern.RawText!.Trim('/')}"
        select $"{method} {(path.StartsWith("/dashboard/", StringComparison.Ordinal) ? "/dashboard/{file}" : path)}";
}
