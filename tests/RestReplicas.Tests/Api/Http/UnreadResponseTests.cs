namespace RestReplicas.Tests.Api.Http;

/// <summary>Clients that ask for much and read nothing of it.</summary>
[Tier(Tier.Full)]
public sealed class UnreadResponseTests : FolderTest
{
    private const int Size = 1_000_000;
    private const int OnPage = 8; // by Storage:MaxPageBytes

    [Fact]
    public async Task Other_clients_get_shorter_list_pages_while_a_slow_clients_unread_response_holds_the_response_memory()
    {
        await using var node = await Start(("Reads:ResponseBytes", $"{12 << 20}"));
        using (var slow = new SlowClient(node))
        {
            using var page = await slow.Open("/v1/large", Cancelled);

            var shorter = (await node.Get("/v1/large")).Is(200).Json;
            Assert.Equal(1, shorter.GetProperty("items").GetArrayLength());
            Assert.Equal(OnPage, await CountAll(node, shorter.GetProperty("next").GetString()!) + 1);
            (await node.Get("/v1/large/d0")).Is(200);
        }

        await Eventually.Holds(async () => (await node.Get("/v1/large")).Is(200).Json.GetProperty("items").GetArrayLength() == OnPage);
    }

    [Fact]
    public async Task A_slow_clients_unread_response_causes_429_for_other_large_reads_only_until_the_slow_client_is_disconnected()
    {
        await using var node = await Start(("Reads:ResponseBytes", $"{OnPage * Size}"), ("Reads:SendLimit", "00:00:02"), ("Logging:LogLevel:RestReplicas", "Warning"));
        var log = node.CaptureLog();
        using var slow = new SlowClient(node);
        while (!await AskWhileItIsConnected())
        {
        }

        // False: the machine was too busy to ask them all in time.
        async Task<bool> AskWhileItIsConnected()
        {
            var disconnected = Disconnected();
            using var page = await slow.Open("/v1/large", Cancelled);
            TestResponse[] others = [await node.Get("/v1/large"), await node.Get("/v1/large?x[ne]=1"), await node.Get("/v1/large/d0"),
                await node.Get("/v1/small/d")];
            if (Disconnected() > disconnected)
            {
                return false;
            }

            Assert.All(others[..^1], other => other.IsProblem(429, "overloaded"));
            others[^1].Is(200);
            await Eventually.Holds(async () => (await node.Get("/v1/large")).Status == 200);
            Assert.Equal(disconnected + 1, Disconnected());
            return true;
        }

        int Disconnected() => Regex.Count(log.Text, @"/v1/large \(127\.0\.0\.1\)");
    }

    [Fact]
    public async Task A_stalled_backup_download_blocks_other_backups_only_at_the_limit_of_concurrent_downloads()
    {
        await using var node = await Start(("Reads:Backups", "2"));
        using var slow = new SlowClient(node);
        using var first = await slow.Open("/cluster/backup", Cancelled);
        (await node.Get("/cluster/backup")).Is(200);

        using var second = await slow.Open("/cluster/backup", Cancelled);
        (await node.Get("/cluster/backup")).IsProblem(429, "overloaded");
    }

    [Theory]
    [InlineData("/v1/_changes")]
    [InlineData("/cluster/events")]
    public async Task One_client_cannot_take_all_reader_slots_of_an_event_stream(string path)
    {
        await using var node = await WebNode.StartAlone(Folder, ("Changes:Readers", "4"), ("Access:Proxies:0", "127.0.0.1"));
        (string, string) one = ("X-Forwarded-For", "192.0.2.1"), other = ("X-Forwarded-For", "192.0.2.2"), stream = ("Accept", "text/event-stream");
        using var first = await node.Open(path, one, stream);
        using var second = await node.Open(path, one, stream);
        Assert.Contains("Limits:ClientPercent", (await node.Get(path, one, stream)).IsProblem(429, "overloaded").Text, StringComparison.Ordinal);

        using var third = await node.Open(path, other, stream);
        Assert.Equal(HttpStatusCode.OK, third.StatusCode);
    }

    private static async Task<int> CountAll(WebNode node, string? next)
    {
        var count = 0;
        while (next is not null)
        {
            var page = (await node.Get($"/v1/large?cursor={next}")).Is(200).Json;
            count += page.GetProperty("items").GetArrayLength();
            next = page.GetProperty("next").GetString();
        }

        return count;
    }

    private async Task<WebNode> Start(params (string Key, string Value)[] settings)
    {
        var node = await WebNode.StartAlone(Folder, settings);
        var large = $$"""{"x":"{{new string('x', Size - 8)}}"}""";
        for (var i = 0; i < OnPage; i++)
        {
            (await node.Put($"/v1/large/d{i}", large)).Is(201);
        }

        (await node.Put("/v1/small/d", "{}")).Is(201);
        return node;
    }
}
