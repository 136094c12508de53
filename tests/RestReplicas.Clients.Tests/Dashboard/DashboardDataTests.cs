using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>The pages of the dashboard that show and change documents.</summary>
[Collection(OutsideClients.Name)]
public sealed class DashboardDataTests(ServedCluster served) : BrowserTest
{
    [Fact]
    public async Task Blanks_in_a_list_of_values_do_not_count_except_in_quotes()
    {
        foreach (var (id, kind) in ((string, string)[])[("1", "Garden"), ("2", "Sport"), ("3", "Toys, used"), ("4", "Food")])
        {
            await served.Put($"/v1/kinds/{id}", $$"""{"kind":"{{kind}}"}""");
        }

        await Open("data/kinds");
        await Filter("kind", "in", """ Garden, Sport ,"Toys, used" """);

        await Expect(Page.Locator("tbody a")).ToHaveTextAsync(["1", "2", "3"]);
    }

    [Theory]
    [InlineData("1.12.2026")]
    [InlineData("12/13/2026")]
    [InlineData("2026/12/1")]
    public async Task A_day_is_found_however_it_is_typed(string day)
    {
        await served.Put("/v1/arrivals/1", """{"arrival":"2026-11-30"}""");
        await served.Put("/v1/arrivals/2", """{"arrival":"2026-12-24"}""");
        await Open("data/arrivals");
        await Expect(Page.Locator("tbody a")).ToHaveCountAsync(2);
        await Filter("arrival", "gte", "1/12/2026"); // in January, or in December
        await Expect(Page.Locator(".filter input:invalid")).ToHaveJSPropertyAsync("validationMessage", "arrival has dates like 2026-12-24. Write yours in the same way.");

        await Filter("arrival", "gte", day);
        await Expect(Page.Locator("tbody a")).ToHaveTextAsync(["2"]);
        await Expect(Page.GetByText("1 document, found among 2 documents in")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task What_is_filtered_by_is_shown_and_the_other_members_can_be_chosen()
    {
        await served.Put("/v1/columns/1", """{"id":"1","a":1,"b":2,"c":3,"d":4,"e":5,"f":6,"g":7,"h":8,"price":{"net":8,"gross":9}}""");
        await Open("data/columns");
        await Expect(Page.GetByRole(AriaRole.Columnheader)).ToHaveTextAsync(["id", "a", "b", "c", "d", "e", "f", "g", "changed"]);
        await Page.GetByText("2 more members").ClickAsync();
        await Browser.Picture(Page, "columns");
        await Page.GetByLabel("h", new() { Exact = true }).CheckAsync();
        await Page.GetByLabel("a", new() { Exact = true }).UncheckAsync();
        await Expect(Page.GetByRole(AriaRole.Columnheader)).ToHaveTextAsync(["id", "b", "c", "d", "e", "f", "g", "h", "changed"]);

        await Filter("price.net", "gt", "7");
        await Expect(Page.GetByRole(AriaRole.Columnheader)).ToHaveTextAsync(["id", "b", "c", "d", "e", "f", "g", "h", "price.net", "changed"]);
    }

    /// <summary>Behind a balancer, the change feed and the list may come from different nodes, of which one is behind.</summary>
    [Fact]
    public async Task A_list_that_is_read_for_a_change_must_have_it()
    {
        await Open("data/told");
        await Expect(Page.GetByText("There are no documents in told.")).ToBeVisibleAsync();
        await Page.RouteAsync(new Regex("/v1/told\\?(?!.*minPosition)"), route => route.FulfillAsync(new()
        {
            ContentType = "application/json",
            Headers = new Dictionary<string, string> { ["Replica-Position"] = "1.1" },
            Body = """{"items":[],"next":null}""",
        }));

        await served.Put("/v1/told/1", "{}");
        await Expect(Page.Locator("tbody a")).ToHaveTextAsync(["1"]);
    }

    /// <summary>The second list is read because changes were trimmed, and another one comes before the browser has it.</summary>
    [Fact]
    public async Task What_changes_while_a_list_is_read_anew_is_shown()
    {
        await served.Put("/v1/anew/1", "{}");
        var (lists, feeds) = (0, 0);
        TaskCompletionSource read = new(TaskCreationOptions.RunContinuationsAsynchronously), written = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await Page.RouteAsync(new Regex("/v1/anew/_changes"), route => ++feeds == 1 ? route.FulfillAsync(new() { Status = 410 }) : route.ContinueAsync());
        await Page.RouteAsync(new Regex("/v1/anew\\?"), async route =>
        {
            var list = await route.FetchAsync();
            if (++lists == 2)
            {
                read.SetResult();
                await written.Task;
            }

            await route.FulfillAsync(new() { Response = list });
        });

        await Open("data/anew");
        await read.Task.WaitAsync(Eventually.Limit, TestContext.Current.CancellationToken);
        await served.Put("/v1/anew/2", "{}");
        written.SetResult();
        await Expect(Page.Locator("tbody a")).ToHaveTextAsync(["1", "2"]);
    }

    [Fact]
    public async Task What_is_typed_into_a_new_document_is_inside_its_braces()
    {
        await Open("new?collection=typed");
        var text = Page.GetByLabel("Document", new() { Exact = true });
        await Expect(text).ToBeFocusedAsync();
        await Page.Keyboard.TypeAsync("\"n\":1");
        await Expect(text).ToHaveValueAsync("{\n  \"n\":1\n}");
    }

    [Fact]
    public async Task The_newest_documents_are_one_click_away_and_a_part_of_a_text_is_found()
    {
        foreach (var id in (string[])["b", "c", "a"])
        {
            await served.Put($"/v1/ages/{id}", $$"""{"name":"Ann {{id}}"}""");
            await Task.Delay(2, TestContext.Current.CancellationToken); // the times of documents are milliseconds
        }

        await Open("data/ages");
        await Button("changed").ClickAsync();
        await Expect(Page.Locator("tbody a")).ToHaveTextAsync(["b", "c", "a"]);
        await Button("changed ↑").ClickAsync();
        await Expect(Page.Locator("tbody a")).ToHaveTextAsync(["a", "c", "b"]);

        await Filter("name", "contains", "n c");
        await Expect(Page.Locator("tbody a")).ToHaveTextAsync(["c"]);
        await Filter("name", "contains", "N C");
        await Page.GetByRole(AriaRole.Link, new() { Name = "Filter by name contains N C" }).ClickAsync();
        await Expect(Page.Locator("tbody a")).ToHaveTextAsync(["c"]);
        await Filter("name", comparison: null, "ánn");
        await Expect(Page.Locator("tbody a")).ToHaveCountAsync(3);
        await Filter("[name,.id]", comparison: null, "B");
        await Expect(Page.Locator("tbody a")).ToHaveTextAsync(["b"]);
    }

    [Fact]
    public async Task Sums_are_above_the_list_and_follow_its_filters_and_changes()
    {
        string[] nights =
        [
            """{"date":"2026-12-30","typ":"double","price":0.1}""", """{"date":"2026-12-31T23:00:00-05:00","typ":"double","price":0.20}""",
            """{"date":"2027-01-01","typ":"single","price":12345678901234567.25}""", """{"date":"2027-01-02","price":"free"}""",
        ];
        for (var i = 0; i < nights.Length; i++)
        {
            await served.Put($"/v1/nights/{i}", nights[i]);
        }

        await Open("data/nights");
        await Page.GetByText("Sums", new() { Exact = true }).ClickAsync();
        await Expect(Page.Locator(".sums td")).ToHaveTextAsync(["2026-12", "2", "0.30", "2027-01", "2", "12,345,678,901,234,567.25", "all", "4", "12,345,678,901,234,567.55"]);
        await Expect(Page.GetByText("Documents without a number in price: 1.")).ToBeVisibleAsync();
        await Page.GetByLabel("Group by").SelectOptionAsync("typ");
        await Browser.Picture(Page, "sums");
        await Filter("price", "lt", "1");
        await Expect(Page.Locator(".sums td")).ToHaveTextAsync(["double", "2", "0.30", "all", "2", "0.30"]);
        await Expect(Page.Locator("tbody a")).ToHaveTextAsync(["0", "1"]); // changes are followed from the list's position on
        await served.Put("/v1/nights/5", """{"typ":"Süß","price":-1.5}""");
        await Expect(Page.Locator(".sums td")).ToHaveTextAsync(["double", "2", "0.30", "Süß", "1", "-1.5", "all", "3", "-1.20"]);

        // What a node does not read for one request comes in pages.
        await Page.RouteAsync(new Regex("/v1/nights/_summary"), route => route.FulfillAsync(new()
        {
            ContentType = "application/json",
            Body = route.Request.Url.Contains("cursor=more", StringComparison.Ordinal)
                ? """{"items":[{"by":{"typ":null},"count":1,"sum":{"price":0}},{"by":{"typ":"a"},"count":1000,"sum":{"price":0.2}}],"next":null}"""
                : """{"items":[{"by":{"typ":"a"},"count":1,"sum":{"price":0.1}},{"by":{"typ":"b"},"count":1,"sum":{"price":5}}],"next":"more"}""",
        }));
        await Page.GetByLabel("Add up").SelectOptionAsync("nothing");
        await Page.GetByLabel("Add up").SelectOptionAsync("price");
        await Expect(Page.Locator(".sums td")).ToHaveTextAsync(["a", "1,001", "0.3", "b", "1", "5", "none", "1", "0", "all", "1,003", "5.3"]);
        Assert.Empty(Browser.Complaints);
    }

    [Theory]
    [InlineData("price", "Price")]
    [InlineData("maker.homeTown", "Maker.home_town")]
    public async Task A_filter_that_finds_nothing_names_the_member_that_is_spelt_in_another_way(string typed, string stored)
    {
        await served.Put("/v1/goods/1", """{"Price":30,"Maker":{"home_town":31}}""");
        await served.Put("/v1/goods/2", """{"Price":10,"Maker":{"home_town":11}}""");
        await Open("data/goods");
        await Filter(typed, "gt", "20");

        await Expect(Page.GetByText(new Regex($"'{typed}'.*'{stored}'"))).ToBeVisibleAsync();
        await Browser.Picture(Page, "other-spelling");
        await Page.GetByRole(AriaRole.Link, new() { Name = $"Filter by {stored}" }).ClickAsync();
        await Expect(Page.Locator("tbody a")).ToHaveTextAsync(["1"]);

        await Filter(stored, "gt", "50");
        await Expect(Page.GetByText("No document matches.")).ToBeVisibleAsync();
        await Expect(Page.GetByText($"'{stored}'")).ToBeHiddenAsync();
    }

    [Fact]
    public async Task A_slow_delete_is_seen_and_leaves_the_user_where_he_went()
    {
        await served.Put("/v1/slow/deleted", """{"n":1}""");
        await Open("data/slow/deleted");
        var (began, release) = await Delay("DELETE");
        await Button("Delete …").ClickAsync();
        await Button("Delete").ClickAsync();
        await began;
        await Expect(Page.GetByText("Deleting …")).ToBeVisibleAsync();
        await Expect(Button("Delete …")).ToBeDisabledAsync();

        await Page.GetByRole(AriaRole.Link, new() { Name = "Data", Exact = true }).First.ClickAsync();
        await StaysAt("#/data", release);
    }

    [Fact]
    public async Task A_slow_save_leaves_the_user_where_he_went()
    {
        Page.Dialog += (_, question) => question.AcceptAsync();
        await Open("new?collection=slow");
        await Page.GetByLabel("Document", new() { Exact = true }).FillAsync("""{"n":1}""");
        var (began, release) = await Delay("POST");
        await Button("Save").ClickAsync();
        await began;
        await Expect(Page.GetByText("Saving …")).ToBeVisibleAsync();

        await Page.GetByRole(AriaRole.Link, new() { Name = "Data", Exact = true }).First.ClickAsync();
        await StaysAt("#/data", release);
    }

    /// <summary>Holds such requests back until the returned source is completed.</summary>
    private async Task<(Task Began, TaskCompletionSource Release)> Delay(string method)
    {
        TaskCompletionSource began = new(TaskCreationOptions.RunContinuationsAsynchronously), release = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await Page.RouteAsync(new Regex("/v1/slow"), async route =>
        {
            if (route.Request.Method == method)
            {
                began.TrySetResult();
                await release.Task;
            }

            await route.ContinueAsync();
        });
        return (began.Task, release);
    }

    private async Task StaysAt(string hash, TaskCompletionSource release)
    {
        await Page.WaitForFunctionAsync("hash => location.hash === hash", hash);
        await Page.RunAndWaitForResponseAsync(() => Task.FromResult(release.TrySetResult()), response => response.Request.Method is "DELETE" or "POST" && response.Ok);
        await Page.EvaluateAsync("() => new Promise(resolve => setTimeout(resolve, 200))"); // for what the page does with the answer
        Assert.EndsWith(hash, Page.Url, StringComparison.Ordinal);
    }

    /// <param name="comparison">Null for the one that the page chooses for the member.</param>
    private async Task Filter(string path, string? comparison, string value)
    {
        await Page.GetByLabel("Member").FillAsync(path);
        if (comparison is not null)
        {
            await Page.GetByLabel("Comparison").SelectOptionAsync(new SelectOptionValue { Value = comparison });
        }

        await Page.GetByLabel("Value").FillAsync(value);
        await Page.Keyboard.PressAsync("Enter");
    }

    private async Task Open(string page) => await Page.GotoAsync($"{(await served.Roles()).Leader.Url}/#/{page}");
}
