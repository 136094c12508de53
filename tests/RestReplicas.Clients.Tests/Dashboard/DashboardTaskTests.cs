using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>The daily tasks of a hotel's reception, by clicks and plain words alone.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Extended)]
public sealed class DashboardTaskTests(ServedCluster served) : DashboardTest(served)
{
    [Fact]
    public async Task A_search_for_two_words_finds_the_document_that_contains_both()
    {
        (string, string)[] named =
        [
            ("g1", """{"name":"Ida Müller","address":{"town":"Bergen"}}"""),
            ("g2", """{"name":"Ida Falk","address":{"town":"Oslo"}}"""),
            ("g3", """{"name":"Jon Müller","address":{"town":"Oslo"}}"""),
        ];
        var others = Enumerable.Range(0, 60).Select(i => ($"a{i:00}", """{"name":"Ari Berg","address":{"town":"Oslo"}}"""));
        await Store("Arrived", [.. others, .. named]);
        await Open("data");

        await Page.GetByRole(AriaRole.Navigation, new() { Name = "Collections" }).GetByText("Arrived 63").ClickAsync();
        await Expect(Total).ToHaveTextAsync("63 documents");
        await Field("Search").PressSequentiallyAsync("oslo muller");

        await Expect(Page).ToHaveURLAsync(new Regex("=muller$"));
        await Expect(Ids).ToHaveTextAsync(["g3"]);
        await Expect(Total).ToHaveTextAsync("1 document matches");
        await Expect(Field("Search")).ToBeFocusedAsync();
        await Page.GetByRole(AriaRole.Cell, new() { Name = "Jon Müller" }).ClickAsync();
        await Expect(Page.Locator(".values dd")).ToHaveTextAsync(["Jon Müller", "Oslo"]);
        await Page.GoBackAsync();
        await Expect(Field("Search")).ToHaveValueAsync("oslo muller");
    }

    [Fact]
    public async Task The_edit_form_marks_schema_violations_and_saves_the_corrected_document()
    {
        await Served.Put(
            "/v1/corrected/_schema",
            """
            {"required":["guest","arrival"],"properties":{"guest":{"type":"string"},"arrival":{"type":"string","format":"date"},
             "nights":{"type":"integer","minimum":1},"status":{"enum":["open","paid"]},"price":{"type":"number"}}}
            """);
        await Served.Put("/v1/corrected/b1", """{"guest":"Ida","arrival":"2027-08-01","nights":2,"price":90.50,"own":1e2}""");
        await Open("data/corrected");
        await Link("b1").ClickAsync();
        await Button("Edit").ClickAsync();

        await Field("nights").FillAsync("0");
        await Field("arrival").ClearAsync();
        await Button("Save").ClickAsync();

        await Expect(Page.Locator("[aria-invalid]")).ToHaveCountAsync(2);
        await Expect(Field("nights")).ToHaveAccessibleDescriptionAsync("The number must be at least 1.");
        await Expect(Field("arrival")).ToHaveAccessibleDescriptionAsync(new Regex("\"arrival\" is required"));
        await Browser.SaveScreenshot(Page, "refused");

        await Field("nights").FillAsync("3");
        await Field("arrival").FillAsync("2027-08-02");
        await Field("status").SelectOptionAsync(new SelectOptionValue { Label = "paid" });
        await Expect(Json).ToHaveValueAsync(new Regex("\"status\": \"paid\""));
        await Button("Save").ClickAsync();

        await Expect(Button("Edit")).ToBeVisibleAsync();
        Assert.Equal(
            """{"guest":"Ida","arrival":"2027-08-02","nights":3,"price":90.50,"own":1e2,"status":"paid"}""", await Read("corrected/b1"));
    }

