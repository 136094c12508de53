using System.Net.ServerSentEvents;
using RestReplicas.Tests.Api.Consistency;

namespace RestReplicas.Tests.Api.Changes;

/// <summary>
/// Readers of the change feed that take nothing of what is sent. While a reader's socket is full, no event gets to it, not
/// even one that says why it ends; only who takes something again, but is too far behind, is told by <c>dropped</c>.
/// </summary>
[Collection(Alone.Name)]
[Tier(Tier.Full)]
public sealed class SlowReaderTests : FolderTest
{
    private const int Many = 300;
    private const int Size = 100_000;

    /// <summary>What the kernel takes on behalf of a reader that takes nothing (tcp_wmem, some megabytes), and what waits before that.</summary>
    private const int MostOnTheWay = Many * Size / 2;

    private static readonly string Large = $$"""{"x":"{{new string('x', Size)}}"}""";

    /// <summary>Fits into one piece, so a reader never stops in the middle of it.</summary>
    private static readonly string Small = $$"""{"x":"{{new string('x', 15_000)}}"}""";

    private readonly List<SlowClient> _clients = [];

    public override ValueTask DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        return base.DisposeAsync();
    }

    [Fact]
    public async Task A_stalled_reader_is_disconnected_after_SendLimit_and_resumes_from_its_last_id_without_a_gap()
    {
        await using var node = await Start(("Changes:Readers", "1"), ("Changes:SendLimit", "00:00:00.500"), ("Storage:LogWindowBytes", $"{1 << 30}"));
        var log = node.CaptureLog();
        await using var slow = await Open(node);
        var seen = new List<SseItem<string>> { await slow.Next() };
        (await node.Get("/v1/_changes")).IsProblem(429, "overloaded"); // it has the only place

        var written = new List<string>();
        await Eventually.Holds(
            async () =>
            {
                written.Add(await Write(node));
                return log.Text.ContainsAll("/v1/_changes (127.0.0.1)", "Changes:SendLimit");
            });
        await Eventually.Holds(async () => (await node.Get("/v1/_changes")).Status == 200);

        // What was on its way still comes, then the connection breaks: no end that a client could take for one.
        await Assert.ThrowsAnyAsync<IOException>(async () =>
        {
            while (true)
            {
                seen.Add(await slow.Next());
            }
        });
        Assert.All(seen, e => Assert.True(e.EventType is "message" or "bookmark", e.EventType));
        Assert.InRange(seen.Sum(e => (long)e.Data.Length), 0, MostOnTheWay);

        await using var again = await Subscription.Open(node, "/v1/_changes", ("Last-Event-ID", seen[^1].EventId!));
        var positions = seen.Where(e => e.EventType == "message").Select(e => e.EventId!).ToList();
        while (positions.Count < written.Count)
        {
            positions.Add((await again.NextChange()).GetProperty("position").GetString()!);
        }

        Assert.Equal(written, positions);
    }

    [Fact]
    public async Task A_feed_reader_that_falls_behind_the_trimmed_log_is_told_why_it_is_disconnected()
    {
        await using var node = await Start(("Changes:SendLimit", "00:10:00"), ("Changes:TailBytes", "65536"), ("Storage:LogWindowBytes", "65536"), ("Storage:LogBytes", "65536"));
        var log = node.CaptureLog();
        await using var slow = await Open(node);
        var last = (await slow.Next()).EventId!;

        var written = new List<string>();
        while (written.Count * Small.Length < MostOnTheWay)
        {
            written.Add(await Write(node, Small));
        }

        // The log begins after whatever was on its way to the reader.
        await Eventually.Holds(async () => (await node.Get($"/v1/_changes?since={written[written.Count / 2]}")).Status == 410);
        var seen = new List<string>();
        SseItem<string> next;
        while ((next = await slow.Next()).EventType != "dropped")
        {
            (last, seen) = (next.EventId!, next.EventType == "message" ? [.. seen, next.EventId!] : seen);
        }

        await slow.Ends();
        Assert.Equal(written.Take(seen.Count), seen); // no gap before it
        var why = JsonElement.Parse(next.Data).GetProperty("reason").GetString();
        Assert.True(why.ContainsAll(last) && log.Text.ContainsAll(why!), why);
        await using var again = await Subscription.Open(node, "/v1/_changes", ("Last-Event-ID", last));
        Assert.Equal("reset", (await again.Next()).EventType);
    }

    [Fact]
    public async Task Stalled_readers_use_bounded_memory_and_miss_no_changes()
    {
        const int Readers = 20;
        await using var node = await Start(("Changes:SendLimit", "00:10:00"));
        var slow = new List<Subscription>();
        for (var i = 0; i < Readers; i++)
        {
            slow.Add(await Open(node));
            Assert.Equal("bookmark", (await slow[^1].Next()).EventType);
        }

        var before = GC.GetTotalMemory(forceFullCollection: true);
        var written = await WriteMany(node);
        var held = GC.GetTotalMemory(forceFullCollection: true) - before;

        // All of it would be twenty times that.
        Assert.True(held < Many * Size, $"{held >> 20} MiB are held for {Readers} readers");
        var seen = new List<string>();
        while (seen.Count < Many)
        {
            seen.Add((await slow[0].NextChange()).GetProperty("position").GetString()!);
        }

        Assert.Equal(written, seen);
        foreach (var reader in slow)
        {
            await reader.DisposeAsync();
        }
    }

    [Fact]
    public async Task A_feed_reader_that_stalled_and_then_caught_up_is_disconnected_gracefully_at_shutdown()
    {
        await using var node = await Start(("Changes:SendLimit", "00:10:00"));
        await using var slow = await Open(node);
        await slow.Next();
        var last = "";
        for (var i = 0; i < Many / 3; i++)
        {
            last = await Write(node);
        }

        while ((await slow.NextChange()).GetProperty("position").GetString() != last)
        {
        }

        var stops = node.Shutdown();
        await slow.Ends();
        await stops;
    }

    [Fact]
    public async Task Readers_that_stall_in_the_middle_of_large_documents_still_get_every_document_whole()
    {
        const int Readers = 3;
        await using var node = await Start(("Changes:SendLimit", "00:10:00"));
        var slow = new List<Subscription>();
        for (var i = 0; i < Readers; i++)
        {
            slow.Add(await Open(node));
            Assert.Equal("bookmark", (await slow[^1].Next()).EventType);
        }

        var written = await WriteMany(node);
        foreach (var reader in slow)
        {
            for (var i = 0; i < Many; i++)
            {
                var change = await reader.NextChange();
                Assert.Equal(written[i], change.GetProperty("position").GetString());
                Assert.Equal(Size, change.GetProperty("changes")[0].GetProperty("document").GetProperty("x").GetString()!.Length);
            }

            await reader.DisposeAsync();
        }
    }

    private Task<WebNode> Start(params (string Key, string Value)[] settings) => LongTimeoutNode.Start(
        Folder, [("Logging:LogLevel:RestReplicas.Api.Changes", "Warning"), ("Logging:Console:LogLevel:Default", "None"), .. settings]);

    /// <summary>Somebody who reads from the socket only what is asked for.</summary>
    private async Task<Subscription> Open(WebNode node)
    {
        _clients.Add(new(node));
        return await Subscription.Of(await _clients[^1].Open("/v1/_changes?include=document", Cancelled, ("Accept", "text/event-stream")));
    }

    private static async Task<string> Write(WebNode node, string? document = null) => (await node.Put("/v1/large/x", document ?? Large))["Replica-Position"]!;

    private static async Task<IReadOnlyList<string>> WriteMany(WebNode node)
    {
        var written = new List<string>();
        for (var i = 0; i < Many; i++)
        {
            written.Add(await Write(node));
        }

        return written;
    }
}
