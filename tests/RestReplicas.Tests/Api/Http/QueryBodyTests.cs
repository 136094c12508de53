using System.IO.Compression;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Tests.Api.History;

namespace RestReplicas.Tests.Api.Http;

/// <summary>What all routes with a query in JSON have in common, and the two that read.</summary>
public sealed class QueryBodyTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private readonly string _books = $"/v1/books{Guid.NewGuid():N}";

    public static TheoryData<string> Routes => ["_find", "_summary", "_delete", "_patch", "_restore"];

    private WebNode Node => fixture.Node;

    [Theory]
    [InlineData("{}", "")]
    [InlineData("""{"where":{}}""", "")]
    [InlineData("""{"where":{"n":{"$gte":2}},"sort":"-n"}""", "n[gte]=2&sort=-n")]
    [InlineData("""{"sort":["kind","-n"],"fields":["n","at"]}""", "sort=kind,-n&fields=n,at")]
    [InlineData("""{"sort":"kind,-n","fields":"n,at"}""", "sort=kind,-n&fields=n,at")]
    [InlineData("""{"where":{"kind":"odd"},"filters":"n[gt]=1&n[lt]=4"}""", "kind=odd&n[gt]=1&n[lt]=4")]
    [InlineData("""{"where":null,"filters":null,"sort":null,"fields":[],"limit":null,"cursor":null,"at":null}""", "")]
    public async Task Find_answers_like_the_list_with_the_same_query(string body, string url)
    {
        await Fill();

        var found = (await Node.Post($"{_books}/_find", body, ("Prefer", "count=exact"))).Is(200);
        var listed = (await Node.Get($"{_books}?{url}", ("Prefer", "count=exact"))).Is(200);

        Assert.Equal(listed.Text, found.Text);
        Assert.Equal(listed.Headers.Order(), found.Headers.Order());
    }

    [Theory]
    [InlineData("""{"where":{"n":{"$gt":1}},"group":["kind"],"sum":["n"],"avg":"n"}""", "n[gt]=1&group=kind&sum=n&.avg=n")]
    [InlineData("""{"group":"at[day]","zone":"Asia/Tokyo","min":["n"],"max":"n"}""", "group=at[day]&.zone=Asia/Tokyo&min=n&max=n")]
    [InlineData("""{"where":null,"group":null,"sum":[],"avg":null,"zone":null,"cursor":null,"at":null}""", "")]
    public async Task Summary_answers_like_the_aggregation_with_the_same_query(string body, string url)
    {
        await Fill();

        Assert.Equal((await Node.Get($"{_books}/_summary?{url}")).Is(200).Text, (await Node.Post($"{_books}/_summary", body)).Is(200).Text);
    }

    [Fact]
    public async Task A_comma_in_an_element_of_an_array_of_paths_is_part_of_the_name()
    {
        (await Node.Put($"{_books}/a", """{"a,b":1,"a":2}""")).Is(201);

        Assert.Equal("""{"a,b":1}""", (await Node.Post($"{_books}/_find", """{"fields":["a,b"]}""")).JoinItemField("document"));
    }

    [Fact]
    public async Task A_cursor_continues_only_the_query_with_the_same_filter()
    {
        await Fill();
        var first = (await Node.Post($"{_books}/_find", """{"where":{"kind":"odd"},"limit":1}""")).Is(200);
        var cursor = first.Field("next");

        Assert.Equal("d1", first.JoinItemField("id"));
        Assert.Null(first["Link"]);
        Assert.Equal("d3", (await Continue("""{ "kind": "odd" }""")).JoinItemField("id"));
        Assert.Equal("cursor", (await Continue("""{"kind":"even"}""")).IsProblem(400, "invalid-request").Field("parameter"));
        Assert.Equal("cursor", (await Continue("null")).IsProblem(400, "invalid-request").Field("parameter"));
        (await Node.Get($"{_books}?cursor={cursor}")).IsProblem(400, "invalid-request");

        Task<TestResponse> Continue(string where) => Node.Post($"{_books}/_find", $$"""{"where":{{where}},"cursor":"{{cursor}}"}""");
    }

    [Theory]
    [InlineData("_find")]
    [InlineData("_summary")]
    public async Task A_read_ignores_an_idempotency_key_and_writes_nothing(string route)
    {
        await Fill();
        var last = await Node.LogEndWhenIdle();
        string[] keys = ["same", "same", "relay:1000000000000-long-forgotten", "not a valid key"];
        var answers = new HashSet<string>();

        foreach (var (n, key) in keys.Index())
        {
            var query = $$$$"""{"where":{"n":{"$gt":{{{{n}}}}}}}""";
            answers.Add((await Node.Post($"{_books}/{route}", query, ("Idempotency-Key", key))).Is(200).Text);
        }

        Assert.Equal(keys.Length, answers.Count);
        Assert.Equal(last, Node.Status.View.Last);
    }

    [Theory]
    [MemberData(nameof(Routes))]
    public async Task An_unknown_field_is_refused_by_name(string route)
    {
        var misspelt = (await Node.Post($"{_books}/{route}", """{"wher":{"n":1}}""")).IsProblem(400, "invalid-request");
        var misplaced = (await Node.Post($"{_books}/{route}", """{"timeout":100}""")).IsProblem(400, "invalid-request");

        Assert.Equal("/wher", misspelt.AssertDetailContains("Did you mean 'where'", route).Field("path"));
        misplaced.AssertDetailContains("'timeout' belongs in the URL");
    }

    [Theory]
    [InlineData("_find", """{"where":"n=1"}""", "where")]
    [InlineData("_find", """{"where":[{"n":1}]}""", "where")]
    [InlineData("_find", """{"limit":"20"}""", "limit")]
    [InlineData("_find", """{"limit":0}""", "limit")]
    [InlineData("_find", """{"sort":{"n":-1}}""", "sort")]
    [InlineData("_find", """{"fields":[1]}""", "fields")]
    [InlineData("_find", """{"filters":""}""", "filters")]
    [InlineData("_find", """{"at":"yesterday"}""", "at")]
    [InlineData("_find", """{"all":true}""", "all")]
    [InlineData("_summary", """{"zone":"Europe/Berlin"}""", "zone")]
    [InlineData("_delete", """{"all":"true"}""", "all")]
    [InlineData("_delete", """{"all":true,"sort":"n"}""", "sort")]
    [InlineData("_patch", """{"all":true}""", "patch")]
    [InlineData("_patch", """{"all":true,"patch":{},"expires":"soon"}""", "expires")]
    [InlineData("_restore", """{"where":{"n":1}}""", "at")]
    public async Task A_wrong_field_is_named_as_in_the_body(string route, string body, string field) =>
        Assert.Equal(field, (await Node.Post($"{_books}/{route}", body)).IsProblem(400, "invalid-request").Field("parameter"));

    [Theory]
    [InlineData("")]
    [InlineData(" ")]
    [InlineData("null")]
    [InlineData("[]")]
    [InlineData("""{"where":{"n":1}""")]
    [InlineData("""{"where":{"n":1},"where":{}}""")]
    public async Task A_body_that_is_empty_or_not_one_JSON_object_is_refused(string body)
    {
        foreach (var route in (string[])["_find", "_summary", "_delete", "_patch"])
        {
            (await Node.Post($"{_books}/{route}", body)).IsProblem(400, "invalid-request");
        }
    }

    [Theory]
    [InlineData("_find", "n=1", "{}")]
    [InlineData("_find", "limit=1", """{"where":{"n":1}}""")]
    [InlineData("_summary", "group=kind", "{}")]
    [InlineData("_delete", "all=true", "{}")]
    [InlineData("_delete", "n=1", """{"all":true}""")]
    [InlineData("_patch", "expires=1h", """{"all":true,"patch":{}}""")]
    [InlineData("_restore", ".at=2026-01-01", """{"where":{"n":1}}""")]
    [InlineData("_restore", "preview=true", """{"at":"2026-01-01"}""")]
    public async Task A_query_that_is_partly_in_the_URL_is_refused(string route, string parameter, string body)
    {
        var refusal = (await Node.Post($"{_books}/{route}?{parameter}", body)).IsProblem(400, "invalid-request");

        Assert.Equal(parameter.Split('=')[0], refusal.AssertDetailContains("The query is in the body").Field("parameter"));
    }

    [Fact]
    public async Task The_URL_says_how_a_query_is_served()
    {
        var position = (await Node.Put($"{_books}/a", "{}")).Is(201)["Replica-Position"];

        (await Node.Post($"{_books}/_find?consistency=linearizable&timeout=50000", "{}")).Is(200);
        (await Node.Post($"{_books}/_summary?minPosition={position}&maxStaleness=50000", "{}")).Is(200);
        (await Node.Post($"{_books}/_delete?acks=all&timeout=50000", """{"all":true}""")).Is(200);
        (await Node.Post($"{_books}/_delete?acks=leader", """{"all":true}""")).IsProblem(400, "invalid-request");
    }

    [Theory]
    [MemberData(nameof(Routes))]
    public async Task A_body_over_1_MiB_is_refused_also_if_it_is_compressed(string route)
    {
        var body = Padded("""{"where":{"n":1}}""", QueryBody.MaxBytes + 1);
        using var compressed = new MemoryStream();
        await using (var gzip = new GZipStream(compressed, CompressionLevel.Fastest))
        {
            await gzip.WriteAsync(body, Cancelled);
        }

        var plain = await Node.Send("POST", $"{_books}/{route}", WebNode.Json(body));
        var packed = await Node.Send("POST", $"{_books}/{route}", WebNode.Json(compressed.ToArray()), ("Content-Encoding", "gzip"));

        Assert.All([plain, packed], answer => answer.IsProblem(413, "too-large").AssertDetailContains("A query", "1048576"));
    }

    [Fact]
    public async Task A_body_of_exactly_1_MiB_is_answered()
    {
        await Fill();

        var found = await Node.Send("POST", $"{_books}/_find", WebNode.Json(Padded("""{"where":{"n":2}}""", QueryBody.MaxBytes)));

        Assert.Equal("d2", found.JoinItemField("id"));
    }

    /// <summary>Any web page can make a browser send these types to another origin.</summary>
    [Theory]
    [MemberData(nameof(Routes))]
    public async Task A_query_with_the_media_type_of_a_form_is_refused(string route)
    {
        foreach (var type in (string?[])["text/plain", "application/x-www-form-urlencoded", null])
        {
            var content = WebNode.Content("""{"where":{"n":1}}""", type);
            (await Node.Send("POST", $"{_books}/{route}", content)).IsProblem(415, "unsupported-media-type");
        }
    }

    [Theory]
    [InlineData("GET", "_find", "POST")]
    [InlineData("DELETE", "_delete", "POST")]
    [InlineData("PATCH", "_patch", "POST")]
    [InlineData("PUT", "_restore", "POST")]
    public async Task Another_method_is_refused_with_the_allowed_one(string method, string route, string allowed) =>
        Assert.Equal(allowed, (await Node.Send(method, $"{_books}/{route}")).IsProblem(405, "method-not-allowed")["Allow"]);

    [Fact]
    public async Task POST_reaches_a_route_in_any_case_although_a_document_has_that_id()
    {
        (await Node.Put($"{_books}/_Find", "{}")).Is(201);

        Assert.Equal("_Find", (await Node.Post($"{_books}/_Find", "{}")).JoinItemField("id"));
    }

    private static byte[] Padded(string json, int bytes) => Encoding.UTF8.GetBytes(json.PadRight(bytes));

    private async Task Fill()
    {
        for (var n = 1; n <= 4; n++)
        {
            var kind = n % 2 == 0 ? "even" : "odd";
            (await Node.Put($"{_books}/d{n}", $$"""{"n":{{n}},"kind":"{{kind}}","at":"2026-12-0{{n}}T20:00:00Z"}""")).Is(201);
        }
    }
}
