using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>The editor keeps what others have written meanwhile.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Extended)]
public sealed class DashboardMergeTests(ServedCluster served) : DashboardShopTest(served)
{
    private ILocator Conflicts => Page.Locator(".conflict legend");

    [Fact]
    public async Task A_new_price_is_merged_with_the_stock_that_a_sale_has_lowered()
    {
        var path = await Edit("""{"name":"Tea","price":4.50,"stock":10,"ean":12345678901234567890,"note":"new"}""");
        await Field("price").FillAsync("4,90");
        await Send("PUT", path, """{"stock":8,"name":"Tea","price":4.5,"ean":12345678901234567891}""");

        await Save();

        await Expect(Messages).ToContainTextAsync("Somebody changed stock, ean, note meanwhile, and that was kept.");
        Assert.Equal("""{"stock":8,"name":"Tea","price":4.90,"ean":12345678901234567891}""", await Read(path));
    }

    [Fact]
    public async Task Only_fields_that_both_changed_are_shown_and_saving_again_does_not_decide_them()
    {
        var path = await Edit(Order(1));
        await Field("status").FillAsync("cancelled");
        await Field("total").FillAsync("0");
        await Field("customer").FillAsync("Ida Berg");
        await Send("PATCH", path, """{"status":"paid","total":25,"note":"by card"}""");

        await Page.Keyboard.PressAsync("Control+s");
        await Expect(Conflicts).ToHaveTextAsync(["status was open", "total was 21"]);
        await Page.Keyboard.PressAsync("Control+s");
        await Expect(Radio("Yours: cancelled")).ToBeFocusedAsync();
        await Radio("Stored: paid").CheckAsync();
        await Radio("Yours: 0").CheckAsync();
        await Browser.SaveScreenshot(Page, "conflict");
        await Send("PATCH", path, """{"note":"in cash"}""");
        await Save();

        Assert.Equal(Order(1, """{"customer":"Ida Berg","status":"paid","total":0,"note":"in cash"}"""), await Read(path));
    }

    [Fact]
    public async Task Two_equal_changes_of_a_field_are_a_conflict()
    {
        var path = await Edit("""{"name":"Tea","stock":10}""");
        await Field("stock").FillAsync("9");
        await Send("PATCH", path, """{"stock":9}""");

        await Button("Save").ClickAsync();

        await Expect(Radio("Count it once: 9")).Not.ToBeCheckedAsync();
        await Field("stock").FillAsync("8");
        await Radio("Yours: 8").CheckAsync();
        await Save();
        Assert.Equal("""{"name":"Tea","stock":8}""", await Read(path));
    }

    [Fact]
    public async Task Changes_of_lines_are_merged_unless_the_lines_have_moved()
    {
        var path = await Edit(Order(1));
        await Field("lines 1 price").FillAsync("5");
        await Send("PATCH", path, $$"""{"lines":[{"sku":"tea-1","quantity":3,"price":4.50},{{Mug}},{"sku":"pot"}]}""");
        await Save();
        Assert.Equal(Order(1, $$"""{"lines":[{"sku":"tea-1","quantity":3,"price":5},{{Mug}},{"sku":"pot"}]}"""), await Read(path));

        await Button("Edit").ClickAsync();
        await Field("lines 1 price").FillAsync("6");
        await Send("PATCH", path, """{"lines":[{"sku":"pot","quantity":3,"price":5}]}""");
        await Button("Save").ClickAsync();

        await Expect(Conflicts).ToContainTextAsync("lines was sku: tea-1");
    }

    [Theory]
    [InlineData("quantity", "10", """{"type":"item","sku":"pot","quantity":1}""")]
    [InlineData("sku", "pot", """{"type":"item","sku":"tea","quantity":1},{"type":"item","sku":"pot","quantity":1}""")]
    public async Task A_line_that_became_another_article_or_that_both_added_is_a_conflict(string field, string typed, string theirs)
    {
        var path = await Edit(Order(1, """{"lines":[{"type":"item","sku":"tea","quantity":1}]}"""));
        await Field($"lines 1 {field}").FillAsync(typed);
        await Send("PATCH", path, $$"""{"lines":[{{theirs}}]}""");

        await Button("Save").ClickAsync();

        await Expect(Conflicts).ToHaveTextAsync("lines was type: item, sku: tea, quantity: 1");
    }

    [Fact]
    public async Task An_earlier_version_is_merged_as_a_change_of_the_current_version()
    {
        await Store(Orders, [("tea", """{"price":4,"stock":10}""")]);
        await Store(Orders, [("tea", """{"price":40,"stock":10}""")]);
        await Open($"data/{Orders}/tea");
        await Button("Use this version …").ClickAsync();
        await Send("PATCH", $"{Orders}/tea", """{"stock":8}""");

        await Save();

        Assert.Equal("""{"price":4,"stock":8}""", await Read($"{Orders}/tea"));
    }

    [Fact]
    public async Task Saving_again_neither_replaces_a_document_by_a_new_one_nor_recreates_a_deleted_one()
    {
        await Store(Orders, [("tea", """{"stock":10}""")]);
        await Open($"new?collection={Orders}");
        await Field("Id").FillAsync("tea");
        await Json.FillAsync("""{"stock":1}""");
        await SaveTwiceAndChoose("Replace it");

        await Button("Edit").ClickAsync();
        await Send("DELETE", $"{Orders}/tea");
        await SaveTwiceAndChoose("Create it again");

        Assert.Equal("""{"stock":1}""", await Read($"{Orders}/tea"));
    }

    private async Task SaveTwiceAndChoose(string action)
    {
        await Button("Save").ClickAsync();
        await Expect(Button(action)).ToBeVisibleAsync();
        await Button("Save").ClickAsync();
        await Button(action).ClickAsync();
        await Expect(Button("Edit")).ToBeVisibleAsync();
    }
}
