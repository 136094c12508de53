using RestReplicas.Tests.Api.Access;
using RestReplicas.Tests.Api.Http;

namespace RestReplicas.Tests.Api.Swagger;

/// <summary>What nodes really answer stands in the OpenAPI document: the status, the media type, every header, and the body.</summary>
[Tier(Tier.Full)]
public class OpenApiTruthTests
{
    /// <summary>The standard HTTP headers that describe the connection and the body.</summary>
    private static readonly string[] OfHttp = ["Date", "Content-Length", "Content-Type", "Transfer-Encoding", "Connection", "Keep-Alive"];

    private readonly HashSet<string> _seen = [];
    private readonly HashSet<string> _undeclared = [];

    /// <summary>The operations of which a successful response was compared with its schema.</summary>
    private readonly HashSet<string> _validated = [];

    /// <summary>The requests that wait for their time limit. They run concurrently with the others.</summary>
    private readonly List<Task> _slow = [];
    private Description _description = null!;

    [Theory]
    [InlineData("Redirect")]
    [InlineData("Forward")]
    public async Task The_status_headers_and_bodies_of_real_responses_are_declared_in_the_OpenAPI_document(string onFollower)
    {
        await using var cluster = await WebCluster.Start(
            3,
            [
                .. WebCluster.LongTimeouts,
                ("Sessions:Cookie", "true"), ("Writes:OnFollower", onFollower), ("Documents:MaxScan", "100"),
                ("Logging:LogLevel:RestReplicas.Api.Cluster", "Information"), ("Logging:Console:LogLevel:Default", "None"),
            ]);
        var (leader, follower) = (await cluster.Leader(), await cluster.Follower());
        var logs = cluster.Nodes.Select(node => node.CaptureLog()).ToList();
        _description = await Description.Of(leader);
        foreach (var node in new[] { leader, follower })
        {
            await Writes(node);
            await node.CatchesUpWith(leader);
            await Reads(node);
            await Queries(node);
            await OfTheCluster(node);
        }

        await Task.WhenAll(_slow);
        await OtherOperations(leader);
        await ChangesOfTheCluster(cluster, follower);
        await Revocations();
        Assert.True(_undeclared.Count == 0, string.Join('\n', _undeclared));
        var withJson = _description.Operations.Where(operation => ReturnsJson(operation.Value)).Select(operation => operation.Key);

        // FormatTests validates that response, which needs an older cluster and half a minute.
        Assert.Equal(["POST /cluster/level"], withJson.Except(_validated));
        string[] expected =
        [
            "GET /v1/{collection}/{id} 304 Last-Modified", "GET /v1/{collection}/{id} 200 Vary", "GET /v1/{collection} 200 Content-Encoding",
            "GET /v1/{collection} 422 Server-Timing", "GET /v1/{collection} 200 X-Total-Count", "GET /v1/_changes 400 Vary", "PUT /v1/{collection}/{id} 201 Set-Cookie", "GET /v1/{collection}/{id} 404 Age",
            "PUT /v1/{collection}/{id} 415 Accept-Encoding", "PATCH /v1/{collection}/{id} 415 Accept-Patch", "PATCH /v1/{collection}/{id} 400 Accept-Patch", "PUT /v1/{collection}/{id} 202 Preference-Applied",
            "PUT /v1/{collection}/_indexes/{name} 201 ETag", "GET /v1/_changes 200 X-Accel-Buffering", "PUT /v1/{collection}/{id} 412 Replica-Acks",
            .. onFollower == "Redirect"
                ? (string[])["PUT /v1/{collection}/{id} 307 Location", "POST /cluster/transfer 307 Location", "DELETE /cluster/voters/{name} 307 Location"]
                : ["PUT /v1/{collection}/{id} 201 Via", "DELETE /cluster/voters/{name} 409 Via"],
        ];
        var unseen = expected.Except(_seen).ToList();
        Assert.True(unseen.Count == 0, $"never answered: {string.Join(", ", unseen)}; the nodes say: {string.Concat(logs.Select(log => log.Text))}");
    }

