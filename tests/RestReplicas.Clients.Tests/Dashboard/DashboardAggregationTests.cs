using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>The dashboard's counts and sums.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class DashboardAggregationTests(ServedCluster served) : DashboardTest(served)
{
    private ILocator Cells => Page.Locator(".sums td");

    [Fact]
    public async Task The_aggregation_page_recalculates_counts_and_sums_when_the_grouping_the_filter_or_the_data_changes()
    {
        string[] nights =
        [
            """{"date":"2026-12-30","typ":"double","price":0.1}""",
            """{"date":"2027-01-01T03:00:00Z","typ":"double","price":0.20}""", // still December in New York
            """{"date":"2027-01-01","typ":"single","price":12345678901234567.25}""",
            """{"date":"2027-01-02","price":"free"}""",
        ];
        await Store("nights", nights.Select((night, i) => ($"{i}", night)));
        await UseTimeZone("America/New_York");
        await Open("data/nights");

        await Link("Totals").ClickAsync();
        await Expect(Cells).ToHaveTextAsync(["2026-12", "2", "2027-01", "2", "all", "4"]);
        await Field("Add up").SelectOptionAsync("price");
        await Expect(Cells).ToHaveTextAsync(
            ["2026-12", "2", "0.30", "2027-01", "2", "12,345,678,901,234,567.25", "all", "4", "12,345,678,901,234,567.55"]);
        await Expect(Page.GetByText("Documents without a number in price: 1.")).ToBeVisibleAsync();

        await Field("Group by").SelectOptionAsync("typ");
        await Expect(Cells.First).ToHaveTextAsync("double");
        await Filter("price", "lt", "1");
        await Expect(Cells).ToHaveTextAsync(["double", "2", "0.30", "all", "2", "0.30"]);
        await Served.Put("/v1/nights/5", """{"typ":"Süß","price":-1.5}""");
        await Expect(Cells).ToHaveTextAsync(["double", "2", "0.30", "Süß", "1", "-1.5", "all", "3", "-1.20"]);
        await Link("Documents").ClickAsync();
        await Expect(Ids).ToHaveTextAsync(["0", "1", "5"]);
        Assert.Empty(Browser.ConsoleErrors);
    }

    [Fact]
    public async Task An_aggregation_grouped_by_two_fields_shows_the_merged_totals_of_all_result_pages()
    {
        const string First =
            """
            {"items":[{"by":{"typ":"a","paid":true},"count":1,"sum":{"price":0.1}},
                      {"by":{"typ":"b","paid":true},"count":1,"sum":{"price":5}}],"next":"more"}
            """;
        const string Second =
            """
            {"items":[{"by":{"typ":null,"paid":true},"count":1,"sum":{"price":0}},
                      {"by":{"typ":"a","paid":false},"count":2,"sum":{"price":1}},
                      {"by":{"typ":"a","paid":true},"count":1000,"sum":{"price":2.4}}],"next":null}
            """;
        await Served.Put("/v1/paged/1", """{"typ":"a","paid":true,"price":1}""");
        await Page.RouteAsync(new Regex("/v1/paged/_summary.*group=typ%2Cpaid.*&timeout=10000"), route => route.FulfillAsync(new()
        {
            ContentType = "application/json",
            Body = route.Request.Url.Contains("cursor=more", StringComparison.Ordinal) ? Second : First,
        }));
        await Open("data/paged/_sums?.group=typ&.sum=price");

        await Field("Then by").SelectOptionAsync("paid");

        await Expect(Page.Locator(".sums tr:has(td)")).ToHaveTextAsync(
            ["a false 2 1", "a true 1,001 2.5", "b true 1 5", "none true 1 0", "all 1,005 8.5"], new() { UseInnerText = true });
        var widths = await Page.Locator(".track span").EvaluateAllAsync<string[]>("parts => parts.map(part => part.style.width)");
        Assert.Equal(["50%", "20%", "100%", "0%"], widths);
        await Browser.SaveScreenshot(Page, "sums");
        Assert.Empty(Browser.ConsoleErrors);
    }

    [Fact]
    public async Task A_write_just_after_the_aggregation_was_read_updates_the_totals()
    {
        await Served.Put("/v1/late/1", "{}");
        TaskCompletionSource read = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource written = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await Page.RouteAsync(new Regex("/v1/late/_summary"), async route =>
        {
            var sums = await route.FetchAsync();
            read.TrySetResult();
            await written.Task;
            await route.FulfillAsync(new() { Response = sums });
        });

        await Open("data/late/_sums");
        await read.Task.WaitAsync(Eventually.Limit, Cancelled);
        await Served.Put("/v1/late/2", "{}");
        written.SetResult();

        await Expect(Page.Locator(".figures dd")).ToHaveTextAsync("2");
    }
}
