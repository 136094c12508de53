using Microsoft.AspNetCore.Http;
using RestReplicas.Api.Batches;
using RestReplicas.Api.Consistency;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.Tests.Api.Limits;

/// <summary>What a request may cost before it is understood.</summary>
public sealed class ReceivingLimitsTests(ReceivingLimitsTests.SmallNode small) : IClassFixture<ReceivingLimitsTests.SmallNode>
{
    [Fact]
    public async Task Stalled_requests_with_a_large_Content_Length_do_not_block_other_writes()
    {
        var slow = new List<TcpClient>();
        for (var i = 0; i < 8; i++)
        {
            slow.Add(await small.Node.Connect("PUT /v1/books/slow HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: 1048576\r\n\r\n{"));
        }

        Assert.InRange((await small.Node.Put("/v1/books/x", $$"""{"a":"{{new string('a', 900_000)}}"}""")).Status, 200, 201);
        slow.ForEach(client => client.Dispose());
    }

    [Theory]
    [InlineData("FFFFFFFF")]
    [InlineData("FFFFFFFFFFFFFFFF")]
    public async Task A_request_with_an_oversized_chunk_length_is_refused_and_reported_as_not_applied(string length)
    {
        using var client = await small.Node.Connect(
            $"PUT /v1/books/chunk HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n{length}\r\n{{}}");
        using var reader = new StreamReader(client.GetStream());

        var answer = await reader.ReadToEndAsync(TestContext.Current.CancellationToken);

        Assert.Matches("^HTTP/1.1 4(00|13) ", answer);
        Assert.Contains("\"outcome\":\"none\"", answer, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_byte_order_mark_is_not_stored()
    {
        await small.Node.Send("PUT", "/v1/books/marked", WebNode.Json([0xEF, 0xBB, 0xBF, .. "{\"a\":1}"u8]));

        Assert.Equal("{\"a\":1}", (await small.Node.Get("/v1/books/marked")).Text);
    }

    [Theory]
    [InlineData("text/csv", "a,b", 415)]
    [InlineData("application/x-ndjson", "{}", 415)]
    [InlineData("application/json", "[{},{}]", 400)]
    [InlineData("application/json", null, 413)]
    public async Task A_POST_of_CSV_NDJSON_or_a_JSON_array_is_refused_with_a_hint_to_the_import_command(
        string type, string? body, int status)
    {
        var content = WebNode.Content(body ?? $"[{new string(' ', 2 << 20)}]", type);

        (await small.Node.Send("POST", "/v1/books", content)).Is(status)
            .AssertDetailContains($"restreplicas import FILE --to {small.Node.Url} --collection books");
    }

    [Theory, Tier(Tier.Full)]
    [InlineData("""{"operations":[""", "]}")]
    [InlineData("""{"operations":[{"op":"patch","collection":"a","id":"b","patch":[""", "]}]}")]
    public void A_batch_or_patch_with_too_many_operations_is_refused_before_memory_is_allocated_for_them(string before, string after)
    {
        var body = Encoding.ASCII.GetBytes($"{before}1{string.Concat(Enumerable.Repeat(",1", 1_000_000))}{after}");
        var allocated = GC.GetAllocatedBytesForCurrentThread();

        var (_, fault) = new BatchRequestReader(body, new()).Read();

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, 250_000);
        Assert.Contains(before.Contains("patch", StringComparison.Ordinal) ? "Documents:MaxPatchOperations" : "Documents:MaxBatchOperations", fault!.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_patch_that_copies_a_large_value_again_and_again_is_refused()
    {
        await small.Node.Put("/v1/arrays/x", $$"""{"a":[1{{string.Concat(Enumerable.Repeat(",1", 10_000))}}]}""");
        var patch = $"[{string.Join(',', Enumerable.Repeat("""{"op":"add","path":"/a/0","value":1},{"op":"copy","from":"/a","path":"/b"}""", 100))}]";

        (await small.Node.Patch("/v1/arrays/x", patch)).IsProblem(413, "too-large").AssertDetailContains("Documents:MaxPatchWork");
    }

    [Fact, Tier(Tier.Full)]
    public async Task MaxPatchWork_limits_the_total_work_of_all_patches_in_a_batch()
    {
        var changes = $"[{string.Join(',', Enumerable.Repeat("""{"op":"add","path":"/a/0","value":1},{"op":"copy","from":"/a","path":"/b"}""", 10))}]";
        for (var i = 0; i < 10; i++)
        {
            await small.Node.Put($"/v1/together/d{i}", $$"""{"a":[1{{string.Concat(Enumerable.Repeat(",1", 10_000))}}]}""");
        }

        (await Patch(1)).Is(200);
        (await Patch(10)).IsProblem(413, "too-large").AssertDetailContains("Documents:MaxPatchWork");

        Task<TestResponse> Patch(int many) => small.Node.Post("/v1/_batch", $$"""
            {"operations":[{{string.Join(',', Enumerable.Range(0, many).Select(i => $$"""{"op":"patch","collection":"together","id":"d{{i}}","patch":{{changes}}}"""))}}]}
            """);
    }

    /// <summary>With room for one large body, and patches of little work.</summary>
    public sealed class SmallNode : WebNodeFixture
    {
        protected override (string Key, string Value)[] Settings =>
        [
            ("Writes:BodyBytes", "2097152"), ("Documents:MaxBatchBytes", "1048576"),
            ("Documents:MaxPatchWork", (1 << 20).ToString(CultureInfo.InvariantCulture)),
        ];
    }
}
