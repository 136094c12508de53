using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>The dashboard says what it will delete, puts that back, and shows when a document will be gone by itself.</summary>
[Collection(OutsideClients.Name)]
public sealed class DashboardRemovalTests(ServedCluster served) : BrowserTest
{
    [Fact]
    public async Task A_filter_that_was_only_typed_counts_when_documents_are_deleted_and_all_can_be_put_back()
    {
        string[] all = ["1", "2", "3", "4"];
        foreach (var id in all)
        {
            await served.Put($"/v1/old/{id}?expires=2099-12-31T12:00:00.5Z", $$"""{"n":{{id}}000000000000000000001}""");
        }

        await Open("data/old");
        await Expect(Page.Locator("tbody a")).ToHaveTextAsync(all);
        await Page.GetByLabel("Member").FillAsync("n");
        await Page.GetByLabel("Comparison").SelectOptionAsync("gte");
        await Page.GetByLabel("Value").FillAsync("3000000000000000000001");
        await DeleteAll("Delete these 2?", "with n ≥ 3000000000000000000001");
        await Expect(Page.Locator("tbody a")).ToHaveTextAsync(["1", "2"]);

        await Page.ReloadAsync();
        await Expect(Page.GetByText("Put back")).ToHaveCountAsync(0); // the page was closed
        await Task.Delay(1100, TestContext.Current.CancellationToken); // the cluster knows what was there to the last second
        await DeleteAll("Delete all 2 documents of old?", "this page can put back");
        await Expect(Page.Locator("tbody a")).ToHaveCountAsync(0);
        await Browser.Picture(Page, "deleted");
        await Button("Put back").ClickAsync();
        await Expect(Page.Locator("tbody a")).ToHaveTextAsync(["1", "2"]);
        var (leader, _) = await served.Roles();
        Assert.Contains("\"expiresAt\":\"2099-12-31T12:00:00.500Z\",\"document\":{\"n\":2000000000000000000001}", await leader.Http.GetStringAsync("/v1/old", TestContext.Current.CancellationToken), StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_took_several_requests_to_delete_is_all_put_back()
    {
        string[] all = ["1", "2", "3", "4"];
        await Task.WhenAll(all.Select(id => served.Put($"/v1/parts/{id}?acks=all", """{"n":1}""")));
        await Page.RouteAsync("**/v1/parts?*", async route =>
        {
            var deletes = route.Request.Method == "DELETE";
            await Task.Delay(deletes ? 1100 : 0); // each part has a moment of its own
            await route.ContinueAsync(deletes ? new() { Url = $"{route.Request.Url}&limit=2" } : null);
        });
        await Open("data/parts");
        await Expect(Page.Locator("tbody a")).ToHaveTextAsync(all);
        await Page.GetByLabel("Member").FillAsync("n");
        await Page.GetByLabel("Value").FillAsync("1");
        await DeleteAll("Delete these 4?", "this page can put back");
        await Expect(Page.Locator("tbody a")).ToHaveCountAsync(0);
        await Button("Put back").ClickAsync();
        await Expect(Page.Locator("tbody a")).ToHaveTextAsync(all);
    }

    [Fact]
    public async Task A_document_that_was_deleted_by_mistake_is_put_back_as_it_was()
    {
        const string Document = "{ \"n\": 1.00 }";
        await served.Put("/v1/mistakes/a", Document);
        await Open("data/mistakes/a");
        await Button("Delete …").ClickAsync();
        await Button("Delete").ClickAsync();
        await Expect(Page.GetByText("Deleted mistakes/a at")).ToBeVisibleAsync();
        await Page.GetByRole(AriaRole.Link, new() { Name = "Data", Exact = true }).First.ClickAsync();
        await Button("Put back").ClickAsync();
        await Expect(Page.GetByText("Deleted mistakes/a at")).ToBeHiddenAsync();
        var (leader, _) = await served.Roles();
        Assert.Equal(Document, await leader.Http.GetStringAsync("/v1/mistakes/a", TestContext.Current.CancellationToken));
    }

    /// <summary>Expires belongs to caches.</summary>
    [Theory]
    [InlineData("expires 1s;")]
    [InlineData("expires -1;")]
    public async Task Behind_a_proxy_that_sets_Expires_a_document_is_saved_and_stays_as_long_as_it_should(string settings)
    {
        await using var proxy = await NginxProcess.Start(served.Cluster, settings);
        foreach (var (id, end) in ((string, string)[])[("always", "never"), ("short", "2099-12-31T12:00:00.500Z")])
        {
            var collection = settings == "expires 1s;" ? "cached" : "uncached";
            var path = $"/v1/{collection}/{id}";
            await served.Put(path + (end == "never" ? "" : $"?expires={end}"), """{"n":1}""");
            await served.Cluster.AllHave(path);
            await Page.GotoAsync($"{proxy.Url}/#/data/{collection}/{id}");
            await Expect(Page.GetByText("Expires on 31 Dec 2099")).ToHaveCountAsync(end == "never" ? 0 : 1);
            await Button("Edit").ClickAsync();
            await Page.GetByRole(AriaRole.Textbox).FillAsync("""{"n":2}""");
            await Button("Save").ClickAsync();
            await Expect(Page.GetByLabel("Document", new() { Exact = true })).ToContainTextAsync("2");
            await Browser.Picture(Page, "expiring-document");

            var (leader, _) = await served.Roles();
            using var stored = await leader.Http.GetAsync(path, TestContext.Current.CancellationToken);
            Assert.Equal(("""{"n":2}""", end), (await stored.Content.ReadAsStringAsync(TestContext.Current.CancellationToken), stored.Headers.GetValues("Replica-Expires").Single()));
        }
    }

    private async Task DeleteAll(string question, string explanation)
    {
        await Button("Delete all …").ClickAsync();
        await Expect(Page.Locator("#deleting h2")).ToHaveTextAsync(question);
        await Expect(Page.Locator("#deleting p").First).ToContainTextAsync(explanation);
        await Browser.Picture(Page, "deleting");
        await Page.Locator("#deleting").GetByRole(AriaRole.Button, new() { Name = "Delete" }).ClickAsync();
    }

    private async Task Open(string page) => await Page.GotoAsync($"{(await served.Roles()).Leader.Url}/#/{page}");
}
