using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>The dashboard proposes and changes schemas, and makes forms from them.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Extended)]
public sealed class DashboardSchemaTests(ServedCluster served) : DashboardTest(served)
{
    [Fact]
    public async Task A_proposed_schema_shows_how_many_documents_would_violate_it_before_it_is_saved()
    {
        var usual = Enumerable.Range(10, 58).Select(i => ($"b{i}", $$"""{"day":"2027-08-01","room":{{i}},"paid":"{{i % 2}}"}"""));
        (string, string)[] odd = [("x1", """{"day":"1.8.2027","room":1,"paid":"0"}"""), ("x2", """{"day":"2027-08-01","paid":"0"}""")];
        await Store("proposed", [.. usual, .. odd]);
        await Open("data/proposed");
        await Link("Schema").ClickAsync();

        await Button("Propose a schema").ClickAsync();
        await Expect(Page.GetByText("2 of 60 documents would not fit.")).ToBeVisibleAsync();
        await Expect(Page.Locator(".warning li")).ToHaveTextAsync([new Regex("^x1, day: .*date"), new Regex("^x2: .*room.* required")]);
        await Browser.SaveScreenshot(Page, "proposal");
        await Field("room is required").UncheckAsync();
        await Button("Save the schema").ClickAsync();
        await Expect(Page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("1 of 60 documents would not fit.");
        await Confirm("Save");

        await Link("Show them").ClickAsync();
        await Expect(Ids).ToHaveTextAsync(["x1"]);
        const string Properties =
            """{"day":{"type":"string","format":"date"},"room":{"type":"number"},"paid":{"type":"string"}}""";
        Assert.Equal($$"""{"type":"object","required":["day","paid"],"properties":{{Properties}}}""", await Read("proposed/_schema"));

        await Link("Schema").ClickAsync();
        await Button("Remove …").ClickAsync();
        await Confirm("Remove");
        await Expect(Page.GetByText("proposed has no schema.")).ToBeVisibleAsync();
    }

    [Fact]
    public async Task A_draft_is_checked_by_the_node_on_all_pages_and_with_exact_numbers()
    {
        var cluster = await StartCluster(new() { Replicas = 1, Settings = { ["Documents__MaxScan"] = "1000" } });
        var leader = await cluster.Leader();
        var posts = Enumerable.Range(0, 600).Select(i =>
            $$$"""{"op":"post","collection":"many","document":{"n":{{{9007199254740992 + (i % 3)}}}}}""");
        var batch = $$"""{"operations":[{{string.Join(',', posts)}}]}""";
        await Curl(leader, "POST", "_batch", batch);
        await Curl(leader, "POST", "_batch", batch);
        await Page.GotoAsync($"{leader.Url}/#/data/many/_schema");
        await Button("Write one").ClickAsync();

        await Field("Schema").FillAsync("""{"properties":{"n":{"const":9007199254740993}}}""");
        await Button("Check").ClickAsync();
        await Expect(Page.GetByText("800 of 1,200 documents would not fit.")).ToBeVisibleAsync();

        await Field("Schema").FillAsync("""{"properties":{"n":{"maximum":"many"}}}""");
        await Button("Save the schema").ClickAsync();
        await Expect(Page.Locator(".editor .failure")).ToContainTextAsync("maximum");
        await Expect(Button("Save the schema")).ToBeEnabledAsync();
    }

    [Fact]
    public async Task The_form_and_the_JSON_editor_stay_in_sync()
    {
        await Served.Put(
            "/v1/formed/_schema",
            """
            {"$defs":{"address":{"type":"object","properties":{"town":{"type":"string","title":"Town"}}}},"required":["left"],
             "properties":{"address":{"$ref":"#/$defs/address"},"tags":{"type":"array","items":{"type":"string"}},
               "paid":{"type":"boolean"},"left":{"anyOf":[{"type":"number"},{"type":"null"}]},"price":{"type":"number"},"extra":{}}}
            """);
        await Open("new?collection=formed");
        await Field("Id").FillAsync("a");

        await Json.FillAsync("{\"left\":");
        await Expect(Field("Town")).ToBeDisabledAsync();
        await Json.FillAsync("""{"left":12345678901234567890.10,"paid":false}""");
        await Expect(Field("left")).ToHaveValueAsync("12345678901234567890.10");
        await Field("left").ClearAsync();
        await Field("paid").SelectOptionAsync(new SelectOptionValue { Label = "yes" });
        await Field("Town").FillAsync("\"Oslo\"");
        await Field("tags").FillAsync("late, tired\ndog");
        await Field("price").FillAsync("19,90");
        await Field("extra").FillAsync("[1, {}]");
        await Button("Save").ClickAsync();

        await Expect(Button("Edit")).ToBeVisibleAsync();
        const string Expected =
            """{"left":null,"paid":true,"address":{"town":"\"Oslo\""},"tags":["late, tired","dog"],"price":19.90,"extra":[1,{}]}""";
        Assert.Equal(Expected, await Read("formed/a"));
    }

    [Fact]
    public async Task Typing_and_erasing_in_the_form_leaves_no_empty_object()
    {
        await Served.Put(
            "/v1/nested/_schema",
            """
            {"properties":{"missing":{"properties":{"inner":{"required":["first"],"properties":{"first":{"type":"string"}}}}},
              "unset":{"properties":{"second":{"type":"string"}}},"empty":{"properties":{"third":{"type":"string"}}},
              "count":{"type":"number"}}}
            """);
        await Served.Put("/v1/nested/a", """{"unset":null,"empty":{},"count":1}""");
        await Open("data/nested/a");
        await Button("Edit").ClickAsync();

        foreach (var name in (string[])["first", "second", "third"])
        {
            await Field(name).FillAsync("x");
            await Field(name).ClearAsync();
        }

        await Field("count").FillAsync("2");
        await Button("Save").ClickAsync();

        await Expect(Button("Edit")).ToBeVisibleAsync();
        Assert.Equal("""{"unset":null,"empty":{},"count":2}""", await Read("nested/a"));
    }

    [Fact]
    public async Task The_form_saves_a_cleared_required_field_of_a_nested_object_as_null_or_an_empty_array()
    {
        await Served.Put(
            "/v1/addressed/_schema",
            """
            {"properties":{"address":{"required":["street","note","tags"],"properties":{"street":{"type":"string"},
              "note":{"type":["string","null"]},"tags":{"type":"array","items":{"type":"string"}}}}}}
            """);
        await Served.Put("/v1/addressed/a", "{}");
        await Open("data/addressed/a");
        await Button("Edit").ClickAsync();

        await Field("street").FillAsync("Storgata");
        foreach (var name in (string[])["note", "tags"])
        {
            await Field(name).FillAsync("x");
            await Field(name).ClearAsync();
        }

        await Button("Save").ClickAsync();

        await Expect(Button("Edit")).ToBeVisibleAsync();
        Assert.Equal("""{"address":{"street":"Storgata","note":null,"tags":[]}}""", await Read("addressed/a"));
    }
}
