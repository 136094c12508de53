using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>A field is found by the name that its column shows, also if the first documents lack it.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class DashboardFieldTests(ServedCluster served) : DashboardTest(served)
{
    private readonly string _name = $"stays{Guid.NewGuid():N}";

    [Theory]
    [InlineData("Check-in", "gte", "1.9.2027", "Check-in ≥ 2027-09-01", 40)]
    [InlineData("deposit", null, "2,5", "deposit is 2.5", 3)]
    [InlineData("No. of keys", "gt", "1,5", "No. of keys > 1.5", 3)]
    [InlineData("status", null, "paid", "status is paid", 60)]
    public async Task A_value_is_read_by_the_kind_of_its_field(string field, string? comparison, string value, string chip, int found)
    {
        await OpenStays();

        await Filter(field, comparison, value);

        await Expect(Page.Locator(".chip span")).ToHaveTextAsync(chip);
        await Expect(Total).ToHaveTextAsync(new Regex($"^{found} "));
        await Expect(Page.Locator("#data")).Not.ToContainTextAsync("\\");
    }

    [Fact]
    public async Task Columns_and_totals_take_any_field()
    {
        await OpenStays();

        await Page.Locator(".columns > button").ClickAsync();
        await Field("Another field").FillAsync("No. of keys");
        await Button("Add").ClickAsync();
        await Expect(Page.Locator("thead")).ToContainTextAsync("No. of keys");
        await Page.Keyboard.PressAsync("Escape");
        await Link("Totals").ClickAsync();
        await Page.Locator(".sums").GetByLabel("Another field").FillAsync("deposit");
        await Button("Add").ClickAsync();

        await Expect(Page.Locator(".sums")).ToContainTextAsync("7.5");
        await Browser.SaveScreenshot(Page, "another-field");
    }

    private async Task OpenStays()
    {
        await Store(_name, Enumerable.Range(0, 120).Select(n => ($"s{n:000}", $$"""
            {"Check-in":"2027-{{(n / 10) + 1:00}}-15","status":"{{(n % 2 == 0 ? "paid" : "unpaid")}}"{{RareFieldsOf(n)}}}
            """)));
        await Open($"data/{_name}");
        await Expect(Total).ToHaveTextAsync("120 documents");

        static string RareFieldsOf(int number) => number >= 117 ? ""","deposit":2.5,"No. of keys":2""" : "";
    }
}
