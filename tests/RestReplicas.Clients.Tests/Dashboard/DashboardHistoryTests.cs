using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>What people delete by mistake comes back, by two commands or in the browser, and nothing is lost that came since.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class DashboardHistoryTests(ServedCluster served) : DashboardTest(served)
{
    private const string August = "arrival[prefix]=2027-08";

    [Fact]
    public async Task A_point_in_time_restore_brings_back_deleted_documents_and_keeps_later_writes()
    {
        var (leader, follower) = await Served.Roles();
        var bookings = Enumerable.Range(0, 400).Select(i => Put($"b{i:000}", i < 155 ? 8 : 7, "earlier"));
        await Curl(leader, "POST", "_batch", $$"""{"operations":[{{string.Join(',', bookings)}}]}""");

        const string Sums = "group=arrival[month],guest&sum=nights";
        var (month, sums) = (await Curl(leader, "GET", $"bookings?{August}&limit=1000"), await Curl(leader, "GET", $"bookings/_summary?{Sums}&{August}"));
        Assert.Equal("""{"items":[{"by":{"arrival":"2027-08","guest":"earlier"},"count":155,"sum":{"nights":1240}}],"next":null}""", sums);
        var before = await DeleteAugust(follower, expected: 155);
        await BookMeanwhile("first");
        var then = $".at={before:yyyy-MM-ddTHH:mm:ss.fffZ}&{August}";
        Assert.Equal(month, await Curl(follower, "GET", $"bookings?{then}&limit=1000"));
        foreach (var node in Served.Cluster.Nodes)
        {
            Assert.Equal(sums, await Curl(node, "GET", $"bookings/_summary?{Sums}&{then}"));
        }

        Assert.StartsWith(
            """{"restored":154,"skipped":1,"skippedDocuments":[{"id":"b000",""",
            await Curl(follower, "POST", $"bookings/_restore?{then}"),
            StringComparison.Ordinal);
        Assert.EndsWith("\"count\":403,\"countIsExact\":true}", await Curl(leader, "GET", "bookings?limit=1"), StringComparison.Ordinal);

        // The same mistake again. Somebody in Tokyo looks at it.
        before = await DeleteAugust(follower, expected: 158);
        await BookMeanwhile("second");
        await UseTimeZone("Asia/Tokyo");
        await Page.RouteAsync("**/_restore?*preview=true*", route => route.ContinueAsync(new() { Url = route.Request.Url.Replace("limit=1000", "limit=100", StringComparison.Ordinal) })); // a busy node ends a page early
        await Page.GotoAsync($"{leader.Url}/#/data");
        await Page.Locator(".overview").GetByText("bookings", new() { Exact = true }).ClickAsync();
        await Expect(Total).ToHaveTextAsync("249 documents");
        await GoBackTo(before.AddHours(9));
        await Expect(Page.GetByText(before.AddHours(9).ToString("'As it was on 'd MMMM yyyy' at 'HH:mm", CultureInfo.InvariantCulture))).ToBeVisibleAsync();
        await Expect(Page.GetByText("157 documents are missing today.")).ToBeVisibleAsync();
        await Expect(Total).ToHaveTextAsync("403 documents");
        await Expect(Button("Delete all 403 …")).ToHaveCountAsync(0);
        await Browser.SaveScreenshot(Page, "past");
        await Link("Totals").ClickAsync();
        await Field("Add up").SelectOptionAsync("nights");
        await Expect(Page.Locator(".sums td")).ToHaveTextAsync(["2027-07", "245", "1,715", "2027-08", "158", "1,264", "all", "403", "2,979"]);

        await Link("Documents").ClickAsync();
        await Ids.First.ClickAsync();
        await Expect(Json).ToContainTextAsync("first"); // who had it then
        await Expect(Button("Edit")).ToHaveCountAsync(0);
        await Page.GoBackAsync();
        await Button("Restore 157 documents …").ClickAsync();
        await Confirm("Restore");
        await Expect(Page.GetByText("157 documents are back.")).ToBeVisibleAsync();
        Assert.EndsWith("\"count\":406,\"countIsExact\":true}", await Curl(leader, "GET", "bookings?limit=1"), StringComparison.Ordinal);
        Assert.Contains("second", await Curl(leader, "GET", "bookings/b000"), StringComparison.Ordinal);

        await Page.GetByRole(AriaRole.Link, new() { Name = "Back to today" }).ClickAsync();
        await Expect(Button("Delete all 406 …")).ToBeVisibleAsync();
        await Expect(Page.Locator("#past")).ToBeHiddenAsync();
    }

    [Fact]
    public async Task An_earlier_version_can_be_viewed_and_restored_even_after_the_document_is_deleted()
    {
        var (leader, _) = await Served.Roles();
        await Curl(leader, "POST", "_batch", """{"operations":[{"op":"put","collection":"rates","id":"1","document":{"price":90.00}},{"op":"put","collection":"rates","id":"2","document":{"price":80}}]}""");
        await Curl(leader, "PATCH", "rates?price[gt]=0", """{"price":0}""");
        await Page.GotoAsync($"{leader.Url}/#/data/rates/1");
        foreach (var isGone in (bool[])[false, true])
        {
            await Page.Locator("summary").Last.ClickAsync();
            await Expect(Page.Locator("details pre").Last).ToContainTextAsync("90.00");
            await Browser.SaveScreenshot(Page, isGone ? "versions-of-a-deleted-document" : "versions");
            await Button("Use this version …").Last.ClickAsync();
            await Button("Save").ClickAsync();
            await Expect(Json).ToContainTextAsync("90.00");
            Assert.Equal("""{"price":90.00}""", await Curl(leader, "GET", "rates/1"));

            await Curl(leader, "DELETE", "rates/1");
            await Page.ReloadAsync();
        }
    }

    [Fact]
    public async Task A_content_that_a_busy_cluster_has_not_kept_is_not_replaced_by_an_earlier_one()
    {
        await Store("balances", [("ann", """{"sum":0}""")]);
        var stored = await TimeOf(() => Send("DELETE", "balances?sum=0"), "balances/ann");
        var refusal = $$"""{"type":"no-restore-point","detail":"Not stored.","before":"{{stored:yyyy-MM-ddTHH:mm:ss.fffZ}}"}""";
        await Page.RouteAsync(
            "**/v1/balances/ann?*at=2020*",
            route => route.FulfillAsync(new() { Status = 422, ContentType = "application/problem+json", Body = refusal }));

        await Open("data/balances/ann?.at=2020-01-01T00:00:00.000Z");

        await Expect(Page.GetByText("The content at that time is not stored.")).ToBeVisibleAsync();
        await Browser.SaveScreenshot(Page, "not-stored");
        await Link("Show the last stored state before it").ClickAsync();
        await Expect(Json).ToContainTextAsync("sum");
    }

    private static string Put(string id, int month, string guest) =>
        $$$"""{"op":"put","collection":"bookings","id":"{{{id}}}","document":{"guest":"{{{guest}}}","arrival":"2027-0{{{month}}}-15","nights":{{{month}}}}}""";

    /// <summary>On all replicas, and a room of a deleted booking is sold again.</summary>
    private async Task BookMeanwhile(string guest)
    {
        foreach (var node in Served.Cluster.Nodes)
        {
            await Curl(node, "POST", "_batch", $$"""{"operations":[{{Put($"{guest}-{node.Name}", 8, guest)}},{{Put("b000", 8, guest)}}]}""");
        }
    }

    /// <returns>A time just before the deletion.</returns>
    private Task<DateTime> DeleteAugust(ReplicaProcess node, int expected) => TimeOf(
        async () => Assert.Equal($$"""{"deleted":{{expected}},"next":null}""", await Curl(node, "DELETE", $"bookings?{August}")),
        "bookings/b001");
}
