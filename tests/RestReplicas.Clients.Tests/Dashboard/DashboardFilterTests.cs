using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>Filters select what their words say, in lists, totals and deletions.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Extended)]
public sealed class DashboardFilterTests(ServedCluster served) : DashboardShopTest(served)
{
    [Fact]
    public async Task Deleting_the_orders_whose_tags_are_not_vip_keeps_the_vip()
    {
        await Place(Order(1, """{"tags":["new","vip"]}"""), Order(2, """{"tags":["new"]}"""), Order(3));
        await OpenOrders();

        await Filter("tags", "ne", "vip");
        await Expect(Ids).ToHaveTextAsync(["2", "3"]);
        await Button("Delete 2 matching …").ClickAsync();
        await Confirm("Delete");

        await Expect(Messages).ToContainTextAsync("Deleted 2 documents");
        await Button("Remove the filter tags is not vip").ClickAsync();
        await Expect(Ids).ToHaveTextAsync(["1"]);
        await Button("Undo").ClickAsync();
        await Expect(Ids).ToHaveTextAsync(["1", "2", "3"]);
    }

    [Fact]
    public async Task A_deletion_by_a_misspelt_field_is_refused_with_advice_for_the_dashboard()
    {
        await Place(Order(1));
        await OpenOrders();

        await Filter("stauts", "ne", "open");
        await Button("Delete 1 matching …").ClickAsync();
        await Confirm("Delete");

        await Expect(Messages).ToContainTextAsync("Correct or remove that filter.");
    }

    [Fact]
    public async Task Filters_find_any_of_several_values_empty_fields_and_fields_of_lines()
    {
        await Place(
            Order(1, """{"tags":["","vip"],"$kind":"10"}"""),
            Order(2, $$"""{"tags":["new"],"lines":[{{Mug}}]}"""),
            Order(3, """{"tags":[],"lines":[],"total":1000}"""),
            Order(4, """{"tags":null,"total":1}"""),
            Order(5, """{"tags":"","total":4.5}"""),
            Order(6));
        await OpenOrders();

        await Finds("tags", "in", "vip, new", "1 2");
        await Finds("tags", "nin", "vip, new", "3 4 5 6");
        await Finds("tags", "empty", value: null, "3 4 5 6");
        await Finds("tags", "filled", value: null, "1 2");
        await Finds("lines.sku", "ne", "tea-1", "2 3");
        await Finds("lines.quantity", "gt", "1", "1 4 5 6");
        await Finds("total", "eq", "4,50", "5");
        await Finds("lines.sku", "empty", value: null, "3");
        await Finds("tags", "ne", "“vip”", "2 3 4 5 6");
        await Finds("$kind", "eq", "10", "1");

        await Filter("total", "eq", "1.000");
        await Button("1000").ClickAsync();
        await Expect(Ids).ToHaveTextAsync(["3"]);
        await Filter("tags", "eq", "vip");
        await Field("Match").SelectOptionAsync("any");
        await Expect(Ids).ToHaveTextAsync(["1", "3"]);
        await Link("Totals").ClickAsync();
        await Expect(Page.Locator(".figures dd")).ToHaveTextAsync("2");
    }

    [Fact]
    public async Task Filters_and_sorts_use_the_value_that_a_column_shows_and_refuse_a_value_of_another_kind()
    {
        await Place(
            Order(1, """{"customer":{"name":"Nord"},"paid":true,"lines":[{"sku":"a"},{"sku":"b","note":"gift"}]}"""),
            Order(2, """{"customer":{"name":"Linde"},"paid":false}"""));
        await OpenOrders();

        await Finds("customer", "ne", "Nord", "2");
        await Finds("paid", "ne", "Yes", "2");
        await Finds("lines.note", "filled", value: null, "1");
        await Button("customer").ClickAsync();
        await Expect(Ids).ToHaveTextAsync(["2", "1"]);

        await Filter("lines", "ne", "tea-1");
        await Expect(Field("Value")).ToHaveJSPropertyAsync("validationMessage", "Choose a field inside lines, such as lines.sku.");
        await Filter("total", "ne", "21 €");
        await Expect(Field("Value")).ToHaveJSPropertyAsync(
            "validationMessage", "Write a number without a unit, or put a string in double quotes.");

        await Filter("lines.note", "empty", value: null);
        await Button("Delete 1 matching …").ClickAsync();
        await Confirm("Delete");
        await Link("Show all documents").ClickAsync();
        await Expect(Ids).ToHaveTextAsync(["1"]);
    }

    [Theory]
    [InlineData("Europe/Berlin", "2026-12-27", "2026-12-26T23:00:00Z", 24)]
    [InlineData("America/New_York", "2026-11-01", "2026-11-01T04:00:00Z", 25)]
    [InlineData("America/Santiago", "2026-09-06", "2026-09-06T04:00:00Z", 23)] // this day has no midnight
    public async Task A_day_in_a_filter_is_that_day_in_the_time_zone_of_the_viewer(string zone, string day, string start, int hours)
    {
        var first = DateTimeOffset.Parse(start, CultureInfo.InvariantCulture).UtcDateTime;
        var end = first.AddHours(hours);
        string[] times = [$"{first.AddTicks(-1):O}", start, day, $"{day} 23:59:00", $"{end.AddTicks(-1):O}", $"{end:O}"];
        await Place(times.Select((time, i) => Order(i + 1, $$"""{"placedAt":"{{time}}"}""")));
        await UseTimeZone(zone);
        await OpenOrders();

        await Finds("placedAt", comparison: null, day, "2 3 4 5");
        await Finds("placedAt", "ne", day, "1 6");
        await Finds("placedAt", "lte", day, "1 2 3 4 5");
        await Finds("placedAt", "gt", day, "6");

        await Field("Search").FillAsync(day);
        await Expect(Ids).ToHaveTextAsync(["2", "3", "4", "5"]);
        await Link("Totals").ClickAsync();
        await Field("Group by").SelectOptionAsync("placedAt[day]");
        await Expect(Page.Locator(".sums tbody td")).ToHaveTextAsync([day, "4"]);
    }

    [Fact]
    public async Task A_day_does_not_match_an_array_with_only_the_days_around_it()
    {
        await Place(
            Order(1, """{"lines":[{"sentAt":"2026-12-26T12:00:00Z"},{"sentAt":"2026-12-28T12:00:00Z"}],"days":["2026-12-27"]}"""),
            Order(2, """{"lines":[{"sentAt":"2026-12-27T12:00:00Z"}],"days":["2026-12-26","2026-12-28"]}"""));
        await OpenOrders();

        await Finds("lines.sentAt", "eq", "2026-12-27", "2");
        await Finds("lines.1.sentAt", "eq", "2026-12-28", "1");
        await Finds("days", "eq", "2026-12-27", "1");
    }

    /// <summary>Applies a filter, checks the numbers of the orders, and removes the filter.</summary>
    private async Task Finds(string path, string? comparison, string? value, string numbers)
    {
        await Filter(path, comparison, value);
        await Expect(Ids).ToHaveTextAsync(numbers.Split(' '));
        await Page.GetByRole(AriaRole.Button, new() { Name = "Remove the filter" }).ClickAsync();
        await Expect(Total).ToHaveTextAsync(new Regex("documents$"));
    }
}
