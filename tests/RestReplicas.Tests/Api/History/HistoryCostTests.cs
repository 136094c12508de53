using Microsoft.AspNetCore.Http;
using RestReplicas.Api.Limits;
using RestReplicas.Model.Values;

namespace RestReplicas.Tests.Api.History;

/// <summary>Requests about the past that ask for too much, or for something else than they seem to.</summary>
[Tier(Tier.Full)]
public sealed partial class HistoryCostTests
{
    [Fact]
    public async Task Listing_a_past_state_or_a_just_emptied_collection_gets_429_while_the_queue_for_slow_reads_is_full()
    {
        await using var cluster = await WebCluster.Start(1, ("Reads:ListQueue", "1"), ("Limits:ClientPercent", "100"));
        var node = await cluster.Leader();
        await node.Fill("few", 3);
        await node.Fill("emptied", 50);
        await node.KeepHiddenRows();
        var at = (await node.Send("DELETE", "/v1/emptied?all=true")).Is(200)["Replica-At"];

        Assert.Null(node.Services.GetRequiredService<Admission>().Hold(new DefaultHttpContext(), Resource.Lists));

        Assert.Equal("d0000,d0001,d0002", (await node.Get("/v1/few")).JoinItemField("id"));
        (await node.Get($"/v1/few?.at={at}")).IsProblem(429, "overloaded");
        (await node.Get("/v1/emptied?limit=5")).IsProblem(429, "overloaded");
        (await node.Send("POST", $"/v1/emptied/_restore?.at={at}&all=true&preview=true")).IsProblem(429, "overloaded");
    }

    [Fact]
    public async Task The_pages_of_a_restore_preview_are_limited_by_MaxPageBytes()
    {
        await using var cluster = await WebCluster.Start(1, ("Storage:MaxPageBytes", "4096"));
        var node = await cluster.Leader();
        await node.Fill("large", 10, $$"""{"s":"{{new string('x', 1000)}}"}""");
        await cluster.AdvanceClocks(TimeSpan.FromSeconds(20));
        await cluster.AdvanceClocks(TimeSpan.FromSeconds(20));
        var at = (await node.Send("DELETE", "/v1/large?all=true")).Is(200)["Replica-At"];

        var pages = new List<string>();
        for (var cursor = ""; cursor is not null;)
        {
            var page = await node.Send("POST", $"/v1/large/_restore?.at={at}&preview=true{cursor}");
            pages.Add(page.JoinItemField("id"));
            cursor = page.Field("next") is { } next ? $"&cursor={next}" : null;
        }

        Assert.Equal(["d0000,d0001,d0002,d0003", "d0004,d0005,d0006,d0007", "d0008,d0009"], pages);
    }

    [Theory]
    [InlineData("")]
    [InlineData("&preview=true")]
    public async Task A_restore_whose_until_parameter_is_in_the_future_gets_400(string preview)
    {
        await using var cluster = await WebCluster.Start(1);
        var (node, at) = await PatchRooms(cluster);
        var localTime = Rfc3339.Of(node.Node.Now.Wall + 3_600_000);

        var refusal = await node.Send("POST", $"/v1/rooms/_restore?.at={at}&.until={localTime}{preview}");

        Assert.Equal(".until", refusal.IsProblem(400, "invalid-request").AssertDetailContains("in the future", "UTC").Field("parameter"));
        Assert.Equal("""{"room":0}""", (await node.Get("/v1/rooms/d0000")).Text);
    }

    [Fact]
    public async Task A_restore_whose_misspelt_filter_matches_every_document_gets_400_unless_explicitly_confirmed()
    {
        await using var cluster = await WebCluster.Start(1);
        var (node, at) = await PatchRooms(cluster);
        var restore = $"/v1/rooms/_restore?.at={at}&.until={Rfc3339.Of(node.Reader.Time + 1)}&romm[ne]=2";

        (await node.Send("POST", restore)).IsProblem(400, "invalid-request").AssertDetailContains("'romm'", "They have 'room'", "all=true");
        (await node.Send("POST", $"{restore}&preview=true")).IsProblem(400, "invalid-request").AssertDetailContains("'romm'");
        Assert.Equal("3", (await node.Send("POST", $"{restore}&all=true")).Is(200).Field("restored"));
    }

    [Fact]
    public async Task A_restore_gets_400_if_it_has_options_in_both_its_body_and_its_URL_or_its_time_range_ends_before_it_starts()
    {
        await using var cluster = await WebCluster.Start(1);
        var (node, at) = await PatchRooms(cluster);
        var restore = $"/v1/rooms/_restore?.at={at}";
        var earlier = Rfc3339.Of(node.Reader.Time - 3_600_000);

        (await node.Post(restore, """{"preview":true}""")).IsProblem(400, "invalid-request").AssertDetailContains("Send 'at' in the body");
        (await node.Post(restore, "{}")).Is(200);
        (await node.Send("POST", $"{restore}&.until={earlier}")).IsProblem(400, "invalid-request")
            .AssertDetailContains("later than '.at'");
    }

    [Fact]
    public async Task A_restore_reverts_a_write_that_changed_only_the_expiry()
    {
        await using var cluster = await WebCluster.Start(1);
        var node = await cluster.Leader();
        (await node.Put("/v1/passes/a", "{}")).Is(201);
        await cluster.AdvanceClocks(TimeSpan.FromSeconds(20));
        var wrong = (await node.Put("/v1/passes/a?expires=1h", "{}")).Is(200)["Replica-Position"];

        var undone = await node.Send("POST", $"/v1/passes/_restore?.at={wrong}&.until={Rfc3339.Of(node.Reader.Time + 1)}");

        Assert.Equal("1", undone.Is(200).Field("restored"));
        Assert.Equal("never", (await node.Get("/v1/passes/a"))["Replica-Expires"]);
    }

