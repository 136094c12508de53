using RestReplicas.Configuration.Loading;
using RestReplicas.Tests.Api.Changes;

namespace RestReplicas.Tests.Api.Http;

/// <summary>A node with room for one of everything, or two: whatever a request takes is free again, however the request ends.</summary>
public sealed class RequestReleaseTests(RequestReleaseTests.OneOfEach node) : IClassFixture<RequestReleaseTests.OneOfEach>
{
    private const string Json = "application/json";

    [Theory]
    [InlineData("POST", "/v1/books", Json, """{"a":1}""")]
    [InlineData("PUT", "/v1/books/a", Json, """{"a":1}""")]
    [InlineData("PATCH", "/v1/books/patched", "application/merge-patch+json", """{"a":1}""")]
    [InlineData("POST", "/v1/_batch", Json, """{"operations":[{"op":"put","collection":"books","id":"b","document":{}}]}""")]
    [InlineData("PUT", "/v1/books/_indexes/by-a", Json, """{"path":"a"}""")]
    public async Task The_memory_reserved_for_a_request_body_is_released_on_success_and_on_failure(
        string method, string path, string type, string body)
    {
        await node.Node.Put("/v1/books/patched", "{}");
        (string Type, string Body, string Query, int Status)[] requests =
        [
            (type, body, "", 0), (type, "{", "", 400), ("text/plain", body, "", 415), (type, body, "?acks=none", 400), (type, new string(' ', 2 << 20), "", 413), (type, body, "", 0),
        ];
        foreach (var (sent, text, query, status) in requests)
        {
            // Without a length, it takes as much room as a body may ever need.
            var answer = await node.Node.Send(method, path + query, WebNode.Content(text, sent), ("Transfer-Encoding", "chunked"));
            Assert.True(status == 0 ? answer.Status is 200 or 201 : answer.Status == status, $"{answer.Status} instead of {status}: {answer.Text}");
        }
    }

    [Fact]
    public async Task A_list_request_releases_its_queue_slot_on_success_and_on_failure()
    {
        foreach (var (path, status) in ((string, int)[])[("?a=1", 200), ("?sort=a&cursor=x", 400), ("?a=1&minPosition=1.999999&timeout=1", 504), ("?sort=a", 200), ("?a=1", 200)])
        {
            (await node.Node.Get($"/v1/things{path}")).Is(status);
        }
    }

    [Theory, Tier(Tier.Full)]
    [InlineData("/v1/_changes")]
    [InlineData("/cluster/events")]
    public async Task An_event_stream_releases_its_reader_slot_when_the_client_disconnects(string path)
    {
        for (var round = 0; round < 3; round++)
        {
            // A reader that has gone is noticed when something is sent to it.
            await Eventually.Holds(async () => (await node.Node.Send("HEAD", path, ("Accept", "text/event-stream"))).Status == 200);
            await using var reader = await Subscription.Open(node.Node, path);
            await reader.Next();
            (await node.Node.Get(path)).IsProblem(429, "overloaded");
            (await node.Node.Get(path)).IsProblem(429, "overloaded");
        }
    }

    public sealed class OneOfEach : WebNodeFixture
    {
        protected override (string Key, string Value)[] Settings =>
        [
            ("Writes:BodyBytes", "2097152"), ("Documents:MaxBatchBytes", "1048576"), ("Reads:ListQueue", "1"), ("Changes:Readers", "1"), ("Changes:Heartbeat", "00:00:00.050"),
        ];
    }
}
