using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>The dashboard says what it will delete, puts that back, and shows when a document will be gone by itself.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class DashboardRemovalTests(ServedCluster served) : DashboardTest(served)
{
    [Fact]
    public async Task The_delete_button_shows_how_many_documents_it_deletes_and_is_hidden_while_a_filter_is_typed()
    {
        string[] all = ["1", "2", "3", "4"];
        foreach (var id in all)
        {
            await Served.Put($"/v1/old/{id}?expires=2099-12-31T12:00:00.5Z", $$"""{"n":{{id}}000000000000000000001}""");
        }

        await Open("data/old");
        await Expect(Ids).ToHaveTextAsync(all);
        await Expect(Button("Delete all 4 …")).ToBeVisibleAsync();
        await Button("Filter").ClickAsync();
        await Expect(Button("Delete all 4 …")).ToBeHiddenAsync();
        await Filter("n", "gte", "3000000000000000000001");
        await Delete("Delete 2 matching …", "Delete 2 matching?", "in which n ≥ 3000000000000000000001");
        await Link("Show all documents").ClickAsync();
        await Expect(Ids).ToHaveTextAsync(["1", "2"]);

        await Page.ReloadAsync();
        await Expect(Button("Undo")).ToHaveCountAsync(0); // the page was closed
        await Delete("Delete all 2 …", "Delete all 2 of old?", "You can undo this");
        await Expect(Ids).ToHaveCountAsync(0);
        await Browser.SaveScreenshot(Page, "deleted");
        await Button("Undo").ClickAsync();
        await Expect(Ids).ToHaveTextAsync(["1", "2"]);
        var (leader, _) = await Served.Roles();
        Assert.Contains("\"expiresAt\":\"2099-12-31T12:00:00.500Z\",\"document\":{\"n\":2000000000000000000001}", await leader.Http.GetStringAsync("/v1/old", TestContext.Current.CancellationToken), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Undo_restores_all_documents_of_a_deletion_that_took_several_requests()
    {
        string[] all = ["1", "2", "3", "4"];
        await Task.WhenAll(all.Select(id => Served.Put($"/v1/parts/{id}?acks=all", """{"n":1}""")));
        await Page.RouteAsync("**/v1/parts/_delete*", route =>
        {
            var query = JsonNode.Parse(route.Request.PostData!)!;
            query["limit"] = 2;
            return route.ContinueAsync(new() { PostData = Encoding.UTF8.GetBytes(query.ToJsonString()) });
        });
        await Open("data/parts");
        await Expect(Ids).ToHaveTextAsync(all);
        await Filter("n", comparison: null, "1");
        await Delete("Delete 4 matching …", "Delete 4 matching?", "You can undo this");
        await Expect(Ids).ToHaveCountAsync(0);
        await Button("Undo").ClickAsync();
        await Expect(Ids).ToHaveTextAsync(all);
    }

    [Fact]
    public async Task A_deletion_sends_all_parts_with_one_key_and_a_refused_part_says_how_far_it_has_come()
    {
        const string Expired = """{"type":"cursor-expired","title":"Expired.","detail":"Nothing was changed.","outcome":"none"}""";
        var keys = new ConcurrentQueue<string>();
        await Task.WhenAll(Enumerable.Range(1, 3).Select(id => Served.Put($"/v1/stopped/{id}?acks=all", """{"n":1}""")));
        await Page.RouteAsync("**/v1/stopped/_delete*", route =>
        {
            keys.Enqueue(route.Request.Headers["idempotency-key"]);
            var query = JsonNode.Parse(route.Request.PostData!)!;
            query["limit"] = 2;
            return query["cursor"] is null
                ? route.ContinueAsync(new() { PostData = Encoding.UTF8.GetBytes(query.ToJsonString()) })
                : route.FulfillAsync(new() { Status = 410, ContentType = "application/problem+json", Body = Expired });
        });
        await Open("data/stopped");
        await Expect(Ids).ToHaveCountAsync(3);
        await Filter("n", comparison: null, "1");

        await Delete("Delete 3 matching …", "Delete 3 matching?", "You can undo this");

        await Expect(Page.GetByText("The change has stopped after 2 documents.")).ToBeVisibleAsync();
        Assert.Single(keys.Distinct());
        await Button("Undo").ClickAsync();
        await Expect(Ids).ToHaveCountAsync(3);
    }

    [Fact]
    public async Task Undo_restores_a_deleted_document_byte_for_byte()
    {
        const string Document = "{ \"n\": 1.00 }";
        await Served.Put("/v1/mistakes/a", Document);
        await Open("data/mistakes/a");
        await Button("Delete …").ClickAsync();
        await Button("Delete").ClickAsync();
        await Expect(Page.GetByText("There are no documents in mistakes.")).ToBeVisibleAsync();
        await Expect(Messages).ToContainTextAsync("Deleted mistakes/a.");
        await Page.GetByRole(AriaRole.Link, new() { Name = "Data", Exact = true }).First.ClickAsync();
        await Button("Undo").ClickAsync();
        await Expect(Messages).Not.ToContainTextAsync(new Regex("Deleted|Restoring"));
        var (leader, _) = await Served.Roles();
        Assert.Equal(Document, await leader.Http.GetStringAsync("/v1/mistakes/a", TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task No_selected_row_is_deleted_if_any_of_them_changes_during_the_confirmation()
    {
        await Store("picked", [("a", "{}"), ("b", "{}")]);
        await Open("data/picked");
        await Field("Select all on this page").PressAsync("Space");
        await Button("Delete 2 selected …").PressAsync("Enter");

        await Served.Put("/v1/picked/b", """{"n":1}""");
        await Confirm("Delete");

        await Expect(Messages).ToContainTextAsync("Nothing was deleted.");
        Assert.Equal("{}", await Read("picked/a"));
    }

    /// <summary>Expires belongs to caches.</summary>
    [Theory]
    [InlineData("expires 1s;")]
    [InlineData("expires -1;")]
    public async Task Editing_a_document_keeps_its_expiry_time_even_if_a_proxy_adds_an_HTTP_Expires_header(string settings)
    {
        await using var proxy = await NginxProcess.Start(Served.Cluster, settings);
        foreach (var (id, end) in ((string, string)[])[("always", "never"), ("short", "2099-12-31T12:00:00.500Z")])
        {
            var collection = settings == "expires 1s;" ? "cached" : "uncached";
            var path = $"/v1/{collection}/{id}";
            await Served.Put(path + (end == "never" ? "" : $"?expires={end}"), """{"n":1}""");
            await Served.Cluster.WaitForDocumentOnAllNodes(path);
            await Page.GotoAsync($"{proxy.Url}/#/data/{collection}/{id}");
            await Expect(Page.GetByText("Expires on 31 Dec 2099")).ToHaveCountAsync(end == "never" ? 0 : 1);
            await Button("Edit").ClickAsync();
            await Json.FillAsync("""{"n":2}""");
            await Button("Save").ClickAsync();
            await Expect(Button("Edit")).ToBeVisibleAsync();
            await Expect(Json).ToContainTextAsync("2");
            await Browser.SaveScreenshot(Page, "expiring-document");

            var (leader, _) = await Served.Roles();
            using var stored = await leader.Http.GetAsync(path, TestContext.Current.CancellationToken);
            Assert.Equal(("""{"n":2}""", end), (await stored.Content.ReadAsStringAsync(TestContext.Current.CancellationToken), stored.Headers.GetValues("Replica-Expires").Single()));
        }
    }

    [Fact]
    public async Task A_document_with_an_extended_id_is_created_opened_deleted_and_restored()
    {
        const string Id = "+o'hara:a|b=c@example.org";
        await Open("new?collection=extended");
        await Field("Id").FillAsync(Id);
        await Json.FillAsync("""{"n":1}""");
        await Button("Save").ClickAsync();
        await Expect(Button("Edit")).ToBeVisibleAsync();
        await Open("data/extended");
        await Link(Id).ClickAsync();
        await Button("Delete …").ClickAsync();
        await Confirm("Delete");
        await Expect(Page.GetByText("There are no documents in extended.")).ToBeVisibleAsync();

        await Button("Undo").ClickAsync();

        await Expect(Ids).ToHaveTextAsync([Id]);
        Assert.Equal("""{"n":1}""", await Read($"extended/{Id}"));
    }

    private async Task Delete(string button, string question, string explanation)
    {
        await Button(button).ClickAsync();
        await Expect(Page.Locator("#confirming h2")).ToHaveTextAsync(question);
        await Expect(Page.Locator("#confirming p").First).ToContainTextAsync(explanation);
        await Browser.SaveScreenshot(Page, "deleting");
        await Confirm("Delete");
    }
}