    private async Task Writes(WebNode node)
    {
        var large = $$"""{"title":"{{new string('a', 5000)}}"}""";
        await Ask(node, "PUT", "/v1/books/x", large);
        await Ask(node, "PUT", "/v1/books/x", large, ("If-Match", "\"1.1\""));
        await Ask(node, "PUT", "/v1/books/y", large, ("Prefer", "return=representation"), ("Idempotency-Key", node.Name));
        await Ask(node, "PUT", "/v1/books/y", large, ("Prefer", "return=minimal"), ("Idempotency-Key", node.Name));
        await Ask(node, "PUT", "/v1/books/y", "{}", ("Idempotency-Key", node.Name));
        await Ask(node, "PUT", "/v1/books/z?acks=leader", "{}", ("Prefer", "return=minimal"));
        await Ask(node, "PUT", "/v1/books/z?acks=all", "{}");
        await Ask(node, "PUT", "/v1/books/z", "[");
        await Ask(node, "PUT", "/v1/books/z", $"\"{new string('a', 1 << 20)}\"");
        await Ask(node, "PUT", "/v1/books/_z", "{}");
        await Ask(node, "PUT", "/v1/books/z", "text/plain", "{}");
        await Ask(node, "PUT", "/v1/books/z", "application/json", "{}", ("Content-Encoding", "zstd"));
        await Ask(node, "POST", "/v1/books", "{}");
        await Ask(node, "POST", "/v1/books?acks=leader", "{}");
        await Ask(node, "POST", "/v1/books", "{}", ("If-Match", "*"));
        await Ask(node, "PATCH", "/v1/books/x", "application/merge-patch+json", """{"n":1}""", ("Prefer", "return=representation"));
        await Ask(node, "PATCH", "/v1/books/none", "application/merge-patch+json", "{}");
        await Ask(node, "PATCH", "/v1/books/x", "application/merge-patch+json", "{}", ("If-Match", "\"1.1\""));
        await Ask(node, "PATCH", "/v1/books/x", "application/json-patch+json", """[{"op":"test","path":"/n","value":2}]""");
        await Ask(node, "PATCH", "/v1/books/x", "application/json-patch+json", """[{"op":"replace","path":"","value":2}]""");
        await Ask(node, "PATCH", "/v1/books/x", "text/plain", "{}");
        await Ask(node, "PATCH", "/v1/books/x", "application/merge-patch+json", large, ("Content-Encoding", "gzip"));
        await Ask(node, "PATCH", "/v1/books/x", "application/merge-patch+json", "{}", ("Content-Encoding", "zstd"));
        await Ask(node, "DELETE", "/v1/books/none");
        await Ask(node, "DELETE", "/v1/books/z", "", ("If-Match", "\"1.1\""));
        await Ask(node, "DELETE", "/v1/books/z?acks=leader");
        await Ask(node, "DELETE", "/v1/books/y");
        await Ask(node, "POST", "/v1/_batch", """{"operations":[{"op":"put","collection":"books","id":"b","document":{}}]}""", ("Prefer", "return=minimal"));
        await Ask(node, "POST", "/v1/_batch?acks=leader", """{"operations":[{"op":"post","collection":"books","document":{}}]}""", ("Prefer", "return=minimal"));
        await Ask(node, "POST", "/v1/_batch", """{"operations":[{"op":"check","collection":"books","id":"none","ifMatch":"*"}]}""");
        await Ask(node, "POST", "/v1/_batch", """{"operations":[]}""");
        var many = Enumerable.Repeat("""{"op":"post","collection":"many","document":{}}""", 101); // more than a sort may read
        await Ask(node, "POST", "/v1/_batch", $$"""{"operations":[{{string.Join(',', many)}}]}""");
        await Ask(node, "PUT", "/v1/books/_indexes/by-title", """{"path":"title"}""");
        await Ask(node, "PUT", "/v1/books/_indexes/by-title", """{"path":"title"}""");
        await Ask(node, "PUT", "/v1/books/_indexes/by-title", """{"path":"title"}""", ("If-Match", "*"));
        await Ask(node, "PUT", "/v1/books/_indexes/by-n?acks=leader", """{"path":"n"}""");
        await Ask(node, "DELETE", "/v1/books/_indexes/by-n");
        await Ask(node, "DELETE", "/v1/books/_indexes/none");
        await Ask(node, "DELETE", "/v1/books/_indexes/by-title", "", ("If-Match", "*"));
        await Ask(node, "DELETE", "/v1/books/_indexes/by-title?acks=leader");
    }

