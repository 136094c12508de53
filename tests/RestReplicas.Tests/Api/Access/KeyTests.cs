using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using RestReplicas.Api.Access;
using RestReplicas.Configuration.Loading;
using RestReplicas.Telemetry;

namespace RestReplicas.Tests.Api.Access;

/// <summary>What keys for some collections see and change, and what refusals say.</summary>
public sealed class KeyTests(KeyTests.KeyNode fixture) : IClassFixture<KeyTests.KeyNode>
{
    private static readonly (string, string) All = Keys.Header("all");
    private static readonly (string, string) Shop = Keys.Header("shop");

    private WebNode Node => fixture.Node;

    [Fact]
    public async Task A_401_or_403_response_says_whether_an_API_key_or_a_scope_or_access_to_the_collection_is_missing()
    {
        var none = (await Node.Get("/v1/orders")).IsProblem(401, "key-required").AssertDetailContains("'X-Api-Key: rr_…'");
        Assert.Equal("Bearer", none["WWW-Authenticate"]);
        (await Node.Get("/not-there")).IsProblem(401, "key-required");
        var wrong = (await Node.Get("/v1/orders", ("X-Api-Key", Keys.Of("shop", "b")))).IsProblem(401, "key-required");
        Assert.Equal("Bearer error=\"invalid_token\"", wrong["WWW-Authenticate"]);

        var scope = (await Node.Get("/metrics", Shop)).IsProblem(403, "key-refused").AssertDetailContains("'shop'", "monitor");
        Assert.Equal("Bearer error=\"insufficient_scope\", scope=\"monitor\"", scope["WWW-Authenticate"]);
        var collection = (await Node.Get("/v1/books", Shop)).IsProblem(403, "key-refused").AssertDetailContains("'shop'", "'books'");
        Assert.Equal("collection", collection.Field("parameter"));
        foreach (var neighbour in (string[])["shopping", "shop", "Shop-is", "order", "orders-1"])
        {
            (await Node.Get($"/v1/{neighbour}", Shop)).IsProblem(403, "key-refused");
        }
    }

    /// <summary>Proxies in front may ask for a password of their own.</summary>
    [Theory]
    [InlineData("Basic c2hvcDpzZWNyZXQ=")]
    [InlineData("Bearer eyJhbGciOiJIUzI1NiJ9.e30.x")]
    public async Task An_Authorization_header_without_an_API_key_is_ignored(string authorization)
    {
        (await Node.Get("/v1/orders", ("Authorization", authorization), Shop)).Is(200);
        (await Node.Get("/v1/orders", ("Authorization", authorization))).IsProblem(401, "key-required");
    }

    [Theory]
    [InlineData("rr_")]
    [InlineData("rr_shop")]
    [InlineData("rr_shop_")]
    [InlineData("rr__aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa")]
    [InlineData("rr_SHOP_aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa")]
    [InlineData("rr_shop_aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa ,rr_shop_aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa")]
    public async Task A_malformed_API_key_gets_401(string key)
    {
        (await Node.Get("/v1/orders", ("X-Api-Key", key))).IsProblem(401, "key-required");
        (await Node.Get("/v1/orders", ("X-Api-Key", key + new string('x', 1000)))).IsProblem(401, "key-required");
    }