    [Fact]
    public async Task After_clocks_jump_back_an_ambiguous_point_in_time_gets_400_with_times_to_use_instead()
    {
        await using var cluster = await HistoryRequests.StartCluster(3);
        var leader = await cluster.Leader();
        var follower = await cluster.Follower();
        (await leader.Put("/v1/rooms/a", """{"n":1}""")).Is(201);
        var beforeJump = Rfc3339.Of(leader.Reader.Time + 1);
        await cluster.AdvanceClocks(TimeSpan.FromHours(5));
        await cluster.AdvanceClocks(TimeSpan.FromHours(-5));
        await leader.Until(status => status.View.Ahead > TimeSpan.FromHours(4));
        (await leader.Put("/v1/rooms/a", """{"n":2}""")).Is(200);
        await cluster.AdvanceClocks(TimeSpan.FromSeconds(1));
        await Task.Delay(100, Cancelled); // a gap between the write and the time that is asked for
        await follower.CatchesUpWith(leader);
        var trueTime = Rfc3339.Of(leader.Node.Now.Wall);

        (await follower.Get($"/v1/rooms/a?.at={trueTime}")).Is(307);
        (await leader.Send("POST", $"/v1/rooms/_restore?.at={trueTime}")).IsProblem(400, "invalid-request")
            .AssertDetailContains("two meanings");
        var ofTrueTime = Advised(await leader.Get($"/v1/rooms/a?.at={trueTime}"))[0];
        var ofEarlierTime = Advised(await leader.Get($"/v1/rooms/a?.at={beforeJump}"))[1];

        Assert.Equal("""{"n":1}""", (await leader.Get($"/v1/rooms/a?.at={ofEarlierTime}")).Is(200).Text);
        Assert.Equal("""{"n":2}""", (await leader.Get($"/v1/rooms/a?.at={ofTrueTime}")).Is(200).Text);
    }

    [Fact]
    public async Task Concurrent_point_in_time_reads_append_at_most_one_log_entry_per_100_ms()
    {
        await using var cluster = await HistoryRequests.StartCluster(1);
        var node = await cluster.Leader();
        (await node.Put("/v1/rooms/a", "{}")).Is(201);
        var before = node.Reader.Applied.Index;
        var soon = node.Node.Now.Wall + 500;
        var watch = Stopwatch.StartNew();

        var answers = await Task.WhenAll(Enumerable.Range(0, 100).Select(i => node.Get($"/v1/rooms/a?.at={Rfc3339.Of(soon + i)}")));

        Assert.All(answers, answer => answer.Is(200));
        Assert.InRange(node.Reader.Applied.Index - before, 1, 1 + (watch.ElapsedMilliseconds / 90)); // one in 100 ms at most
    }

    [Fact]
    public async Task A_history_list_too_large_to_sort_gets_422_advising_an_id_range_instead_of_an_index()
    {
        await using var cluster = await WebCluster.Start(1, ("Documents:MaxScan", "100"), ("Documents:PageSize", "20"));
        var node = await cluster.Leader();
        await node.Fill("rooms", 150, """{"n":1}""");
        await cluster.AdvanceClocks(TimeSpan.FromSeconds(20));
        var sorted = $"/v1/rooms?.at={node.Reader.Applied}&sort=n";

        var refusal = (await node.Get(sorted)).IsProblem(422, "needs-index").AssertDetailContains("range of ids");

        Assert.DoesNotContain("_indexes", refusal.Text, StringComparison.Ordinal);
        (await node.Get($"{sorted}&.id[gte]=d0000&.id[lt]=d0050")).Is(200);
    }

    [Fact]
    public async Task The_at_parameter_accepts_a_fractional_Unix_time_with_millisecond_precision()
    {
        await using var cluster = await WebCluster.Start(1);
        var node = await cluster.Leader();
        (await node.Put("/v1/rooms/a", """{"n":1}""")).Is(201);
        await cluster.AdvanceClocks(TimeSpan.FromSeconds(20));
        (await node.Put("/v1/rooms/a", """{"n":2}""")).Is(200);
        var changedAt = node.Reader.Get("rooms", "a").Document!.UpdatedAt;
        await cluster.AdvanceClocks(TimeSpan.FromSeconds(20));
        (await node.Put("/v1/rooms/a", """{"n":3}""")).Is(200);

        Assert.Equal("""{"n":1}""", await ReadBefore(changedAt));
        Assert.Equal("""{"n":2}""", await ReadBefore(changedAt + 1));

        async Task<string> ReadBefore(long milliseconds) =>
            (await node.Get($"/v1/rooms/a?.at={milliseconds / 1000}.{milliseconds % 1000:D3}456")).Is(200).Text;
    }

    /// <summary>Patches three rooms, and returns the position before that.</summary>
    private static async Task<(WebNode Node, string At)> PatchRooms(WebCluster cluster)
    {
        var node = await cluster.Leader();
        await node.Fill("rooms", 3, """{"room":1}""");
        await cluster.AdvanceClocks(TimeSpan.FromSeconds(20));
        var wrong = await node.Send("PATCH", "/v1/rooms?room=1", WebNode.Json("""{"room":0}"""u8.ToArray()));
        return (node, wrong.Is(200)["Replica-At"]!);
    }

    private static List<string> Advised(TestResponse refusal) =>
        [.. Advice().Matches(refusal.IsProblem(400, "invalid-request").Field("detail")!).Select(match => match.Groups[1].Value)];

    [GeneratedRegex(@"use \.at=(\S+)\.( |$)")]
    private static partial Regex Advice();
}
