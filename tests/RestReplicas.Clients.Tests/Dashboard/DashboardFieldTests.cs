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

    [Fact]
    public async Task An_index_is_on_the_field_that_was_named_and_exists_once()
    {
        await DefineIndex(_name, "arrivals", """{"path":"Check-in"}""");
        await OpenStays();
        await Link("Indexes").ClickAsync();

        foreach (var field in (string[])["Check-in", "No. of keys", "No. of keys"])
        {
            await Field("Index on").FillAsync(field);
            await Button("Create the index").ClickAsync();
            await Expect(Field("Index on")).ToHaveValueAsync("");
        }

        var indexes = JsonNode.Parse((await Fetch("GET", $"/v1/{_name}/_indexes"))["200 ".Length..])!["indexes"]!.AsArray();
        Assert.Equal([@"Check\-in", @"No\. of keys"], indexes.Select(index => (string)index!["paths"]![0]!));
    }

    [Fact]
    public async Task An_object_is_grouped_and_indexed_by_the_name_that_its_column_shows()
    {
        await Store(_name, [("a", """{"guest":{"name":"Ada"}}"""), ("b", """{"guest":{"name":"Bo"}}""")]);
        await Open($"data/{_name}");
        await Link("Totals").ClickAsync();
        await Page.Locator(".sums").GetByLabel("Another field").FillAsync("guest");
        await Button("Add").ClickAsync();
        await Expect(Page.GetByLabel("Group by")).ToHaveValueAsync("guest.name");

        await Link("Indexes").ClickAsync();
        await Field("Index on").FillAsync("guest");
        await Button("Create the index").ClickAsync();

        await Expect(Page.Locator(".rules tbody th")).ToContainTextAsync("guest.name");
    }

    [Fact]
    public async Task A_misspelt_field_is_corrected_in_the_words_of_its_column()
    {
        await Store(_name, [("a", """{"No. of keys":2}""")]);
        await Open($"data/{_name}?{Uri.EscapeDataString(@"no\. of keys[gt]")}=1");
        await Expect(Page.Locator(".empty")).ToContainTextAsync("They have 'No. of keys'.");

        await Link("Filter by No. of keys").ClickAsync();

        await Expect(Ids).ToHaveTextAsync(["a"]);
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
