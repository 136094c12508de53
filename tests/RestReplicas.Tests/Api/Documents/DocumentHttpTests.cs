using RestReplicas.Api.Errors;

namespace RestReplicas.Tests.Api.Documents;

public class DocumentHttpTests(WebNodeFixture fixture) : IClassFixture<WebNodeFixture>
{
    private WebNode Node => fixture.Node;

    [Fact]
    public async Task A_document_of_1_MiB_is_stored_and_one_more_byte_gets_413()
    {
        var largest = Encoding.UTF8.GetBytes($"{{\"a\":\"{new string('x', (1024 * 1024) - 8)}\"}}");
        Assert.Equal(1024 * 1024, largest.Length);

        (await Node.Send("PUT", "/v1/large/x", WebNode.Json(largest))).Is(201);
        Assert.Equal(largest, (await Node.Get("/v1/large/x")).Bytes);
        (await Node.Send("PUT", "/v1/large/x", WebNode.Json([.. largest, (byte)' ']))).IsProblem(413, "too-large");
    }

    [Fact]
    public async Task POST_generates_UUIDv7_ids_that_sort_by_time()
    {
        var first = (await Node.Post("/v1/posts", """{"n":1}""")).Is(201);
        var second = (await Node.Post("/v1/posts", """{"n":2}""")).Is(201);

        var id = Guid.Parse(first.Field("id")!, CultureInfo.InvariantCulture);
        Assert.Equal(7, id.Version);
        Assert.Equal($"/v1/posts/{id}", first["Location"]);
        Assert.Equal("""{"n":1}""", (await Node.Get(first["Location"]!)).Text);
        Assert.True(string.CompareOrdinal(first.Field("id"), second.Field("id")) < 0);
    }

    [Theory]
    [InlineData("/v1")]
    [InlineData("/v1/heads")]
    [InlineData("/v1/heads?limit=1")]
    [InlineData("/v1/heads?limit=1&sort=n")]
    [InlineData("/v1/heads/x")]
    [InlineData("/v1/heads/none")]
    [InlineData("/v1/heads?limit=0")]
    [InlineData("/v1/_positions/1.1")]
    [InlineData("/cluster")]
    [InlineData("/cluster/rolled-back")]
    [InlineData("/health/live")]
    [InlineData("/health/follower")]
    [InlineData("/nowhere")]
    public async Task HEAD_returns_the_same_response_as_GET_without_the_body(string url)
    {
        await Node.Put("/v1/heads/x", $$"""{"x":"{{new string('x', 2000)}}"}""");
        await Node.Put("/v1/heads/y", "{}");
        foreach (var coding in new[] { "identity", "gzip" })
        {
            var (get, head) = (await Node.Get(url, ("Accept-Encoding", coding)), await Node.Send("HEAD", url, ("Accept-Encoding", coding)));

            Assert.Equal((get.Status, 0), (head.Status, head.Bytes.Length));
            foreach (var header in new[]
            {
                "Content-Type", "Content-Length", "Content-Encoding", "ETag", "Last-Modified", "Vary", "Cache-Control", "Link", "Retry-After", "Replica-Node", "Replica-Role", "Replica-Position",
                "Replica-Leader",
            })
            {
                Assert.Equal((header, get[header]), (header, head[header]));
            }
        }
    }

    [Fact]
    public async Task A_copy_with_the_same_version_from_before_the_document_gets_no_304()
    {
        await Node.Put("/v1/cached/y", "{}");
        var read = await Node.Get("/v1/cached/y");
        var sameVersion = ("If-None-Match", read["ETag"]!);
        var secondBefore = DateTimeOffset.Parse(read["Last-Modified"]!, CultureInfo.InvariantCulture).AddSeconds(-1);

        (await Node.Get("/v1/cached/y", sameVersion, ("If-Modified-Since", $"{secondBefore:R}"))).Is(200);
        (await Node.Get("/v1/cached/y", sameVersion, ("If-Modified-Since", read["Last-Modified"]!))).Is(304);
        (await Node.Get("/v1/cached/y", sameVersion, ("If-Modified-Since", "yesterday"))).Is(304);
    }

    [Fact]
    public async Task If_Modified_Since_alone_gets_no_304()
    {
        await Node.Put("/v1/cached/x", "{}");
        (await Node.Get("/v1/cached/x", ("If-Modified-Since", "Sat, 21 Nov 2099 20:00:00 GMT"))).Is(200);
    }

    [Fact]
    public async Task Prefer_return_representation_makes_a_write_return_the_document()
    {
        var answer = (await Node.Put("/v1/preferences/x", """{"n":1.0}""", ("Prefer", "respond-async, return=representation"))).Is(201);

        Assert.Equal("""{"n":1.0}""", answer.Text);
        Assert.Equal("return=representation", answer["Preference-Applied"]);
        Assert.Equal("return=minimal", (await Node.Put("/v1/preferences/x", """{"n":1.0}""", ("Prefer", "return=minimal, return=representation")))["Preference-Applied"]);
        Assert.Null((await Node.Put("/v1/preferences/x", """{"n":1.0}""", ("Prefer", "return=everything")))["Preference-Applied"]);
    }

    [Fact]
    public async Task Looking_up_a_log_position_returns_whether_it_is_committed_and_the_outcome_of_its_write()
    {
        Assert.NotEqual(Problems.AlreadyThere, (await Node.Send("DELETE", "/v1/told/x", ("If-None-Match", "*"))).Is(404).Field("detail"));
        var refused = await Node.Put("/v1/told/x", "{}", ("If-Match", "*"));
        var outcome = (await Node.Get($"/v1/_positions/{refused.Field("position")}")).Is(200).Json.GetProperty("outcome");
        Assert.Equal((412, "precondition-failed"), (outcome.GetProperty("status").GetInt32(), outcome.GetProperty("type").GetString()));

        var terms = Enumerable.Range(1, (int)Node.Node.Status.View.Term.Value); // a busy machine may need several elections
        var own = await Task.WhenAll(terms.Select(term => Node.Get($"/v1/_positions/{term}.1")));
        Assert.Null(Assert.Single(own, answer => answer.Field("state") == "committed").Field("outcome"));
        Assert.Equal("unknown", (await Node.Get($"/v1/_positions/{terms.Last()}.999999")).Field("state"));
        Assert.Equal("lost", (await Node.Get("/v1/_positions/9999.1")).Field("state"));
    }
}
