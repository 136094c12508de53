using RestReplicas.Api.Http.Headers;
using RestReplicas.Configuration.Loading;
using RestReplicas.Tests.Api.Queries;

namespace RestReplicas.Tests.Api.Http;

/// <summary>What is exactly as large as it may be is taken, and one more of anything is refused.</summary>
public sealed class ExactLimitsTests(ExactLimitsTests.Small fixture) : IClassFixture<ExactLimitsTests.Small>
{
    private const int MaxBytes = 1024;
    private const int MaxDepth = 4;
    private const int MaxBatchBytes = 3 * MaxBytes;

    private readonly WebNode _node = fixture.Node;

    /// <summary>A node with small limits, for all tests of the class: each uses collections of its own.</summary>
    public sealed class Small : WebNodeFixture
    {
        protected override (string Key, string Value)[] Settings =>
        [
            ("Documents:MaxBytes", $"{MaxBytes}"), ("Documents:MaxDepth", $"{MaxDepth}"), ("Documents:MaxBatchBytes", $"{MaxBatchBytes}"), ("Documents:MaxBatchOperations", "4"),
            ("Documents:MaxPatchOperations", "4"), ("Documents:PageSize", "3"), ("Documents:MaxPageSize", "5"), ("Documents:MaxScan", "100"), ("Changes:PageSize", "3"),
            ("Changes:MaxPageSize", "5"), ("Reads:CompressFrom", "100"),
        ];
    }

    [Theory]
    [InlineData(ContentEncoding.Identity, false)]
    [InlineData(ContentEncoding.Identity, true)]
    [InlineData(ContentEncoding.Gzip, false)]
    [InlineData(ContentEncoding.Brotli, false)]
    public async Task The_document_size_limit_is_exact_for_plain_chunked_and_compressed_bodies(ContentEncoding coding, bool withoutLength)
    {
        var url = $"/v1/sizes/{Guid.NewGuid():N}";

        (await Put(MaxBytes)).Is(201);
        (await Put(MaxBytes + 1)).IsProblem(413, "too-large");
        Assert.Equal(Document(MaxBytes), (await _node.Get(url)).Text);

        Task<TestResponse> Put(int bytes) => coding == ContentEncoding.Identity
            ? _node.Put(url, Document(bytes), withoutLength ? [("Transfer-Encoding", "chunked")] : [])
            : _node.Send("PUT", url, CompressionTests.Coded(coding, Document(bytes)));
    }

    [Fact]
    public async Task A_patched_document_may_reach_but_not_exceed_the_size_and_depth_limits()
    {
        (await _node.Put("/v1/patched/x", "{}")).Is(201);

        (await _node.Merge("/v1/patched/x", Document(MaxBytes))).Is(200);
        (await _node.Merge("/v1/patched/x", """{"b":1}""")).IsProblem(422, "patch-unprocessable");
        Assert.Equal(Document(MaxBytes), (await _node.Get("/v1/patched/x")).Text);
        (await _node.Merge("/v1/patched/x", $$"""{"a":{{Nested(MaxDepth - 1)}}}""")).Is(200);
        (await _node.Merge("/v1/patched/x", $$"""{"a":{{Nested(MaxDepth)}}}""")).IsProblem(422, "patch-unprocessable");
    }

    [Fact]
    public async Task A_document_may_reach_but_not_exceed_MaxDepth()
    {
        (await _node.Put("/v1/deep/x", Nested(MaxDepth))).Is(201);
        (await _node.Put("/v1/deep/y", Nested(MaxDepth + 1))).IsProblem(400, "invalid-document");
        (await Batch([Nested(MaxDepth)])).Is(200);
        Assert.Equal("/operations/0/document", (await Batch([Nested(MaxDepth + 1)])).IsProblem(400, "invalid-batch").Field("path"));
    }