    private async Task Reads(WebNode node)
    {
        foreach (var method in new[] { "GET", "HEAD" })
        {
            var found = await Ask(node, method, "/v1/books/x");
            await Ask(node, method, "/v1/books/x", "", ("If-None-Match", found["ETag"]!));
            await Ask(node, method, "/v1/books/x", "", ("Accept-Encoding", "br"), ("Cookie", SessionCookieTests.Cookie(found)));
            await Ask(node, method, "/v1/books/x", "", ("If-None-Match", "x"));
            await Ask(node, method, "/v1/books/x", "", ("If-Match", "\"1.1\""));
            await Ask(node, method, "/v1/books/x", "", ("Accept-Encoding", "identity;q=0, *;q=0"));
            await Ask(node, method, "/v1/books/none");
            await Ask(node, method, "/v1/books/none", "", ("If-Match", "*"));
            await Ask(node, method, "/v1/books/x?consistency=leader");
            await Ask(node, method, "/v1/books/x?consistency=linearizable");
            await Ask(node, method, "/v1/books/x?minPosition=9.999999&timeout=1");
            await Ask(node, method, "/v1/books/x?minPosition=9.999999&timeout=1", "", ("Cache-Control", "only-if-cached"));
            await Ask(node, method, "/v1/books?limit=1", "", ("Prefer", "count=exact"));
            await Ask(node, method, "/v1/books", "", ("Accept-Encoding", "gzip"));
            await Ask(node, method, "/v1/books", "", ("Accept-Encoding", "identity;q=0, *;q=0"));
            await Ask(node, method, "/v1/books?limit=0");
            await Ask(node, method, "/v1/many?sort=n");
            await Ask(node, method, "/v1/books/_indexes");
            await Ask(node, method, "/v1/books/_indexes/none");
            await Ask(node, method, "/v1/books/_indexes/by-title?consistency=leader");
            await Ask(node, method, "/v1");
            await Ask(node, method, "/v1?verbose=1");
            await Ask(node, method, $"/v1/_positions/{found["Replica-Position"]}");
            await Ask(node, method, "/v1/_positions/9.999999");
            await Ask(node, method, "/v1/_positions/0.0");
            await Ask(node, method, "/v1/_changes?since=0");
            await Ask(node, method, "/v1/books/_changes?since=0&limit=1");
            await Ask(node, method, "/v1/_changes?since=0&limit=1", "", ("Accept", "text/event-stream"));
            await Ask(node, method, "/v1/_changes?since=x");
            await Ask(node, method, "/v1/_changes", "", ("Accept", "image/png"));
            _slow.Add(Ask(node, method, $"/v1/_changes?since={node.Status.View.Term}.999999"));
        }
    }

    private async Task Queries(WebNode node)
    {
        const string Where = """ "where":{"n":7} """;
        var at = (await Ask(node, "POST", "/v1/books/_delete", $"{{{Where}}}"))["Replica-At"] ?? "1.1";
        (string Route, string Query)[] queries =
        [
            ("_find", """{"limit":1}"""),
            ("_summary", $"{{{Where}}}"),
            ("_validate", """{"schema":{"required":["isbn"]}}"""),
            ("_erase", $"{{{Where}}}"),
            ("_delete", $"{{{Where}}}"),
            ("_patch", $$$"""{{{{Where}}},"patch":{}}"""),
            ("_restore", $$"""{{{Where}},"at":"{{at}}"}"""),
        ];
        foreach (var (route, query) in queries)
        {
            var path = $"/v1/books/{route}";
            await Ask(node, "POST", path, query, ("Prefer", "count=exact"), ("Accept-Encoding", "gzip"));
            await Ask(node, "POST", $"{path}?consistency=leader", query);
            await Ask(node, "POST", path, "text/plain", query);
            await Ask(node, "POST", path, query, ("Content-Encoding", "zstd"));
            await Ask(node, "POST", path, query.PadRight((1 << 20) + 1));
        }

        await Ask(node, "POST", "/v1/many/_find", """{"sort":"n"}""");
    }

    private async Task OfTheCluster(WebNode node)
    {
        await Ask(node, "GET", "/cluster");
        await Ask(node, "HEAD", "/cluster?verbose=1");
        await Ask(node, "HEAD", "/cluster/events");
        await Ask(node, "GET", "/cluster/history?event=process&limit=1");
        await Ask(node, "GET", "/cluster/history?event=none");
        await Ask(node, "GET", "/cluster/backup");
        await Ask(node, "GET", "/cluster/queries");
        await Ask(node, "GET", "/cluster/queries?limit=0");
        await Ask(node, "GET", "/cluster/rolled-back");
        await Ask(node, "GET", "/cluster/rolled-back?limit=0");
        await Ask(node, "POST", "/cluster/transfer?to=n9");
        await Ask(node, "POST", "/cluster/transfer?to=-");
        await Ask(node, "PUT", "/cluster/voters/n9");
        await Ask(node, "DELETE", "/cluster/voters/n9");
        foreach (var check in new[] { "live", "ready", "joined", "leader", "follower" })
        {
            await Ask(node, "GET", $"/health/{check}");
            await Ask(node, "HEAD", $"/health/{check}");
            await Ask(node, "OPTIONS", $"/health/{check}");
            await Ask(node, "GET", $"/health/{check}?verbose=1");
        }
    }

