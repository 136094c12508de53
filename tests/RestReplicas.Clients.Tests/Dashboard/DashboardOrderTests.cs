using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>The list of orders, and the schema that is proposed for them.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Extended)]
public sealed class DashboardOrderTests(ServedCluster served) : DashboardShopTest(served)
{
    [Theory]
    [InlineData(1280)]
    [InlineData(390)]
    public async Task An_order_is_known_by_its_number_and_shows_its_lines_and_total(int width)
    {
        const string Long = "Please leave the parcel with the neighbours on the second floor";
        var wide = $$"""{"note":"{{Long}}","street":"{{Long}}","gift":"{{Long}}",{{Order(1042)[1..]}}""";
        var paths = await Place(wide);
        await Page.SetViewportSizeAsync(width, 900);
        await OpenOrders();

        await Expect(Ids).ToHaveTextAsync(["1042"]);
        await Expect(Cell("id")).ToHaveTextAsync($"…{paths[0][^6..]}");
        await Expect(Cell("lines")).ToHaveTextAsync("2 × tea-1, 1 × mug-7");
        await Expect(Cell("total")).ToBeInViewportAsync(new() { Ratio = 0.99f });
        await Browser.SaveScreenshot(Page, $"orders-{width}");

        await Cell("total").ClickAsync();
        await Expect(Page.Locator(".heading h2")).ToHaveTextAsync("1042");
        await Page.ReloadAsync();
        await Expect(Page.Locator(".heading h2")).ToHaveTextAsync("1042");
        await Expect(Page.Locator(".values td")).ToHaveTextAsync(["tea-1", "2", "4.50", "mug-7", "1", "12"]);
        await Button("Edit").ClickAsync();
        Assert.Equal(width, await Page.EvaluateAsync<int>("document.documentElement.scrollWidth"));
        Assert.Empty(ConsoleErrors);
    }

    [Fact]
    public async Task The_search_finds_a_number_an_article_of_a_line_and_a_shortened_id()
    {
        var paths = await Place(Order(2026), Order(7), Order(8, """{"lines":[{"sku":"pot"}]}"""));
        await OpenOrders();

        foreach (var (word, number) in ((string, string)[])[("2026", "2026"), ("pot", "8"), ($"…{paths[1][^6..]}", "7")])
        {
            await Field("Search").FillAsync(word);
            await Expect(Ids).ToHaveTextAsync([number]);
        }
    }

    [Fact]
    public async Task A_click_on_a_checkbox_counts_although_its_row_changes_and_another_row_is_inserted()
    {
        var paths = await Place(Order(2), Order(3));
        await OpenOrders();
        await Field("Select 2").HoverAsync();
        await Page.Mouse.DownAsync();

        await Send("PATCH", paths[0], """{"status":"paid"}""");
        await Expect(Cell("status")).ToHaveTextAsync(["paid", "open"]);
        await Place(Order(1));
        await Expect(Total).ToHaveTextAsync("3 documents");
        await Page.Mouse.UpAsync();

        await Expect(Ids).ToHaveTextAsync(["1", "2", "3"]);
        await Expect(Field("Select 2")).ToBeCheckedAsync();
        await Button("Delete 1 selected …").ClickAsync();
        await Confirm("Delete");
        await Expect(Ids).ToHaveTextAsync(["1", "3"]);
    }

    [Fact]
    public async Task A_proposed_schema_has_a_closed_list_only_where_the_user_ticks_it()
    {
        string[] statuses = ["open", "paid"];
        await Place(Enumerable.Range(0, 100).Select(i => Order(i, $$"""{"customer":"c{{i % 5}}","status":"{{statuses[i % 2]}}"}""")));
        await OpenOrders();
        await Link("Schema").ClickAsync();

        await Button("Propose a schema").ClickAsync();
        await Expect(Page.GetByText("All stored documents fit (100).")).ToBeVisibleAsync();
        await Expect(Page.GetByText("requires sku, quantity, price")).ToBeVisibleAsync();
        await Field("status: allow only open, paid").CheckAsync();
        await Button("Save the schema").ClickAsync();

        await Expect(Page.GetByText("one of:")).ToHaveTextAsync(["one of: open, paid"]);
        Assert.Single(await Place(Order(100, """{"customer":"somebody new","total":4.5}""")));
    }

    [Fact]
    public async Task The_history_shows_a_removed_line_without_the_lines_that_moved_up()
    {
        await Store(Orders, [("a", Order(1))]);
        await Store(Orders, [("a", Order(1, $$"""{"lines":[{{Mug}}]}"""))]);

        await Open($"data/{Orders}/a");

        await Expect(Page.Locator(".changes del")).ToHaveTextAsync(["tea-1", "2", "4.50"]);
    }

    private ILocator Cell(string column) => Page.Locator($".scroll:not(.stale) td[data-name={column}]");
}