    [Fact]
    public async Task A_did_you_mean_suggestion_never_names_a_collection_that_the_API_key_may_not_read()
    {
        await Node.Put("/v1/shopcatalogue/x", "{}", All);

        Assert.Contains("'shopcatalogue'", (await Node.Get("/v1/shop-catalogue", All)).Is(200).Text, StringComparison.Ordinal);
        Assert.DoesNotContain("shopcatalogue", (await Node.Get("/v1/shop-catalogue", Shop)).Is(200).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_collection_list_and_the_change_feed_show_only_collections_that_the_key_may_read()
    {
        var before = (await Node.Put("/v1/books/hidden", "{}", All)).Is(201)["Replica-Position"];
        var batch = """{"operations":[{"op":"put","collection":"orders","id":"a","document":{}},{"op":"put","collection":"books","id":"b","document":{}}]}""";
        var at = (await Node.Post("/v1/_batch", batch, All)).Is(200).Field("position");
        (await Node.Put("/v1/books/hidden", "{}", All)).Is(200);
        (await Node.Put("/v1/shop-is/c", "{}", Shop)).Is(201);

        var moment = (await Node.Send("DELETE", "/v1/nothing?all=true", All)).Is(200)["Replica-At"];
        foreach (var list in (string[])["/v1", $"/v1?.at={moment}"])
        {
            Assert.Contains("\"books\"", (await Node.Get(list, All)).Is(200).Text, StringComparison.Ordinal);
            var collections = (await Node.Get(list, Shop)).Is(200).Json.GetProperty("collections").EnumerateArray().Select(c => c.GetProperty("name").GetString()!).ToList();
            Assert.Contains("orders", collections);
            Assert.Contains("shop-is", collections);
            Assert.All(collections, name => Assert.Matches("^(orders$|shop-)", name));
        }

        var page = (await Node.Get($"/v1/_changes?since={before}", Shop)).Is(200);
        Assert.Equal([("orders", "a"), ("shop-is", "c")], Changes(page.Json.GetProperty("events").EnumerateArray()));
        var stream = (await Node.Get($"/v1/_changes?since={before}&limit=2", Shop, ("Accept", "text/event-stream"))).Is(200);
        var events = stream.Text.Split('\n').Where(line => line.StartsWith("data: {\"position\":", StringComparison.Ordinal) && line.Contains("changes", StringComparison.Ordinal));
        Assert.Equal([("orders", "a"), ("shop-is", "c")], Changes(events.Select(line => JsonElement.Parse(line["data: ".Length..]))));

        // A position tells what became of a write, but not what it wrote elsewhere.
        Assert.Contains("\"id\":\"a\"", (await Node.Get($"/v1/_positions/{at}", All)).Is(200).Text, StringComparison.Ordinal);
        var outcome = (await Node.Get($"/v1/_positions/{at}", Shop)).Is(200).Json.GetProperty("outcome");
        Assert.Equal((200, JsonValueKind.Null, JsonValueKind.Null), (outcome.GetProperty("status").GetInt32(), outcome.GetProperty("id").ValueKind, outcome.GetProperty("results").ValueKind));

        static IEnumerable<(string?, string?)> Changes(IEnumerable<JsonElement> events) => events.SelectMany(e => e.GetProperty("changes").EnumerateArray())
            .Select(change => (change.GetProperty("collection").GetString(), change.GetProperty("id").GetString()));
    }

    [Theory]
    [InlineData("shop", "put orders, put books", 1)]
    [InlineData("shop", "put orders, check books", 1)]
    [InlineData("reader", "check orders, put orders", 1)]
    [InlineData("reader", "check orders", null)]
    [InlineData("writer", "check orders, put orders", null)]
    public async Task A_whole_batch_gets_403_if_the_key_does_not_allow_one_of_its_operations(string key, string operations, int? refused)
    {
        var collection = $"shop-{Guid.NewGuid():N}";
        var parts = operations.Split(", ").Select((operation, i) => operation.Split(' ') switch
        {
            ["check", var name] => $$"""{"op":"check","collection":"{{name}}","id":"none","ifNoneMatch":"*"}""",
            [_, "orders"] => $$"""{"op":"put","document":{},"collection":"{{collection}}","id":"{{i}}"}""",
            [_, var name] => $$"""{"op":"put","document":{},"collection":"{{name}}","id":"{{i}}"}""",
            _ => throw new ArgumentException(operation),
        });
        var answer = await Node.Post("/v1/_batch", $$"""{"operations":[{{string.Join(',', parts)}}]}""", Keys.Header(key));

        if (refused is null)
        {
            answer.Is(200);
            return;
        }

        answer.IsProblem(403, "key-refused");
        Assert.Equal(($"{refused}", $"/operations/{refused}"), (answer.Field("operation"), answer.Field("path")));
        Assert.Empty((await Node.Get($"/v1/{collection}", All)).Is(200).Json.GetProperty("items").EnumerateArray());
    }

    /// <summary>The log keeps the keys of writes: who may only read could push out those of others.</summary>
    [Fact, Tier(Tier.Full)]
    public async Task A_read_only_API_key_may_send_a_batch_of_only_checks_and_no_log_entry_is_written()
    {
        var version = (await Node.Put("/v1/orders/checked", "{}", All)).Is(201).Field("version");
        var before = await Node.LogEndWhenIdle();
        foreach (var (condition, status) in new[] { ($"\"ifMatch\":\"\\\"{version}\\\"\"", 200), ("\"ifNoneMatch\":\"*\"", 412), ("\"ifMatch\":\"\\\"1.1\\\"\"", 412) })
        {
            var batch = $$"""{"operations":[{"op":"check","collection":"orders","id":"none","ifNoneMatch":"*"},{"op":"check","collection":"orders","id":"checked",{{condition}}}]}""";
            var reader = (await Node.Post("/v1/_batch", batch, Keys.Header("reader"), ("Idempotency-Key", condition.Replace('"', '.')))).Is(status);
            Assert.Equal(before, Node.Node.Status.View.Last);

            var writer = (await Node.Post("/v1/_batch", batch, All)).Is(status);
            Assert.Equal((status == 412 ? "1" : null, status == 412 ? version : null), (reader.Field("operation"), reader.Field("current")));
            Assert.Equal((writer.Field("operation"), writer.Field("current")), (reader.Field("operation"), reader.Field("current")));
            before = Node.Node.Status.View.Last;
        }
    }

    /// <summary>Some servers let a header, a parameter or a form override the method.</summary>
    [Theory]
    [InlineData("X-HTTP-Method-Override")]
    [InlineData("X-HTTP-Method")]
    [InlineData("X-Method-Override")]
    [InlineData("_method")]
    public async Task Method_override_headers_and_parameters_do_not_let_a_key_write_beyond_its_rights(string name)
    {
        await Node.Put("/v1/orders/kept", "{}", All);
        await Node.Put("/v1/books/kept", "{}", All);
        var before = await Node.LogEndWhenIdle();
        foreach (var (key, path) in new[] { ("reader", "/v1/orders/kept"), ("reader", "/v1/orders"), ("shop", "/v1/books/kept"), ("shop", "/v1/books") })
        {
            foreach (var method in (string[])["POST", "PUT", "PATCH", "DELETE"])
            {
                await Node.Get(path, Keys.Header(key), (name, method));
                await Node.Get($"{path}?{name}={method}", Keys.Header(key));
                await Node.Post(path, "{}", Keys.Header(key), (name, method));
                await Node.Post($"{path}?{name}={method}", "{}", Keys.Header(key));
                await Node.Send("POST", path, new FormUrlEncodedContent([new(name, method)]), Keys.Header(key));
            }
        }

        Assert.Equal(before, Node.Node.Status.View.Last);
    }

    [Fact]
    public async Task No_spelling_of_a_path_gives_a_key_access_to_another_collection()
    {
        (await Node.Put("/v1/books/spelled", "{}", All)).Is(201);
        var before = await Node.LogEndWhenIdle();
        var reached = 0;
        foreach (var target in (string[])[
            "/v1/%62ooks/spelled", "/V1/books/spelled", "/v1/books/spelled/", "/v1/./books/spelled", "/v1/orders/../books/spelled", "/v1/orders/%2e%2e/books/spelled",
            "/v1/orders/..%2Fbooks%2Fspelled", "/v1/orders%2F..%2Fbooks/spelled", @"/v1/orders/..\books\spelled", "/v1/orders;/../books/spelled", "/v1//books/spelled", "//v1/books/spelled",
            "/v1/%2562ooks/spelled", "/v1/BOOKS/spelled"])
        {
            reached += (await Node.SendRaw("GET", target, All)).Status == 200 ? 1 : 0;
            Assert.InRange((await Node.SendRaw("GET", target, Shop)).Status, 400, 499);
            Assert.InRange((await Node.SendRaw("DELETE", target, Shop)).Status, 400, 499);
        }

        Assert.InRange(reached, 5, 13);
        Assert.Equal(before, Node.Node.Status.View.Last);
    }

    [Fact]
    public async Task A_write_only_key_gets_no_document_with_Prefer_return_representation()
    {
        (await Node.Put("/v1/orders/secret", """{"secret":1}""", All)).Is(201);
        using var patch = new StringContent("""{"n":1}""", new System.Net.Http.Headers.MediaTypeHeaderValue("application/merge-patch+json"));

        var answer = (await Node.Send("PATCH", "/v1/orders/secret", patch, Keys.Header("writer"), ("Prefer", "return=representation"))).Is(200);

        Assert.Null(answer["Preference-Applied"]);
        Assert.DoesNotContain("secret\":1", answer.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Idempotency_keys_are_scoped_to_the_name_of_the_API_key()
    {
        var request = ("Idempotency-Key", "the-same");
        var first = (await Node.Post("/v1/orders", "{}", Shop, request)).Is(201).Field("id");

        Assert.Equal(first, (await Node.Post("/v1/orders", "{}", ("X-Api-Key", Keys.Of("shop", "p")), request)).Is(201).Field("id")); // its successor
        Assert.NotEqual(first, (await Node.Post("/v1/orders", "{}", All, request)).Is(201).Field("id"));
    }

    [Fact]
    public async Task The_access_log_names_the_API_key_of_each_admin_request_and_summarizes_repeated_refusals()
    {
        var history = Node.Services.GetRequiredService<EventJournal>();
        (await Node.Send("POST", "/cluster/transfer?to=n9", Keys.Header("ops"))).IsProblem(409, "refused");
        await Eventually.Holds(() => IsTold(""","key":"ops","request":"POST /cluster/transfer","status":409}"""));
        var impatient = new DefaultHttpContext { Request = { Method = "GET", Path = "/cluster/backup" }, RequestAborted = new(canceled: true) };
        using var ops = new ApiKey("ops", new() { Scopes = "admin" });
        await Assert.ThrowsAsync<OperationCanceledException>(() => Node.Services.GetRequiredService<KeyMiddleware>()
            .Record(impatient, _ => throw new OperationCanceledException(), ops));
        Assert.True(IsTold(""","key":"ops","request":"GET /cluster/backup","status":499}"""));

        using var log = new AccessLog(history, NullLogger<AccessLog>.Instance);
        log.Refused("shop");
        Enumerable.Repeat(AccessLog.WrongKey, 1000).ToList().ForEach(log.Refused);
        await log.Poll(TestContext.Current.CancellationToken);
        Assert.True(IsTold(""","refused":{"a wrong key":1000,"shop":1}}"""));
        log.Refused("shop");
        await log.Poll(TestContext.Current.CancellationToken);
        Assert.True(IsTold(""","refused":{"shop":1}}"""));

        // Also if the node has just summed up what it refused itself.
        bool IsTold(string end) => history.Latest(EventJournal.Access, 2).Any(told => Encoding.UTF8.GetString(told.Json.Span).EndsWith(end, StringComparison.Ordinal));
    }

    [Fact, Tier(Tier.Full)]
    public async Task The_openapi_document_says_which_operations_need_a_key()
    {
        var description = await Swagger.Description.Of(Node);

        Assert.Equal(0, description.Operations["GET /health/live"].GetProperty("security").GetArrayLength());
        foreach (var (route, operation) in description.Operations.Where(o => !o.Key.Contains("/health", StringComparison.Ordinal)))
        {
            Assert.Equal(["ApiKey", "Bearer"], operation.GetProperty("security").EnumerateArray().SelectMany(s => s.EnumerateObject().Select(scheme => scheme.Name)));
            var answers = description.Responses(operation).ToDictionary(a => a.Status, a => a.Answer);
            Assert.Contains("`key-required`", answers["401"].GetProperty("description").GetString(), StringComparison.Ordinal);
            Assert.True(answers["403"].GetProperty("description").GetString()!.Contains("`key-refused`", StringComparison.Ordinal), route);
            Assert.Contains("WWW-Authenticate", description.Headers(answers["401"]).Keys);
        }

        var batch = description.Operations["POST /v1/_batch"].GetProperty("description").GetString();
        Assert.Contains("scope write (and read for an operation with `where`", batch, StringComparison.Ordinal);
    }

    public sealed class KeyNode : WebNodeFixture
    {
        protected override (string Key, string Value)[] Settings =>
        [
            .. Keys.Setting("all", "read,write,monitor"), .. Keys.Setting("shop", "read,write", "orders,shop-*"),
            ("Access:Keys:shop:PreviousHash", Keys.Hash(Keys.Of("shop", "p"))),
            .. Keys.Setting("reader", "read"), .. Keys.Setting("writer", "write"), .. Keys.Setting("ops", "admin"),
        ];
    }
}