    private async Task OtherOperations(WebNode leader)
    {
        await Ask(leader, "PUT", "/v1/rooms/_schema?acks=leader", """{"required":["n"]}""");
        await Ask(leader, "GET", "/v1/rooms/_schema");
        await Ask(leader, "PUT", "/v1/rooms/a", "{}");
        await Ask(leader, "PUT", "/v1/rooms/a", """{"n":1}""");
        await Ask(leader, "DELETE", "/v1/books/_schema?acks=leader");
        await Ask(leader, "PUT", "/v1/rooms/_indexes/n", """{"path":"n","unique":true}""");
        await Ask(leader, "GET", "/v1/rooms/_indexes/n");
        await Ask(leader, "GET", "/v1/rooms/_indexes");
        await Ask(leader, "PUT", "/v1/rooms/b", """{"n":1}""");
        await Ask(leader, "GET", "/v1/rooms/_summary?by=n&sum=n");
        await Ask(leader, "POST", "/v1/rooms/_update", """{"where":{"n":1},"update":{"$set":{"free":true}}}""");
        await Ask(leader, "PATCH", "/v1/rooms/a", """{"beds":2}""");
        await Ask(leader, "PATCH", "/v1/rooms?n=1", """{"free":false}""");
        await Ask(leader, "DELETE", "/v1/rooms?n=1");
        await Ask(leader, "GET", "/v1/rooms/a/_versions");
        await Ask(leader, "DELETE", "/v1/books/y/_versions?acks=leader");
        await Ask(leader, "POST", "/v1/rooms/_summary", """{"by":"n"}""");
    }

    private async Task ChangesOfTheCluster(WebCluster cluster, WebNode follower)
    {
        await AskUntilAccepted(cluster.AnyLeader, "DELETE", $"/cluster/voters/{follower.Name}");
        await AskUntilAccepted(cluster.AnyLeader, "PUT", $"/cluster/voters/{follower.Name}");
        await AskUntilAccepted(cluster.AnyLeader, "POST", "/cluster/transfer");
        await AskUntilAccepted(() => Task.FromResult(follower), "POST", $"/cluster/compact/{follower.Name}");
    }

    private async Task Revocations()
    {
        await using var cluster = await WebCluster.Start(1, RevocationRequests.BothKeys);
        var node = await cluster.AnyLeader();
        await Ask(node, "POST", "/cluster/revocations", """{"name":"leaver"}""", RevocationRequests.Admin);
        await Ask(node, "GET", "/cluster/revocations", "", RevocationRequests.Admin);
    }

    private Task AskUntilAccepted(Func<Task<WebNode>> node, string method, string path) =>
        Eventually.Holds(async () => (await Ask(await node(), method, path)).Status < 300);

    /// <summary>No schema describes a returned document, because a union would take their types from generated clients.</summary>
    private static bool HasDescribedBody(TestResponse answer) =>
        answer.Bytes.Length > 0
        && answer["Content-Type"]?.Split(';')[0] is "application/json" or "application/problem+json"
        && answer["Content-Encoding"] is null
        && answer["Preference-Applied"] != "return=representation";

    private bool ReturnsJson(JsonElement operation) => _description.Responses(operation)
        .Where(response => response.Status[0] == '2')
        .Any(response => Description.Contents(response.Answer).Any(content => content.Name == "application/json"));

    private Task<TestResponse> Ask(
        WebNode node, string method, string path, string body = "", params (string Name, string Value)[] headers) =>
        Ask(node, method, path, "application/json", body, headers);

    private async Task<TestResponse> Ask(
        WebNode node, string method, string path, string type, string body, params (string Name, string Value)[] headers)
    {
        var answer = await node.Send(method, path, body.Length == 0 ? null : WebNode.Content(body, type), headers);
        lock (_seen)
        {
            Compare(_description.FindOperation(method, path), answer);
        }

        return answer;
    }

    private void Compare(string operation, TestResponse answer)
    {
        var name = $"{operation} {answer.Status}";
        var declared = _description.Responses(_description.Operations[operation]).FirstOrDefault(a =>
            a.Status == $"{answer.Status}").Answer;
        if (declared.ValueKind == default)
        {
            _undeclared.Add($"{name}: {answer.Text}");
            return;
        }

        var type = answer["Content-Type"]?.Split(';')[0];
        if (answer.Bytes.Length > 0 && Description.Contents(declared).All(content => content.Name != type))
        {
            _undeclared.Add($"{name} {type}");
        }

        foreach (var content in Description.Contents(declared).Where(content => content.Name == type && HasDescribedBody(answer)))
        {
            var errors = _description.Bodies.FindErrors(content.Value.GetProperty("schema"), answer.Json);
            _undeclared.UnionWith(errors.Select(error => $"{name} {error}"));
            if (answer.Status < 300)
            {
                _validated.Add(operation);
            }
        }

        var headers = answer.Headers.Except(OfHttp, StringComparer.OrdinalIgnoreCase).ToList();
        _seen.UnionWith(headers.Select(header => $"{name} {header}"));
        _undeclared.UnionWith(headers.Except(_description.Headers(declared).Keys, StringComparer.OrdinalIgnoreCase).Select(header => $"{name} {header}"));
    }
}
