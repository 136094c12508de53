using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>The dashboard loses no document, value or input without saying so.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class DashboardDataLossTests(ServedCluster served) : DashboardTest(served)
{
    [Fact]
    public async Task Undo_restores_deleted_invalid_documents_after_the_schema_is_removed()
    {
        await Store("loosened", [("a", "{}"), ("b", """{"n":1}"""), ("c", """{"n":2}""")]);
        await Served.Put("/v1/loosened/_schema", """{"required":["n"]}""");
        await Open("data/loosened?.valid=false");
        await Button("Delete 1 matching …").ClickAsync();
        await Expect(Page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("in which the schema is violated");
        await Confirm("Delete");
        await Expect(Button("Undo")).ToBeVisibleAsync();
        await Send("DELETE", "loosened/_schema");
        await Send("DELETE", "loosened/c"); // by somebody else, so it stays deleted
        await Open("data/loosened");
        await Expect(Ids).ToHaveTextAsync(["b"]);

        await Button("Undo").ClickAsync();

        await Expect(Ids).ToHaveTextAsync(["a", "b"]);
    }

    [Fact]
    public async Task Undoing_a_deletion_reports_documents_it_skipped_because_their_id_or_unique_value_is_now_taken()
    {
        await DefineIndex("partly", "r", """{"path":"room","unique":true}""");
        await Store("partly", [("a", """{"room":1}"""), ("b", """{"room":2}"""), ("c", """{"room":3}""")]);
        await Open("data/partly");
        await Field("Select all on this page").PressAsync("Space");
        await Page.Keyboard.PressAsync("Shift+Tab");
        await Expect(Button("Delete 3 selected …")).ToBeFocusedAsync();
        await Page.Keyboard.PressAsync("Enter");
        await Confirm("Delete");
        await Expect(Button("Undo")).ToBeFocusedAsync();
        await Store("partly", [("c", """{"room":9}"""), ("new", """{"room":2}""")]);

        await Button("Undo").ClickAsync();

        await Expect(Messages).ToContainTextAsync("1 document is back. 1 document exists again, and was not overwritten: c.");
        await Expect(Messages).ToContainTextAsync("b: its room now belongs to new.");

        await Send("DELETE", "partly/new");
        await Button("Undo").ClickAsync();
        await Expect(Messages).ToContainTextAsync("2 documents are back. 1 document exists again, and was not overwritten: c.");
    }

    [Fact]
    public async Task The_search_finds_a_string_in_a_column_whose_first_rows_are_numbers()
    {
        var numbered = Enumerable.Range(10, 60).Select(i => ($"{i}", $$"""{"room":{{i}}}"""));
        await Store("suites", [.. numbered, ("99", """{"room":"Suite"}""")]);
        await Open("data/suites");

        await Field("Search").FillAsync("suite");

        await Expect(Ids).ToHaveTextAsync(["99"]);
    }

    [Fact]
    public async Task The_edit_form_preserves_empty_and_null_values_and_is_read_only_while_saving()
    {
        await Served.Put(
            "/v1/erased/_schema",
            """{"properties":{"note":{"type":"string"},"tip":{"type":["number","null"]},"kind":{"enum":[1,"1",null]}}}""");
        await Served.Put("/v1/erased/a", """{"note":"","tip":null,"kind":1}""");
        TaskCompletionSource maySave = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await Page.RouteAsync("**/v1/erased/a*", async route =>
        {
            if (route.Request.Method == "PUT")
            {
                await maySave.Task;
            }

            await route.ContinueAsync();
        });
        await Open("data/erased/a");
        await Button("Edit").ClickAsync();

        foreach (var name in (string[])["note", "tip"])
        {
            await Field(name).FillAsync("1");
            await Field(name).ClearAsync();
        }

        await Expect(Field("kind").Locator("option")).ToHaveTextAsync(["–", "1", "\"1\"", "null"]);
        await Field("kind").SelectOptionAsync(new SelectOptionValue { Label = "null" });
        await Button("Save").ClickAsync();
        await Expect(Field("note")).Not.ToBeEditableAsync();
        await Expect(Json).Not.ToBeEditableAsync();
        maySave.SetResult();

        await Expect(Button("Edit")).ToBeVisibleAsync();
        Assert.Equal("""{"note":"","tip":null,"kind":null}""", await Read("erased/a"));
    }

    [Fact]
    public async Task The_schema_editor_keeps_large_numbers_exact_and_detects_a_concurrent_edit_of_the_schema()
    {
        await Served.Put("/v1/contested/_schema", """{"properties":{"n":{"maximum":9007199254740993}}}""");
        await Open("data/contested/_schema");
        await Expect(Page.GetByText("at most 9007199254740993")).ToBeVisibleAsync();
        await Button("Edit").ClickAsync();
        await Expect(Page.GetByText("at most 9007199254740993")).ToBeVisibleAsync();
        await Served.Put("/v1/contested/_schema", """{"required":["n"]}""");

        await Button("Save the schema").ClickAsync();

        await Expect(Page.Locator(".editor .failure")).ToContainTextAsync("Somebody has changed the schema meanwhile.");
        await Expect(Page.Locator(".editor textarea")).ToBeEditableAsync();
    }
}
