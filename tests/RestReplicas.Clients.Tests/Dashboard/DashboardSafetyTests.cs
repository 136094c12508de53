using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>The dashboard changes what the user has agreed to, and nothing else.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class DashboardSafetyTests(ServedCluster served) : DashboardTest(served)
{
    private ILocator Question => Page.Locator("#confirming h2");

    [Fact]
    public async Task One_click_does_not_confirm_two_deletions()
    {
        await Store("asked", [("a", """{"n":1}"""), ("b", """{"n":1}""")]);
        TaskCompletionSource mayCount = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await Page.RouteAsync("**/v1/asked/_summary*", async route =>
        {
            await mayCount.Task;
            await route.ContinueAsync();
        });
        await Open("data/asked?n=1");
        await Button("Delete 2 matching …").ClickAsync();
        await Field("Select a").CheckAsync();
        await Button("Delete 1 selected …").PressAsync("Enter");
        await Expect(Question).ToHaveTextAsync("Delete 1 document?");

        mayCount.SetResult();

        await Expect(Page.Locator("#messages")).Not.ToContainTextAsync("Counting");
        await Expect(Question).ToHaveTextAsync("Delete 1 document?");
        await Confirm("Delete");
        await Expect(Ids).ToHaveTextAsync(["b"]);
    }

    [Fact]
    public async Task A_document_written_during_the_delete_confirmation_is_not_deleted()
    {
        await Store("spared", [("a", """{"n":1}""")]);
        await Open("data/spared?n=1");
        await Button("Delete 1 matching …").ClickAsync();
        await Expect(Question).ToHaveTextAsync("Delete 1 matching?");

        await Store("spared", [("b", """{"n":1}""")]);
        await Confirm("Delete");

        await Expect(Messages).ToContainTextAsync("Deleted 1 document of spared.");
        Assert.Equal("""{"n":1}""", await Read("spared/b"));
    }

    [Fact]
    public async Task Undo_does_not_restore_a_document_that_another_user_has_since_recreated_and_deleted()
    {
        await Store("undone", [("a", "{}"), ("b", "{}")]);
        await Open("data/undone");
        await Button("Delete all 2 …").ClickAsync();
        await Confirm("Delete");
        await Expect(Button("Undo")).ToBeVisibleAsync();
        await Store("undone", [("b", """{"n":2}""")]);
        await Send("DELETE", "undone?n=2");

        await Button("Undo").ClickAsync();

        await Expect(Messages).ToContainTextAsync("1 document is back.");
        await Expect(Ids).ToHaveTextAsync(["a"]);
    }

    /// <summary>Above 100 writes in ten seconds, a cluster no longer keeps the state before each single write.</summary>
    [Fact]
    public async Task Undo_restores_a_deleted_document_that_violates_the_schema_also_on_a_busy_cluster()
    {
        var cluster = await StartCluster(new() { Replicas = 1 });
        var leader = await cluster.Leader();
        await Page.GotoAsync(leader.Url);
        await Parallel.ForAsync(0, 250, Cancelled, async (i, _) => (await cluster.Put($"/v1/busy/{i}", "{}")).Dispose());
        await Curl(leader, "PUT", "unfit/a", """{"n":1}""");
        await Curl(leader, "PUT", "unfit/_schema", """{"required":["name"]}""");
        await Page.GotoAsync($"{leader.Url}/#/data/unfit/a");
        await Button("Delete …").ClickAsync();
        await Confirm("Delete");
        await Expect(Page.GetByText("There are no documents in unfit.")).ToBeVisibleAsync();

        await Button("Undo").ClickAsync();

        await Expect(Ids).ToHaveTextAsync(["a"]);
    }

    [Fact]
    public async Task The_restore_confirmation_shows_the_current_number_of_documents_to_restore()
    {
        await Store("recounted", [("a", """{"n":1}"""), ("b", """{"n":2}""")]);
        var before = await TimeOf(() => Send("DELETE", "recounted?n=1"), "recounted/a");
        await Open($"data/recounted?.at={before:yyyy-MM-ddTHH:mm:ss.fffZ}");
        await Expect(Button("Restore 1 document …")).ToBeVisibleAsync();
        await Send("DELETE", "recounted/b");

        await Button("Restore 1 document …").ClickAsync();

        await Expect(Question).ToHaveTextAsync("Restore 2 documents?");
    }

    [Fact]
    public async Task Restoring_an_earlier_version_does_not_restore_its_expiry()
    {
        const string Expiring = """{"op":"put","collection":"lasting","id":"a","document":{"n":1},"expires":"2099-12-31T12:00:00Z"}""";
        const string Lasting = """{"op":"put","collection":"lasting","id":"a","document":{"n":2}}""";
        await Send("POST", "_batch", $$"""{"operations":[{{Expiring}}]}""");
        await Send("POST", "_batch", $$"""{"operations":[{{Lasting}}]}""");
        await Open("data/lasting/a");

        await Button("Use this version …").ClickAsync();
        await Button("Save").ClickAsync();

        await Expect(Page.Locator(".values dd")).ToHaveTextAsync("1");
        Assert.DoesNotContain("expiresAt", await Read("lasting"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Aggregation_columns_keep_their_order_when_grouping_by_fields_with_unusual_names()
    {
        await Store("ordered", [("a", """{"a-b":"first","2024":"second","constructor":"third"}""")]);

        await Open("data/ordered/_sums?.group=a%5C-b,2024,constructor");

        await Expect(Page.Locator(".sums th")).ToHaveTextAsync(["a-b", "2024", "constructor", "documents"]);
        await Expect(Page.Locator(".sums tbody td")).ToHaveTextAsync(["first", "second", "third", "1"]);
    }
}
