using RestReplicas.Replication.Pending;

namespace RestReplicas.Tests.Replication.Peers;

/// <summary>Several batches under way. The proxy holds them back, as a long network would.</summary>
public sealed partial class StreamTests
{
    /// <summary>Small enough for a busy machine to fill within the minute after which a held batch times out.</summary>
    private const int Window = 20;

    private const string PlusOne = """[{"op":"increment","path":"/n","value":1}]""";

    [Fact]
    public async Task Writes_are_sent_without_waiting_for_responses_and_those_that_arrive_together_share_a_sync()
    {
        var proxy = await StartAndHoldBatches(UpgradeSupport.Full);
        var syncs = 0;
        _follower.Node.SaveCompleted += _ => Interlocked.Increment(ref syncs);

        var writes = await SendOneByOne(proxy, Window, bytes: 10);
        Assert.DoesNotContain(writes, write => write.IsCompleted);
        proxy.Release();

        Assert.All(await Task.WhenAll(writes), result => Assert.IsType<WriteResult.Applied>(result));
        await Eventually.Holds(() => Volatile.Read(ref syncs) > 0);
        Assert.InRange(Volatile.Read(ref syncs), 1, 10); // one, unless the store was busy and took the first saves by themselves
    }

    [Theory]
    [InlineData(10, Window)]
    [InlineData(600_000, 14)]
    public async Task While_a_follower_stalls_the_log_grows_by_one_window_and_later_writes_time_out_without_effect(int bytes, int window)
    {
        var proxy = await StartAndHoldBatches(UpgradeSupport.Full);
        var writes = await SendOneByOne(proxy, window, bytes);

        var late = await _leader.Node.Write(WebNode.Put("late", "{}"), Acks.Majority, TimeSpan.FromMilliseconds(200), Cancelled);

        Assert.IsType<WriteResult.TooSlow>(late);
        Assert.IsType<WriteResult.Accepted>(await _leader.Write("unreplicated", acks: Acks.Leader));
        Assert.Equal(window, proxy.HeldBatches);
        proxy.Release();
        Assert.All(await Task.WhenAll(writes), result => Assert.IsType<WriteResult.Applied>(result));
        Assert.Null(_leader.Body("late"));
    }

    [Fact]
    public async Task Patches_of_one_document_are_under_way_together_also_in_batches_and_with_repeated_keys()
    {
        var proxy = await StartAndHoldBatches(UpgradeSupport.Full);
        var responses = new List<Task<TestResponse>>();
        for (var i = 0; i < 12; i++)
        {
            responses.Add(i < 6 ? Increment(key: $"twice-{i / 2}") : Sell($"sale{i}"));
            await Eventually.Holds(() => proxy.HeldBatches == responses.Count);
        }

        var last = _leader.Status.View.Last;
        proxy.Release();

        Assert.All(await Task.WhenAll(responses), response => Assert.Equal(200, response.Status));
        Assert.Equal(9, Counter);
        Assert.Equal(last, _leader.Status.View.Last); // none was stale, and computed again
    }

    [Fact]
    public async Task Patches_that_were_computed_from_a_refused_batch_are_applied_once_and_without_it()
    {
        var proxy = await StartAndHoldBatches(UpgradeSupport.Full);
        var responses = new List<Task<TestResponse>>();
        for (var i = 0; i < 12; i++)
        {
            responses.Add(Sell($"sale{Math.Max(1, i)}"));
            await Eventually.Holds(() => proxy.HeldBatches == responses.Count);
        }

        proxy.Release();

        Assert.Equal([200, 412, .. Enumerable.Repeat(200, 10)], (await Task.WhenAll(responses)).Select(response => response.Status));
        Assert.Equal(11, Counter);
    }

    private int Counter => JsonNode.Parse(_leader.Body("d1")!)!["n"]!.GetValue<int>();

    private Task<TestResponse> Increment(string key) => _leader.Patch("/v1/things/d1?timeout=60000", PlusOne, ("Idempotency-Key", key));

    private Task<TestResponse> Sell(string id) => _leader.Post("/v1/_batch?timeout=60000", $$$"""
        {"operations":[
          {"op":"patch","collection":"things","id":"d1","patch":{{{PlusOne}}}},
          {"op":"put","collection":"sales","id":"{{{id}}}","ifNoneMatch":"*","document":{} }]}
        """);

    private async Task<StreamProxy> StartAndHoldBatches(UpgradeSupport support)
    {
        var proxy = await StartBehindProxies(support, NoBatchTimeout, WebNode.WindowBatches(Window));
        await WriteUntilStreamIsOpen();
        proxy.Hold();
        return proxy;
    }

    /// <summary>Starts each write when the previous one has reached the proxy, so that it gets a batch of its own.</summary>
    private async Task<List<Task<WriteResult>>> SendOneByOne(StreamProxy proxy, int count, int bytes)
    {
        var json = $$"""{"text":"{{new string('x', bytes)}}"}""";
        var writes = new List<Task<WriteResult>>();
        for (var i = 0; i < count; i++)
        {
            writes.Add(_leader.Node.Write(WebNode.Put($"held{i}", json), Acks.Majority, Eventually.Limit * 2, Cancelled).AsTask());
            await Eventually.Holds(() => proxy.HeldBatches == writes.Count);
        }

        return writes;
    }
}
