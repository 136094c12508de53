using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>The pages of the dashboard that show and change documents.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Extended)]
public sealed class DashboardDataTests(ServedCluster served) : DashboardTest(served)
{
    [Fact]
    public async Task An_in_filter_ignores_spaces_around_values_and_keeps_quoted_values_whole()
    {
        foreach (var (id, kind) in ((string, string)[])[("1", "Garden"), ("2", "Sport"), ("3", "Toys, used"), ("4", "Food")])
        {
            await Served.Put($"/v1/kinds/{id}", $$"""{"kind":"{{kind}}"}""");
        }

        await Open("data/kinds");
        await Filter("kind", "in", """ Garden, Sport ,"Toys, used" """);

        await Expect(Ids).ToHaveTextAsync(["1", "2", "3"]);
    }

    [Theory]
    [InlineData("1.12.2026")]
    [InlineData("12/13/2026")]
    [InlineData("2026/12/1")]
    public async Task A_date_filter_accepts_common_date_formats_and_rejects_an_ambiguous_date(string day)
    {
        await Served.Put("/v1/arrivals/1", """{"arrival":"2026-11-30"}""");
        await Served.Put("/v1/arrivals/2", """{"arrival":"2026-12-24"}""");
        await Open("data/arrivals");
        await Expect(Ids).ToHaveCountAsync(2);
        await Filter("arrival", "gte", "1/12/2026"); // in January, or in December
        await Expect(Page.Locator(".filter input:invalid")).ToHaveJSPropertyAsync(
            "validationMessage", "Write a date like 2026-12-24, or put a string in double quotes.");

        await Filter("arrival", "gte", day);
        await Expect(Ids).ToHaveTextAsync(["2"]);
        await Expect(Page.GetByText("1 document, found among 2 documents in")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task Columns_can_be_shown_or_hidden_and_a_filtered_field_gets_a_column()
    {
        await Served.Put("/v1/columns/1", """{"id":"1","a":1,"b":2,"c":3,"d":4,"e":5,"f":6,"g":7,"h":8,"weight":{"net":8,"gross":9}}""");
        await Open("data/columns");
        await Expect(Page.Locator(".scroll:not(.stale) th")).ToHaveTextAsync(["id", "a", "b", "c", "d", "e", "f", "g", "changed"]);
        await Button("Columns 2 hidden").ClickAsync();
        await Browser.SaveScreenshot(Page, "columns");
        await Page.GetByLabel("h", new() { Exact = true }).CheckAsync();
        await Page.GetByLabel("a", new() { Exact = true }).UncheckAsync();
        await Expect(Page.Locator(".scroll:not(.stale) th")).ToHaveTextAsync(["id", "b", "c", "d", "e", "f", "g", "h", "changed"]);

        await Page.ReloadAsync();
        await Filter("weight.net", "gt", "7");
        await Expect(Page.Locator(".scroll:not(.stale) th")).ToHaveTextAsync(["id", "b", "c", "d", "e", "f", "g", "h", "weight.net", "changed"]);
    }

    /// <summary>Behind a balancer, the change feed and the list may come from different nodes, of which one is behind.</summary>
    [Fact]
    public async Task A_list_that_is_reloaded_after_a_change_is_requested_with_minPosition()
    {
        await Open("data/told");
        await Expect(Page.GetByText("There are no documents in told.")).ToBeVisibleAsync();
        await Page.RouteAsync(new Regex("/v1/told\\?(?!.*minPosition)"), route => route.FulfillAsync(new()
        {
            ContentType = "application/json",
            Headers = new Dictionary<string, string> { ["Replica-Position"] = "1.1" },
            Body = """{"items":[],"next":null}""",
        }));

        await Served.Put("/v1/told/1", "{}");
        await Expect(Ids).ToHaveTextAsync(["1"]);
    }

    /// <summary>The second list is read because changes were trimmed, and another one comes before the browser has it.</summary>
    [Fact]
    public async Task A_document_written_while_the_list_is_reloading_is_shown()
    {
        await Served.Put("/v1/anew/1", "{}");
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
        await Served.Put("/v1/anew/2", "{}");
        written.SetResult();
        await Expect(Ids).ToHaveTextAsync(["1", "2"]);
    }

    [Fact]
    public async Task The_editor_of_a_new_document_starts_with_the_cursor_between_the_braces()
    {
        await Open("new?collection=typed");
        var text = Json;
        await Expect(text).ToBeFocusedAsync();
        await Page.Keyboard.TypeAsync("\"n\":1");
        await Expect(text).ToHaveValueAsync("{\n  \"n\":1\n}");
    }

    [Fact]
    public async Task The_list_sorts_by_time_of_change_and_filters_by_substring()
    {
        foreach (var id in (string[])["b", "c", "a"])
        {
            await Served.Put($"/v1/ages/{id}", $$"""{"name":"Ann {{id}}"}""");
            await Task.Delay(2, TestContext.Current.CancellationToken); // the times of documents are milliseconds
        }

        await Open("data/ages");
        await Button("changed").ClickAsync();
        await Expect(Ids).ToHaveTextAsync(["b", "c", "a"]);
        await Button("changed ↑").ClickAsync();
        await Expect(Ids).ToHaveTextAsync(["a", "c", "b"]);

        await Filter("name", "contains", "n c");
        await Expect(Ids).ToHaveTextAsync(["c"]);
        await Button("Remove the filter name contains exactly n c").ClickAsync();
        await Filter("name", "contains", "N C");
        await Page.GetByRole(AriaRole.Link, new() { Name = "Filter by name contains N C" }).ClickAsync();
        await Expect(Ids).ToHaveTextAsync(["c"]);
        await Button("Remove the filter name contains N C").ClickAsync();
        await Filter("name", "like", "ánn");
        await Expect(Ids).ToHaveCountAsync(3);
        await Filter("[name,.id]", "like", "B");
        await Expect(Ids).ToHaveTextAsync(["b"]);
    }

    [Fact]
    public async Task A_second_filter_on_the_same_field_keeps_the_first_filter()
    {
        await Store("twice", Enumerable.Range(1, 4).Select(i => ($"{i}", $$"""{"n":{{i}},"min":{{i}}}""")));
        await Open("data/twice");

        await Filter("n", "ne", "1");
        await Filter("n", "ne", "2");
        await Expect(Ids).ToHaveTextAsync(["3", "4"]);
        await Button("Remove the filter n is not 1").ClickAsync();
        await Expect(Ids).ToHaveTextAsync(["1", "3", "4"]);

        await Open("data/twice?min=1"); // sums have a parameter of that name
        await Expect(Ids).ToHaveTextAsync(["1"]);
        await Filter("min", "eq", "3");
        await Expect(Ids).ToHaveTextAsync(["1", "3"]);
        await Expect(Page.Locator(".chip span")).ToHaveTextAsync(["min is 1", "or min is 3"]);
        await Link("Totals").ClickAsync();
        await Expect(Page.Locator(".figures dd")).ToHaveTextAsync("2");
    }

    [Fact]
    public async Task The_search_looks_in_the_shown_columns_and_the_total_counts_all_pages()
    {
        var red = Enumerable.Range(10, 60).Select(i => ($"{i}", """{"name":"red","note":"plain"}"""));
        await Store("searched", [.. red, ("80", """{"name":"blue","note":"red"}"""), ("81", """{"name":"blue"}""")]);
        await Open("data/searched");

        await Field("Search").FillAsync("RED");
        await Expect(Total).ToHaveTextAsync("61 documents match");
        await Link("Next").ClickAsync();
        await Expect(Ids).ToHaveCountAsync(11);
        await Expect(Total).ToHaveTextAsync("61 documents match");

        await Button("Columns").ClickAsync();
        await Field("note").UncheckAsync();
        await Expect(Total).ToHaveTextAsync("60 documents match");
    }

    /// <summary>Without the header Replica-Expires, as behind some proxies, a poll makes a second request before it shows.</summary>
    [Fact]
    public async Task A_background_refresh_does_not_close_or_reset_an_editor_that_was_just_opened()
    {
        await Served.Put("/v1/polled/a", """{"n":1}""");
        var hasPolled = false;
        TaskCompletionSource isWaiting = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource isEditing = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await Page.RouteAsync(new Regex(@"/v1/polled/a(\?|$)"), async route =>
        {
            var answer = await route.FetchAsync();
            var isPoll = route.Request.Headers.ContainsKey("if-none-match");
            hasPolled |= isPoll;
            if (hasPolled && !isPoll)
            {
                isWaiting.TrySetResult();
                await isEditing.Task;
            }

            var headers = answer.Headers.Where(header => !isPoll || header.Key != "replica-expires");
            await route.FulfillAsync(new() { Response = answer, Headers = headers });
        });

        await Open("data/polled/a");
        await Expect(Button("Edit")).ToBeVisibleAsync();
        await Served.Put("/v1/polled/a", """{"n":2}""");
        await isWaiting.Task.WaitAsync(Eventually.Limit, Cancelled);
        await Button("Edit").ClickAsync();
        await Json.FillAsync("""{"n":3}""");
        isEditing.SetResult();

        await Expect(Page.GetByText("Somebody has changed this document meanwhile.")).ToBeVisibleAsync();
        await Expect(Json).ToHaveValueAsync("""{"n":3}""");
        await Page.UnrouteAllAsync(new() { Behavior = UnrouteBehavior.IgnoreErrors });
    }

    [Theory]
    [InlineData("price", "Price")]
    [InlineData("maker.homeTown", "Maker.home_town")]
    public async Task A_filter_without_matches_suggests_the_similarly_spelled_field(string typed, string stored)
    {
        await Served.Put("/v1/goods/1", """{"Price":30,"Maker":{"home_town":31}}""");
        await Served.Put("/v1/goods/2", """{"Price":10,"Maker":{"home_town":11}}""");
        await Open("data/goods");
        await Filter(typed, "gt", "20");

        await Expect(Page.GetByText(new Regex($"'{typed}'.*'{stored}'"))).ToBeVisibleAsync();
        await Browser.SaveScreenshot(Page, "other-spelling");
        await Page.GetByRole(AriaRole.Link, new() { Name = $"Filter by {stored}" }).ClickAsync();
        await Expect(Ids).ToHaveTextAsync(["1"]);

        await Filter(stored, "gt", "50");
        await Expect(Page.GetByText("No document matches.")).ToBeVisibleAsync();
        await Expect(Page.GetByText($"'{stored}'")).ToBeHiddenAsync();
    }

    [Fact]
    public async Task A_slow_delete_shows_progress_and_does_not_redirect_a_user_who_has_left_the_page()
    {
        await Served.Put("/v1/slow/deleted", """{"n":1}""");
        await Open("data/slow/deleted");
        var (began, release) = await Delay("/v1/_batch");
        await Button("Delete …").ClickAsync();
        await Button("Delete").ClickAsync();
        await began;
        await Expect(Page.GetByText("Deleting …")).ToBeVisibleAsync();
        await Expect(Button("Delete …")).ToBeDisabledAsync();

        await Page.GetByRole(AriaRole.Link, new() { Name = "Data", Exact = true }).First.ClickAsync();
        await StaysAt("#/data", release);
    }

    [Fact]
    public async Task A_slow_save_does_not_redirect_a_user_who_has_left_the_page()
    {
        Page.Dialog += (_, question) => question.AcceptAsync();
        await Open("new?collection=slow");
        await Json.FillAsync("""{"n":1}""");
        var (began, release) = await Delay("/v1/slow");
        await Button("Save").ClickAsync();
        await began;
        await Expect(Page.GetByText("Saving …")).ToBeVisibleAsync();

        await Page.GetByRole(AriaRole.Link, new() { Name = "Data", Exact = true }).First.ClickAsync();
        await StaysAt("#/data", release);
    }

    /// <summary>Holds the writes of a path back until the returned source is completed.</summary>
    private async Task<(Task Began, TaskCompletionSource Release)> Delay(string path)
    {
        TaskCompletionSource began = new(TaskCreationOptions.RunContinuationsAsynchronously), release = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await Page.RouteAsync(new Regex(path), async route =>
        {
            if (route.Request.Method is "POST" or "PUT")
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
        await Page.RunAndWaitForResponseAsync(() => Task.FromResult(release.TrySetResult()), response => response.Request.Method is "POST" or "PUT" && response.Ok);
        await Page.EvaluateAsync("() => new Promise(resolve => setTimeout(resolve, 200))"); // for what the page does with the answer
        Assert.EndsWith(hash, Page.Url, StringComparison.Ordinal);
    }
}
