using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>The form stores the numbers, times and lines that the user means.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Extended)]
public sealed class DashboardInputTests(ServedCluster served) : DashboardShopTest(served)
{
    private ILocator Question => Page.Locator(".question p");

    [Fact]
    public async Task A_number_with_two_meanings_is_not_saved_until_the_user_has_chosen_one()
    {
        var session = await Page.Context.NewCDPSessionAsync(Page);
        await session.SendAsync("Emulation.setLocaleOverride", new() { ["locale"] = "de-DE" });
        var path = await Edit(Order(1, $$"""{"lines":[{{Tea}}]}"""));

        await Field("lines 1 quantity").ClearAsync();
        await Field("lines 1 quantity").PressSequentiallyAsync("1.000");
        await Field("lines 1 price").FillAsync("0,125");
        await Field("total").FillAsync("1.234,50");
        await Button("Add a row to lines").ClickAsync();
        await Button("Save").ClickAsync();

        await Expect(Question).ToHaveTextAsync("Which number is 1.000?");
        await Expect(Page.Locator(".question button")).ToHaveTextAsync(["1000", "1 (decimal)"]);
        await Button("1000").ClickAsync();
        await Save();
        Assert.Equal(Order(1, """{"lines":[{"sku":"tea-1","quantity":1000,"price":0.125}],"total":1234.50}"""), await Read(path));
    }

    [Theory]
    [InlineData(":[0-5][0-9]([.][0-9]+)?Z$", "2030-12-31T17:00:00Z")] // Zod's z.iso.datetime() takes no offset
    [InlineData("[.][0-9]{3}Z$", "2030-12-31T17:00:00.000Z")]
    [InlineData("[+-][0-9]{2}:[0-9]{2}$", "2030-12-31T18:00:00+01:00")]
    public async Task The_time_picker_shows_the_zone_of_the_viewer_and_writes_what_the_schema_accepts(string pattern, string expected)
    {
        await Served.Put(
            $"/v1/{Orders}/_schema",
            $$"""
            {"properties":{"placedAt":{"type":"string","format":"date-time"},
             "paidAt":{"type":"string","format":"date-time","pattern":"{{pattern}}"} } }
            """);
        await UseTimeZone("Europe/Berlin");
        var path = await Edit(Order(1));

        await Expect(Field("placedAt")).ToHaveValueAsync("2026-12-27T11:00");
        await Field("paidAt").FillAsync("2030-12-31T18:00");
        await Save();

        Assert.Equal(Order(1, $$"""{"paidAt":"{{expected}}"}"""), await Read(path));
    }

    [Theory]
    [InlineData("2026-03-29T02:30", "There is no 02:30 on that day", "Use 03:30", "2026-03-29T01:30:00")]
    [InlineData("2026-10-25T02:30", "02:30 occurs twice on that day", "The second (+01:00)", "2026-10-25T01:30:00")]
    public async Task A_time_that_daylight_saving_skips_or_repeats_needs_a_choice(string typed, string question, string choice, string utc)
    {
        await UseTimeZone("Europe/Berlin");
        var path = await Edit(Order(1));

        await Field("placedAt").FillAsync(typed);
        await Button("Save").ClickAsync();
        await Expect(Question).ToContainTextAsync(question);
        await Button(choice).ClickAsync();
        await Save();
        Assert.Equal(Order(1, $$"""{"placedAt":"{{utc}}Z"}"""), await Read(path));

        await OpenOrders();
        await Filter("placedAt", "eq", typed);
        await Button(choice).ClickAsync();
        await Expect(Total).ToHaveTextAsync("1 document matches");

        await GoBackTo(DateTime.Parse(typed, CultureInfo.InvariantCulture));
        await Button(choice).ClickAsync();
        await Expect(Page).ToHaveURLAsync(new Regex($@"\.at={Uri.EscapeDataString(utc)}\.000Z$"));
    }

    [Fact]
    public async Task Empty_inputs_store_no_row_keep_a_null_and_give_a_required_array_no_elements()
    {
        var paths = await Place(Order(1, """{"note":null}"""));
        await Served.Put(
            $"/v1/{Orders}/_schema",
            """
            {"required":["tags"],"properties":{"note":{},"tags":{"type":"array","items":{"type":"string"}},
             "lines":{"items":{"properties":{"sku":{"type":"string"}}}}}}
            """);
        await Open($"data/{paths[0]}");
        await Button("Edit").ClickAsync();

        await Field("note").ClearAsync();
        await Field("tags").FillAsync("gift");
        await Field("tags").ClearAsync();
        await Button("Add a row to lines").ClickAsync();
        await Save();

        Assert.Equal(Order(1, """{"note":null,"tags":[]}"""), await Read(paths[0]));
    }

    [Fact]
    public async Task Lines_are_edited_in_a_table_that_marks_a_refused_cell()
    {
        await Served.Put(
            $"/v1/{Orders}/_schema",
            """
            {"properties":{"lines":{"type":"array","items":{"$ref":"#/$defs/line"}}},
             "$defs":{"line":{"required":["sku"],"properties":{"sku":{"type":"string"},"quantity":{"type":"integer"}}}}}
            """);
        var path = await Edit(Order(1));

        await Button("Remove lines 1").DblClickAsync();
        await Button("Add a row to lines").ClickAsync();
        await Field("lines 2 quantity").FillAsync("3");
        await Button("Save").ClickAsync();
        await Expect(Field("lines 2 sku")).ToHaveAttributeAsync("aria-invalid", "true");
        await Field("lines 2 sku").FillAsync("pot");
        await Save();
        Assert.Equal(Order(1, $$"""{"lines":[{{Mug}},{"quantity":3,"sku":"pot"}]}"""), await Read(path));

        await Button("Edit").ClickAsync();
        await Button("Remove lines 2").ClickAsync();
        await Button("Remove lines 1").ClickAsync();
        await Save();
        Assert.Equal(Order(1, """{"lines":[]}"""), await Read(path));
    }
}
