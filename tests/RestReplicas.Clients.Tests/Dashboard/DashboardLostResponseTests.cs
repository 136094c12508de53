using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>A write is stored, but its response is lost. The user tries again, as the page advises.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class DashboardLostResponseTests(ServedCluster served) : DashboardTest(served)
{
    private readonly string _name = $"lost{Guid.NewGuid():N}";
    private volatile bool _losesResponses;

    [Theory]
    [InlineData("""{"n":1}""")]
    [InlineData("""{"n":2}""")]
    public async Task A_new_document_that_is_saved_again_is_one_document(string second)
    {
        await OpenWithLosses($"new?collection={_name}");
        await Json.FillAsync("""{"n":1}""");
        await WithoutResponse(() => Button("Save").ClickAsync());

        await Json.FillAsync(second);
        await Button("Save").ClickAsync();

        await Expect(Button("Edit")).ToBeVisibleAsync();
        var item = Assert.Single(JsonElement.Parse(await Read(_name)).GetProperty("items").EnumerateArray());
        Assert.Equal((second, 7), (item.GetProperty("document").GetRawText(), item.GetProperty("id").GetGuid().Version));
    }

    [Theory]
    [InlineData("", "Delete all 2 …", "2 documents are back.")]
    [InlineData("?n[gte]=1", "Delete 2 matching …", "2 documents are back.")]
    [InlineData("", "Delete 1 selected …", "1 document is back.")]
    [InlineData("/a", "Delete …", "/a is back.")]
    public async Task A_deletion_can_be_undone_and_a_repeated_undo_counts_its_documents(string place, string button, string result)
    {
        await Store(_name, [("a", """{"n":1}"""), ("b", """{"n":2}""")]);
        await OpenWithLosses($"data/{_name}{place}");
        if (button.Contains("selected", StringComparison.Ordinal))
        {
            await Field("Select a").CheckAsync();
        }

        await Button(button).ClickAsync();
        await WithoutResponse(() => Confirm("Delete"));
        await Button("Try again").ClickAsync();
        await Expect(Button("Undo")).ToBeVisibleAsync();
        await WithoutResponse(() => Button("Undo").ClickAsync());
        await Button("Undo").ClickAsync();

        await Expect(Messages).ToContainTextAsync(result);
        Assert.Equal(2, JsonElement.Parse(await Read(_name)).GetProperty("count").GetInt32());
    }

    [Fact]
    public async Task The_last_save_counts_after_lost_ones_and_keeps_the_change_of_another_user()
    {
        await Store(_name, [("a", """{"name":"0","city":"x"}""")]);
        await OpenWithLosses($"data/{_name}/a");
        await Button("Edit").ClickAsync();
        await Store(_name, [("a", """{"name":"0","city":"y"}""")]);
        foreach (var name in (string[])["A", "B"])
        {
            await Field("name").FillAsync(name);
            await WithoutResponse(() => Button("Save").ClickAsync());
        }

        await Field("name").FillAsync("A");
        await Button("Save").ClickAsync();

        await Expect(Button("Edit")).ToBeVisibleAsync();
        Assert.Equal("""{"name":"A","city":"y"}""", await Read($"{_name}/a"));
    }

    private async Task WithoutResponse(Func<Task> act)
    {
        await Page.EvaluateAsync("window.writeTimeout = 2_000");
        _losesResponses = true;
        await act();
        await Expect(Page.GetByText("Trying again is safe.")).ToBeVisibleAsync();
        _losesResponses = false;
        await Page.EvaluateAsync("window.writeTimeout = undefined");
    }

    /// <summary>A test can set how soon the page gives a write up, which is after thirty seconds otherwise.</summary>
    private async Task OpenWithLosses(string page)
    {
        await Page.RouteAsync("**/shared/nodes.js", async route =>
        {
            var response = await route.FetchAsync();
            var code = (await response.TextAsync()).Replace("? WRITE_TIMEOUT", "? window.writeTimeout ?? 30_000", StringComparison.Ordinal);
            await route.FulfillAsync(new() { Response = response, Body = code });
        });
        await Page.RouteAsync("**/v1/**", async route =>
        {
            if (!_losesResponses || !route.Request.Headers.ContainsKey("idempotency-key"))
            {
                await route.ContinueAsync();
                return;
            }

            var response = await route.FetchAsync();
            await (response.Ok ? route.AbortAsync() : route.FulfillAsync(new() { Response = response }));
        });
        await Open(page);
    }
}