    [Fact]
    public async Task Undo_restores_exactly_the_selected_documents_that_were_deleted()
    {
        var ids = Enumerable.Range(10, 12).Select(i => $"{i}").ToList();
        await Store("tens", ids.Select(id => (id, $$"""{ "n": {{id}}.0 }""")));
        var before = await Read("tens/15");
        await Open("data/tens");

        await Field("Select 11").ClickAsync();
        await Field("Select 20").ClickAsync(new() { Modifiers = [KeyboardModifier.Shift] });
        await Button("Delete 10 selected …").ClickAsync();
        await Confirm("Delete");

        await Expect(Ids).ToHaveTextAsync(["10", "21"]);
        await Expect(Messages).ToContainTextAsync("Deleted 10 documents of tens.");
        await Send("DELETE", "tens/21"); // by somebody else, so it stays deleted
        await Button("Undo").ClickAsync();
        await Expect(Ids).ToHaveTextAsync(ids.SkipLast(1));
        Assert.Equal(before, await Read("tens/15"));
    }

    [Fact]
    public async Task The_history_of_a_document_shows_the_author_and_changed_fields_of_each_version()
    {
        // In batches, because single writes keep every version only while the cluster has few writes.
        await Store("watched", [("b1", """{"room":12,"status":"open"}""")], actor: "ann");
        await Store("watched", [("b1", """{"room":14,"status":"open"}""")], actor: "ben");
        await Store("watched", [("b1", """{"room":14,"status":"paid","note":"<b>"}""")], actor: "cem");
        await Open("data/watched");

        await Link("b1").ClickAsync();

        var entries = Page.Locator(".timeline > li");
        await Expect(entries.Locator("strong")).ToHaveTextAsync(["Changed by cem", "Changed by ben", "First stored version by ann"]);
        await Expect(entries.Nth(0).Locator(".changes li")).ToHaveTextAsync(["status open → paid", "note <b>"]);
        await Expect(entries.Nth(1).Locator(".changes li")).ToHaveTextAsync(["room 12 → 14"]);

        await Send("DELETE", "watched?room=14", actor: "dora");
        await Expect(entries.First).ToContainTextAsync("Deleted by dora");
    }

    [Fact]
    public async Task A_filtered_restore_skips_the_document_that_conflicts_with_a_unique_index()
    {
        static string Booking(int room, string arrival) => $$"""{"room":{{room}},"arrival":"{{arrival}}"}""";

        await DefineIndex("months", "night", """{"paths":["room","arrival"],"unique":true}""");
        await Store("months", Enumerable.Range(1, 6).Select(i => ($"b{i}", Booking(i, i < 6 ? "2027-08-15" : "2027-09-15"))));
        var deleted = await TimeOf(() => Send("DELETE", "months?room[gte]=2"), "months/b2");
        await Served.Put("/v1/months/sold", Booking(3, "2027-08-15"));
        await UseTimeZone("UTC");
        await Open("data/months");

        await GoBackTo(deleted);
        await Expect(Total).ToHaveTextAsync("6 documents");
        await Filter("arrival", "prefix", "2027-08");

        await Expect(Page.GetByText("4 documents are missing today.")).ToBeVisibleAsync();
        await Expect(Page.Locator("tbody .id")).ToHaveTextAsync(["b1", "b2missing", "b3missing, conflict", "b4missing", "b5missing"]);
        await Expect(Page.Locator(".conflicts li")).ToHaveTextAsync("b3: its combination of room and arrival now belongs to sold.");
        await Expect(Link("sold")).ToHaveAttributeAsync("href", "#/data/months/sold");
        await Browser.SaveScreenshot(Page, "missing");

        await Button("Restore 3 documents …").ClickAsync();
        await Confirm("Cancel");
        await Button("Restore 3 documents …").ClickAsync();
        await Confirm("Restore");

        await Expect(Page.GetByText("3 documents are back.")).ToBeVisibleAsync();
        await Expect(Page.GetByText("1 document is missing today.")).ToBeVisibleAsync();
        await Link("Back to today").ClickAsync();
        await Expect(Ids).ToHaveTextAsync(["b1", "b2", "b4", "b5", "sold"]);
        await Button("Remove the filter arrival begins with 2027-08").ClickAsync();
        await Expect(Total).ToHaveTextAsync("5 documents");
    }
}