    [Fact]
    public async Task A_patch_and_a_batch_may_reach_but_not_exceed_their_operation_limits()
    {
        (await _node.Put("/v1/many/x", "{}")).Is(201);
        foreach (var (many, isTaken) in new[] { (4, true), (5, false) })
        {
            var operations = $"[{string.Join(',', Enumerable.Repeat("""{"op":"add","path":"/n","value":1}""", many))}]";
            var alone = await _node.Patch("/v1/many/x", operations);
            var within = await _node.Post("/v1/_batch", $$"""{"operations":[{"op":"patch","collection":"many","id":"x","patch":{{operations}}}]}""");
            var batch = await Batch([.. Enumerable.Repeat("{}", many)]);

            Assert.Equal(isTaken ? (200, 200, 200) : (400, 400, 400), (alone.Status, within.Status, batch.Status));
        }
    }

    [Theory]
    [InlineData(ContentEncoding.Identity)]
    [InlineData(ContentEncoding.Gzip)]
    [InlineData(ContentEncoding.Brotli)]
    public async Task A_batch_and_its_documents_may_reach_but_not_exceed_their_size_limits(ContentEncoding coding)
    {
        var (largest, tooLarge) = (BatchOf(Document(MaxBytes), Document(MaxBytes)), BatchOf(Document(MaxBytes + 1)));
        (await Send(largest.PadRight(MaxBatchBytes))).Is(200);
        (await Send(largest.PadRight(MaxBatchBytes + 1))).IsProblem(413, "too-large");
        (await Send(tooLarge)).IsProblem(400, "invalid-batch");

        Task<TestResponse> Send(string batch) => _node.Send("POST", "/v1/_batch", CompressionTests.Coded(coding, batch));
    }

    [Fact]
    public async Task The_documents_written_by_a_batch_of_patches_may_reach_but_not_exceed_MaxBatchBytes_in_total()
    {
        foreach (var id in new[] { "x", "y", "z" })
        {
            (await _node.Put($"/v1/joined/{id}", Document(MaxBytes - 10))).Is(201);
        }

        // A new member has at least six bytes: ,"b":1.
        (await Run(Change("x", 10), Change("y", 10), Change("z", 10))).Is(200);
        (await Run(Change("x", 9), Change("y", 10), Change("z", 9), """{"op":"put","collection":"joined","id":"w","document":{}}""")).Is(200);
        var refused = (await Run(Change("x", 9), Change("y", 10), Change("z", 10), """{"op":"put","collection":"joined","id":"w","document":{}}""")).IsProblem(422, "patch-unprocessable");
        Assert.Equal(("2", "/operations/2"), (refused.Field("operation"), refused.Field("path")![..13]));

        Task<TestResponse> Run(params string[] operations) =>
            _node.Post("/v1/_batch", $"{{\"operations\":[{string.Join(',', operations)}]}}");

        // Whatever was there, b has so many bytes afterwards.
        static string Change(string id, int bytes) =>
            $"{{\"op\":\"patch\",\"collection\":\"joined\",\"id\":\"{id}\",\"patch\":{{\"b\":{new string('1', bytes - 5)}}}}}";
    }

    [Fact]
    public async Task List_and_feed_pages_obey_the_page_size_and_report_whether_more_items_follow()
    {
        var since = (await _node.Get("/v1/_changes")).Field("next");
        for (var i = 1; i <= 6; i++)
        {
            (await _node.Put($"/v1/pages/d{i}", "{}")).Is(201);
            foreach (var (query, most) in new[] { ("", 3), ("&limit=5", 5), ("&limit=1", 1) })
            {
                var page = (await _node.Get($"/v1/pages?{query.TrimStart('&')}")).Is(200);
                Assert.Equal((Math.Min(i, most), i > most), (page.Json.GetProperty("items").GetArrayLength(), page.Field("next") is not null));
                var sorted = (await _node.Get($"/v1/pages?sort=n{query}")).Is(200);
                Assert.Equal((Math.Min(i, most), i > most), (sorted.Json.GetProperty("items").GetArrayLength(), sorted.Field("next") is not null));
                var feed = (await _node.Get($"/v1/pages/_changes?since={since}{query}")).Is(200);
                Assert.Equal((Math.Min(i, most), i > most), (feed.Json.GetProperty("events").GetArrayLength(), feed.Json.GetProperty("more").GetBoolean()));
            }
        }

        (await _node.Get("/v1/pages?limit=6")).IsProblem(400, "invalid-request");
        (await _node.Get("/v1/pages/_changes?limit=6")).IsProblem(400, "invalid-request");
    }

    [Fact]
    public async Task A_list_query_may_reach_but_not_exceed_the_limits_on_filters_paths_and_values()
    {
        foreach (var (most, question) in new (int, Func<int, string>)[]
        {
            (16, many => string.Join('&', Enumerable.Range(0, many).Select(i => $"a{i}[ne]=1"))),
            (4, many => $"sort={Names(many)}"),
            (32, many => $"fields={Names(many)}"),
            (256, many => $"{new string('p', many)}=1"),
            (100, many => $"a[in]={Names(many)}"),
        })
        {
            (await _node.Get($"/v1/asked?{question(most)}")).Is(200);
            (await _node.Get($"/v1/asked?{question(most + 1)}")).IsProblem(400, "invalid-request");
        }

        static string Names(int many) => string.Join(',', Enumerable.Range(0, many).Select(i => $"a{i}"));
    }

    [Fact, Tier(Tier.Full)]
    public async Task A_sort_without_an_index_may_scan_exactly_MaxScan_documents()
    {
        for (var i = 0; i < 100; i++)
        {
            (await _node.Put($"/v1/scanned/d{i:D3}", $$"""{"n":{{i}}}""")).Is(201);
        }

        Assert.Equal("d099", (await _node.Get("/v1/scanned?sort=-n&limit=1")).Is(200).Json.GetProperty("items")[0].GetProperty("id").GetString());
        Assert.Matches("\"100 documents read, without an index\"$", (await _node.Get("/v1/scanned?n=99"))["Server-Timing"]);
        (await _node.Put("/v1/scanned/d100", "{}")).Is(201);
        (await _node.Get("/v1/scanned?sort=-n&limit=1")).IsProblem(422, "needs-index");

        // The hundred and first is on the next page.
        var first = (await _node.Get("/v1/scanned?n[exists]=false", QuerySteps.InParts)).Is(200);
        Assert.Equal(0, first.Json.GetProperty("items").GetArrayLength());
        var next = (await _node.Get(first["Link"]!.Split('<', '>')[1])).Is(200);
        Assert.Equal((1, null), (next.Json.GetProperty("items").GetArrayLength(), next.Field("next")));
    }

    [Theory]
    [InlineData(99, null)]
    [InlineData(100, "gzip")]
    [InlineData(101, "gzip")]
    public async Task A_response_is_compressed_only_if_it_has_at_least_CompressFrom_bytes(int bytes, string? coding)
    {
        (await _node.Put($"/v1/sized{bytes}/x", Document(bytes))).Is(201);

        foreach (var url in new[] { $"/v1/sized{bytes}/x", $"/v1/sized{bytes}" })
        {
            var answer = (await _node.Get(url, ("Accept-Encoding", "gzip"))).Is(200);
            Assert.Equal(coding, answer["Content-Encoding"]);
            Assert.True(answer["Content-Length"] is null || answer["Content-Length"] == answer.Bytes.Length.ToString(CultureInfo.InvariantCulture));
        }
    }

    /// <summary>Of exactly so many bytes.</summary>
    private static string Document(int bytes) => $"{{\"a\":\"{new string('x', bytes - 8)}\"}}";

    private static string Nested(int levels) => $"{string.Concat(Enumerable.Repeat("{\"a\":", levels))}1{new string('}', levels)}";

    private static string BatchOf(params string[] documents) =>
        $$"""{"operations":[{{string.Join(',', documents.Select((document, i) => $$"""{"op":"put","collection":"batched","id":"d{{i}}","document":{{document}}}"""))}}]}""";

    private Task<TestResponse> Batch(string[] documents) => _node.Post("/v1/_batch", BatchOf(documents));
}
