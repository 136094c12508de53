using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>The dashboard says what a unique index or a schema has refused.</summary>
[Collection(OutsideClients.Name)]
public sealed class DashboardRulesTests(ServedCluster served) : BrowserTest
{
    private const string Unique = """{"path":"room","unique":true}""";

    [Fact]
    public async Task An_undo_names_the_documents_that_it_cannot_put_back()
    {
        await Define("resold", Unique);
        await served.Put("/v1/resold/a", """{"room":1}""");
        await served.Put("/v1/resold/b", """{"room":2}""");
        await Task.Delay(1100, Cancelled); // the cluster knows what was there to the last second
        await Open("data/resold");
        await Expect(Page.Locator("tbody a")).ToHaveTextAsync(["a", "b"]);
        await Button("Delete all …").ClickAsync();
        var deletion = await Page.RunAndWaitForResponseAsync(
            () => Page.Locator("#deleting").GetByRole(AriaRole.Button, new() { Name = "Delete" }).ClickAsync(),
            response => response.Request.Method == "DELETE" && response.Ok);
        var before = await deletion.HeaderValueAsync("Replica-At");
        await served.Put("/v1/resold/c", """{"room":1}""");

        await Button("Put back").ClickAsync();

        await Expect(Page.GetByText("1 document cannot be put back.")).ToBeVisibleAsync();
        await Expect(Page.GetByText("a: c has its value of room.")).ToBeVisibleAsync();
        await Expect(Button("Put back")).ToBeVisibleAsync();

        await Open($"data/resold?.at={Uri.EscapeDataString(before!)}");
        await Expect(Page.Locator(".missing")).ToContainTextAsync("1 document cannot be put back.");
        await Expect(Page.Locator(".missing")).Not.ToContainTextAsync("None of these");
    }

    [Fact]
    public async Task A_document_that_a_rule_refuses_stays_in_the_editor_with_the_reason()
    {
        await Define("ruled", Unique);
        await served.Put("/v1/ruled/_schema", """{"properties":{"room":{"type":"integer"},"guests":{"minimum":1}}}""");
        await served.Put("/v1/ruled/a", """{"room":1,"guests":1}""");
        await served.Put("/v1/ruled/b", """{"room":2,"guests":1}""");
        await Open("data/ruled?sort=guests,-room");
        await Expect(Page.Locator("tbody a")).ToHaveTextAsync(["b", "a"]);
        await Expect(Button("-room")).ToHaveCountAsync(0);
        await Open("data/ruled/b");
        await Button("Edit").ClickAsync();

        await Save("""{"room":1}""");
        await Expect(Page.Locator(".editor .failure")).ToContainTextAsync("The document a has it.");
        await Save("""{"room":"1","guests":0}""");
        await Expect(Page.Locator(".editor .failure")).ToContainTextAsync("#/room");
        await Expect(Page.Locator(".editor .failure")).ToContainTextAsync("#/guests");
    }

    private async Task Save(string document)
    {
        await Page.GetByRole(AriaRole.Textbox).FillAsync(document);
        await Button("Save").ClickAsync();
    }

    /// <summary>Writes obey the index from now on, also while it is checking.</summary>
    private Task Define(string collection, string index) => served.Put($"/v1/{collection}/_indexes/room", index);

    private async Task Open(string page) => await Page.GotoAsync($"{(await served.Roles()).Leader.Url}/#/{page}");
}
