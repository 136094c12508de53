using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>What others wrote is shown by the dashboard as it is stored, whatever is in it.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class DashboardTextTests(ServedCluster served) : DashboardTest(served)
{
    [Fact]
    public async Task Bidirectional_control_characters_are_shown_escaped_and_saved_unchanged()
    {
        const string Document = "{ \"a\u202eb\": \"x\u2066y\u007f\",\t\"escaped\":\"\\u202Ez\\u00f8\", \"שלום\":\"עולם\" }";
        var (leader, _) = await Served.Roles();
        await Served.Put("/v1/texts/odd", Document);
        await ExtendRequestTimeouts();
        await Page.GotoAsync($"{leader.Url}/#/data/texts");
        await Expect(Page.GetByRole(AriaRole.Columnheader, new() { Name = @"a\u202eb" })).ToBeVisibleAsync();
        await Expect(Page.GetByRole(AriaRole.Cell, new() { Name = @"x\u2066y\u007f" })).ToBeVisibleAsync();
        await Browser.SaveScreenshot(Page, "odd-text-list");

        await Link("odd").ClickAsync();
        var shown = Json;
        await Expect(shown).ToContainTextAsync(@"""a\u202eb"": ""x\u2066y\u007f""");
        await Expect(shown).ToContainTextAsync(@"""escaped"": ""\u202ezø""");
        await Browser.SaveScreenshot(Page, "odd-text");

        await Button("Edit").ClickAsync();
        Assert.Contains(@"""a\u202eb"": ""x\u2066y\u007f""", await shown.InputValueAsync(), StringComparison.Ordinal);
        await Page.Keyboard.PressAsync("Control+s");
        await Expect(Button("Edit")).ToBeVisibleAsync();
        Assert.Equal(Document, await leader.Http.GetStringAsync("/v1/texts/odd", TestContext.Current.CancellationToken));
        Assert.Empty(ConsoleErrors);
    }
}
