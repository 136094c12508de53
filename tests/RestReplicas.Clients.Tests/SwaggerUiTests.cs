using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests;

/// <summary>Swagger UI in a browser, asked of a follower.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class SwaggerUiTests(ServedCluster cluster) : BrowserTest
{
    private readonly ConcurrentQueue<(int Status, string Url)> _answers = [];

    /// <summary>All checks share one page, because rendering every operation takes most of the time.</summary>
    [Fact, Tier(Tier.Extended)]
    public async Task Swagger_UI_on_a_follower_follows_redirects_and_shows_response_headers_and_problem_details()
    {
        var (leader, follower) = await cluster.Roles();
        await Open(follower.Url);
        await ADocumentIsStoredByTheLeaderAndThePageShowsItsHeaders(leader, follower);
        await AListShowsItWithTheExamplesThatAreThere();
        await TheExampleOfARestoreWorksAsItIs(leader);
        Assert.Empty(Browser.ConsoleErrors);
        await AnErrorShowsItsProblem(follower);
        await TheClusterCanBeChangedAcrossTheRedirect(leader, follower);
        Assert.All(Browser.ConsoleErrors, complaint => Assert.Matches("status of (400|409)", complaint));
    }

    [Fact]
    public async Task The_first_example_of_a_patch_adds_to_a_number_also_on_a_phone()
    {
        var (leader, follower) = await cluster.Roles();
        (await leader.Http.Put("/v1/counted/edda", """{"pages":300}""")).Succeeded();
        await Page.SetViewportSizeAsync(400, 800);
        await Open(follower.Url);
        await Expect(Page.Locator("meta[name=viewport]")).ToHaveCountAsync(1);

        var patch = await TryOut("Documents-patchDocument");
        await patch.Locator("tr[data-param-name=collection] input").FillAsync("counted");
        await Expect(patch.Locator("textarea.body-param__text")).ToContainTextAsync("$inc");
        await patch.Locator("button.execute").ClickAsync();
        await Expect(patch.Locator(".live-responses-table .response .response-col_status").First).ToContainTextAsync("200");
        await Browser.SaveScreenshot(Page, "incremented");

        await patch.GetByText("Rare cases", new() { Exact = true }).ClickAsync();
        Assert.Equal(400, await Page.EvaluateAsync<int>("document.documentElement.scrollWidth"));
        Assert.Equal("""{"pages":301}""", (await leader.Http.Get("/v1/counted/edda?consistency=linearizable")).Text);
    }

    [Fact]
    public async Task The_help_for_filters_shows_what_the_field_takes_and_a_shared_error_is_documented()
    {
        var (_, follower) = await cluster.Roles();
        await Open(follower.Url);
        var list = await TryOut("Queries-listDocuments");
        var filters = list.Locator("tr[data-param-name=filters]");
        await Expect(filters).ToContainTextAsync("""as a JSON object: {"pages[gte]":"100"}""");

        await filters.Locator("textarea").FillAsync("""{"pages[about]":"100"}""");
        await list.Locator("button.execute").ClickAsync();

        await Expect(list.Locator(".live-responses-table .response .response-col_status").First).ToHaveTextAsync("400");
    }

    [Fact]
    public async Task In_dark_mode_the_rare_cases_are_as_bright_as_the_description()
    {
        await Page.EmulateMediaAsync(new() { ColorScheme = ColorScheme.Dark });
        await Open(cluster.Cluster.Nodes[0].Url);
        await Expect(Page.Locator("html.dark-mode")).ToHaveCountAsync(1);

        var description = (await TryOut("Documents-patchDocument")).Locator(".opblock-description").First;

        var color = await description.Locator("p").First.EvaluateAsync<string>("text => getComputedStyle(text).color");
        await Expect(description.GetByText("Rare cases", new() { Exact = true })).ToHaveCSSAsync("color", color);
    }

    private async Task ADocumentIsStoredByTheLeaderAndThePageShowsItsHeaders(ReplicaProcess leader, ReplicaProcess follower)
    {
        var post = await TryOut("Documents-createDocument");

        await post.Locator("tr[data-param-name=collection] input").FillAsync("shown");
        await post.Locator("textarea.body-param__text").FillAsync("""{"title": "Edda", "pages": 300}""");
        await post.Locator("button.execute").ClickAsync();

        var answer = post.Locator(".live-responses-table .response").First;
        await Expect(answer.Locator(".response-col_status")).ToContainTextAsync("201");
        string[] headers =
        [
            "etag: \"", "location: /v1/shown/", "replica-acks: ", "replica-position: ", $"replica-node: {leader.Name}", "replica-role: leader",
        ];
        foreach (var header in headers)
        {
            await Expect(answer).ToContainTextAsync(header);
        }

        // A follower's redirect prints nothing unless curl follows it.
        await Expect(post.Locator(".curl-command")).ToContainTextAsync(" -L");
        await Browser.SaveScreenshot(Page, "posted");
        Assert.Contains((307, $"{follower.Url}/v1/shown?acks=majority"), _answers);
        Assert.Contains((201, $"{leader.Url}/v1/shown?acks=majority"), _answers);
    }

    private async Task AListShowsItWithTheExamplesThatAreThere()
    {
        var list = await TryOut("Queries-listDocuments");
        await list.Locator("tr[data-param-name=collection] input").FillAsync("shown");
        await list.Locator("button.execute").ClickAsync();
        await Expect(list.Locator(".live-responses-table .response").First).ToContainTextAsync("\"title\": \"Edda\"");
    }

    private async Task TheExampleOfARestoreWorksAsItIs(ReplicaProcess leader)
    {
        var restore = await TryOut("History_and_undo-restoreDocuments");
        await restore.Locator("button.execute").ClickAsync();
        await Expect(restore.Locator(".live-responses-table .response").First).ToContainTextAsync("\"restored\": 0");
        Assert.Contains((200, $"{leader.Url}/v1/books/_restore?acks=majority"), _answers);
    }

    private async Task AnErrorShowsItsProblem(ReplicaProcess follower)
    {
        var put = await TryOut("Documents-putDocument");

        await put.Locator("textarea.body-param__text").FillAsync("""{"title": "Edda", "title": "Heimskringla"}""");
        await put.Locator("button.execute").ClickAsync();

        var answer = put.Locator(".live-responses-table .response").First;
        await Expect(answer.Locator(".response-col_status")).ToContainTextAsync("400");
        foreach (var member in (string[])["\"type\": \"invalid-document\"", "\"outcome\": \"none\"", "\"path\": \"/title\""])
        {
            await Expect(answer).ToContainTextAsync(member);
        }

        await Browser.SaveScreenshot(Page, "problem");
        Assert.Contains((400, $"{follower.Url}/v1/books/edda?acks=majority"), _answers); // the path that the examples in the document make
    }

    /// <summary>The leader knows the pages of its followers.</summary>
    private async Task TheClusterCanBeChangedAcrossTheRedirect(ReplicaProcess leader, ReplicaProcess follower)
    {
        var post = await TryOut("Administration-transferLeadership");

        await post.Locator("tr[data-param-name=to] input").FillAsync("n9");
        await post.Locator("button.execute").ClickAsync();

        var answer = post.Locator(".live-responses-table .response").First;
        await Expect(answer).ToContainTextAsync("\"type\": \"refused\"");
        Assert.Contains((307, $"{follower.Url}/cluster/transfer?to=n9"), _answers);
        Assert.Contains((409, $"{leader.Url}/cluster/transfer?to=n9"), _answers);
    }

    /// <summary>Opens the page, with every operation in view and all nodes to choose from.</summary>
    private async Task Open(string node)
    {
        Page.Response += (_, response) => _answers.Enqueue((response.Status, response.Url));
        await Page.GotoAsync($"{node}/swagger");
        await Expect(Page.Locator(".servers option")).ToHaveCountAsync(1 + cluster.Urls.Count);
        await Expect(Page.Locator(".opblock-get:visible").First).ToBeVisibleAsync();
        await Expect(Page.Locator(":is(.opblock-head, .opblock-options):visible")).ToHaveCountAsync(0); // two rows of five, which say nothing new
        await Expect(Page.GetByRole(AriaRole.Link, new() { Name = "Documents and cluster" })).ToHaveJSPropertyAsync("href", $"{node}/");
        await Browser.SaveScreenshot(Page, "overview");
    }
}
