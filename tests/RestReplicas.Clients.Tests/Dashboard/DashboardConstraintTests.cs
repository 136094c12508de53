using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>The dashboard changes indexes, and says what a unique index or a schema has refused.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class DashboardConstraintTests(ServedCluster served) : DashboardTest(served)
{
    private const string Unique = """{"path":"room","unique":true}""";

    [Fact]
    public async Task Undo_lists_the_documents_that_a_unique_index_prevents_it_from_restoring()
    {
        await DefineIndex("resold", "room", Unique);
        await Served.Put("/v1/resold/a", """{"room":1}""");
        await Served.Put("/v1/resold/b", """{"room":2}""");
        await Open("data/resold");
        await Expect(Ids).ToHaveTextAsync(["a", "b"]);
        await Button("Delete all 2 …").ClickAsync();
        var deletion = await Page.RunAndWaitForResponseAsync(
            () => Confirm("Delete"),
            response => response.Request.Method == "DELETE" && response.Ok);
        var before = await deletion.HeaderValueAsync("Replica-At");
        await Served.Put("/v1/resold/c", """{"room":1}""");

        await Button("Undo").ClickAsync();

        await Expect(Page.GetByText("1 document cannot be restored.")).ToBeVisibleAsync();
        await Expect(Page.GetByText("a: its room now belongs to c.")).ToBeVisibleAsync();
        await Expect(Button("Undo")).ToBeVisibleAsync();

        await Open($"data/resold?.at={Uri.EscapeDataString(before!)}");
        await Expect(Page.Locator(".missing")).ToContainTextAsync("1 document cannot be restored.");
        await Expect(Page.Locator(".missing")).Not.ToContainTextAsync("None of these");
    }

    [Fact]
    public async Task A_document_that_violates_a_constraint_is_not_saved_and_the_editor_stays_open_with_the_error()
    {
        await DefineIndex("ruled", "room", Unique);
        await Served.Put("/v1/ruled/_schema", """{"properties":{"room":{"type":"integer"},"guests":{"minimum":1}}}""");
        await Served.Put("/v1/ruled/a", """{"room":1,"guests":1}""");
        await Served.Put("/v1/ruled/b", """{"room":2,"guests":1}""");
        await Open("data/ruled?sort=guests,-room");
        await Expect(Ids).ToHaveTextAsync(["b", "a"]);
        await Expect(Button("-room")).ToHaveCountAsync(0);
        await Open("data/ruled/b");
        await Button("Edit").ClickAsync();

        await Save("""{"room":1}""");
        await Expect(Page.Locator(".editor .failure")).ToContainTextAsync("The document a has it.");
        await Expect(Field("room")).ToHaveAttributeAsync("aria-invalid", "true");
        var holder = await Page.RunAndWaitForPopupAsync(() => Link("a").First.ClickAsync());
        await Expect(holder.Locator(".values dd")).ToHaveTextAsync(["1", "1"]);
        await holder.CloseAsync();

        await Save("""{"room":"1","guests":0}""");
        await Expect(Page.Locator(".editor .failure")).ToContainTextAsync("room: The value must be an integer");
        await Expect(Page.Locator(".editor .failure")).ToContainTextAsync("guests: The number must be at least 1.");
    }

    [Fact]
    public async Task A_unique_index_that_failed_on_duplicates_is_shown_with_links_to_them_and_can_be_recreated()
    {
        await Store("mailed", [("a", """{"email":"x@y"}"""), ("b", """{"email":"X@Y"}""")]);
        await Open("data/mailed");
        await Link("Indexes").ClickAsync();
        var row = Page.Locator(".rules tbody tr");

        await Field("Index on").FillAsync("email");
        await Page.GetByLabel("Unique:").CheckAsync();
        await Field("Upper and lower case are the same").CheckAsync();
        await Button("Create the index").ClickAsync();
        await Expect(row).ToContainTextAsync("failed");
        await Expect(row.GetByRole(AriaRole.Link)).ToHaveCountAsync(2);
        await Expect(Button("Create the index")).ToBeEnabledAsync();
        await Expect(row).ToContainTextAsync("a and b both have email “x@y”.");
        await Expect(Field("Index on")).ToHaveValueAsync("email");
        await Browser.SaveScreenshot(Page, "indexes");
        await Button("Create the index").ClickAsync();
        await Expect(Button("Create the index")).ToBeEnabledAsync();
        await Served.Put("/v1/mailed/b", """{"email":"z@y"}""");
        await Button("Check again").ClickAsync();
        await Expect(row).ToHaveTextAsync([new Regex("unique-email.*ready")]);

        await Button("Delete the index unique-email").ClickAsync();
        await Confirm("Delete");
        await Expect(Page.GetByText("mailed has no indexes.")).ToBeVisibleAsync();
        await Field("Index on").FillAsync("email");
        await Page.GetByLabel("Unique:").CheckAsync();
        await Field("Upper and lower case are the same").UncheckAsync();
        await Button("Create the index").ClickAsync();
        await Expect(row).ToContainTextAsync(new Regex("Unique.*ready"));
    }

    [Fact]
    public async Task The_dashboard_offers_to_create_the_index_that_a_refused_list_query_needs()
    {
        var cluster = await StartCluster(new() { Replicas = 1, Settings = { ["Documents__MaxScan"] = "1000" } });
        var leader = await cluster.Leader();
        foreach (var first in (int[])[0, 600])
        {
            var puts = Enumerable.Range(first, 600).Select(i =>
                $$$"""{"op":"put","collection":"many","id":"{{{i}}}","document":{"kind":"a","n":{{{i}}}}}""");
            await Curl(leader, "POST", "_batch", $$"""{"operations":[{{string.Join(',', puts)}}]}""");
        }

        await Page.GotoAsync($"{leader.Url}/#/data/many?kind=a&sort=-n");
        await Button("Create an index on kind, n").ClickAsync();

        await Expect(Ids.First).ToHaveTextAsync("1199");
        await Expect(Total).ToHaveTextAsync("1,200 documents match");
    }

    private async Task Save(string document)
    {
        await Json.FillAsync(document);
        await Button("Save").ClickAsync();
    }
}
