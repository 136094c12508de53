using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using RestReplicas.Api.Http.Headers;

namespace RestReplicas.Tests.Api.Http;

/// <summary>What headers say, not only that they are there.</summary>
public sealed class HeaderValueTests(WebNodeFixture fixture) : FolderTest, IClassFixture<WebNodeFixture>
{
    private WebNode Node => fixture.Node;

    [Fact]
    public async Task The_update_time_is_the_same_UTC_instant_in_lists_the_feed_and_Last_Modified()
    {
        NonUtcTimeZone.AssertInstalled();
        var before = DateTimeOffset.UtcNow.AddSeconds(-1);
        var position = (await Node.Put("/v1/times/x", "{}")).Is(201)["Replica-Position"];
        var after = DateTimeOffset.UtcNow.AddSeconds(1);

        var listed = (await Node.Get("/v1/times")).Json.GetProperty("items")[0].GetProperty("updatedAt").GetString()!;
        var told = (await Node.Get("/v1/times/_changes?since=0")).Json.GetProperty("events")[0].GetProperty("changes")[0].GetProperty("updatedAt").GetString();
        var read = await Node.Get("/v1/times/x");
        var known = (await Node.Get("/v1/times/x", ("If-None-Match", read["ETag"]!))).Is(304);

        var time = DateTimeOffset.ParseExact(listed, "yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);
        Assert.InRange(time, before, after);
        Assert.Equal(listed, told);
        Assert.Equal(time.UtcDateTime.ToString("ddd, dd MMM yyyy HH:mm:ss 'GMT'", CultureInfo.InvariantCulture), read["Last-Modified"]);
        Assert.Equal((read["Last-Modified"], $"\"{position}\""), (known["Last-Modified"], known["ETag"]));
    }

    /// <summary>Rounded down, it would promise more than the node can show.</summary>
    [Theory]
    [InlineData(0, "0.000", "0")]
    [InlineData(1, "0.001", "1")]
    [InlineData(10_000, "0.001", "1")]
    [InlineData(10_001, "0.002", "1")]
    [InlineData(10_000_000, "1.000", "1")]
    [InlineData(10_000_001, "1.001", "2")]
    public async Task Replica_Staleness_and_Age_are_rounded_up(long ticks, string staleness, string age)
    {
        var (context, response) = (new DefaultHttpContext { Request = { Method = "GET" } }, new Response());
        context.Features.Set<IHttpResponseFeature>(response);
        ReplicaHeaders.Attach(context, Node.Node, session: null);
        ReplicaHeaders.Of(context)!.Read(Node.Node.Status.Applied, TimeSpan.FromTicks(ticks), inSession: false);

        await response.Start();

        Assert.Equal((staleness, age), (response.Headers["Replica-Staleness"].ToString(), response.Headers.Age.ToString()));
    }

    private sealed class Response : HttpResponseFeature
    {
        public Func<Task> Start { get; private set; } = () => Task.CompletedTask;

        public override void OnStarting(Func<object, Task> callback, object state) => Start = () => callback(state);
    }

    [Fact, Tier(Tier.Full)]
    public async Task Retry_After_is_set_on_429_for_too_many_feed_readers_or_request_bodies()
    {
        await using var node = await WebNode.StartAlone(
            Folder, ("Changes:Readers", "1"), ("Writes:BodyBytes", "2097152"), ("Documents:MaxBatchBytes", "1048576"));
        using (await node.Open("/v1/_changes", ("Accept", "text/event-stream")))
        {
            Assert.Equal("5", (await node.Get("/v1/_changes")).IsProblem(429, "overloaded")["Retry-After"]);
        }

        // Half of the memory for bodies is taken as soon as the first has arrived, unless the second was faster. Small bodies still have room.
        TcpClient? first = null;
        TestResponse? large = null;
        await Eventually.Holds(
            async () =>
            {
                first?.Dispose();
                first = await Begin(node, 1048576);
                return (large = await node.Put("/v1/books/x", $$"""{"a":"{{new string('a', 1_000_000)}}"}""")).Status == 429;
            });
        Assert.Equal("1", large!.IsProblem(429, "overloaded").AssertDetailContains("Writes:BodyBytes")["Retry-After"]);
        Assert.InRange((await node.Put("/v1/books/x", "{}")).Status, 200, 201);
        first!.Dispose();
    }

    [Theory, Tier(Tier.Full)]
    [InlineData("?timeout=900", 900)]
    [InlineData("", 300)]
    public async Task A_read_whose_minPosition_is_never_reached_gets_504_after_its_own_timeout_or_the_default_timeout(
        string query, int milliseconds)
    {
        await using var node = await WebNode.StartAlone(
            Folder, ("Reads:TimeLimit", "00:00:00.300"), ("Reads:LongestTimeLimit", "00:10:00"));
        var term = node.Node.Status.View.Term.Value;
        var began = TimeProvider.System.GetTimestamp();

        (await node.Get($"/v1/books/x{query}{(query.Length == 0 ? '?' : '&')}minPosition={term}.999999")).IsProblem(504, "too-stale");

        // A timer may be early by the clock's tick. The client would not wait for the longest time limit.
        Assert.True(TimeProvider.System.GetElapsedTime(began).TotalMilliseconds >= milliseconds - 20, "the read did not wait");
    }

    /// <summary>A body whose last byte does not come.</summary>
    private static async Task<TcpClient> Begin(WebNode node, int bytes)
    {
        var client = await node.Connect(
            $"PUT /v1/books/slow HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\nContent-Length: {bytes}\r\nExpect: 100-continue\r\n\r\n");
        var answer = new byte[12];
        await client.GetStream().ReadExactlyAsync(answer, Cancelled);
        Assert.Equal("HTTP/1.1 100", Encoding.ASCII.GetString(answer));
        await client.GetStream().WriteAsync(new byte[bytes - 1], Cancelled);
        return client;
    }
}
