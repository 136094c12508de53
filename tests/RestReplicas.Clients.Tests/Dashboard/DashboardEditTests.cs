using static Microsoft.Playwright.Assertions;

namespace RestReplicas.Clients.Tests.Dashboard;

/// <summary>A save changes only what the user has changed.</summary>
[Collection(OutsideClients.Name)]
[Tier(Tier.Full)]
public sealed class DashboardEditTests(ServedCluster served) : DashboardTest(served)
{
    private const string Times =
        """{"properties":{"day":{"type":"string","format":"date"},"at":{"type":"string","format":"date-time"}}}""";

    private readonly string _name = $"edit{Guid.NewGuid():N}";

    [Fact]
    public async Task After_any_one_edit_every_other_byte_is_unchanged()
    {
        var seed = int.Parse(Environment.GetEnvironmentVariable("SEED") ?? "1", CultureInfo.InvariantCulture);
        var random = new Random(seed);
        for (var round = 0; round < 12; round++)
        {
            var (label, name) = random.GetItems([("n", "n"), ("city", "city"), ("lines 2 sku", "sku")], 1)[0];
            var template = CreateDocument(random);
            var (before, after) = name == "n" ? ("7", "8.50") : ("\"old\"", "\"new\"");
            await Edit(Fill(template, name, before), $"d{round}");

            await Field(label).ClearAsync();
            await Field(label).FillAsync(after.Trim('"'));

            Assert.Equal($"SEED={seed} {Fill(template, name, after)}", $"SEED={seed} {await Save($"d{round}")}");
        }

        static string Fill(string template, string name, string value) =>
            Regex.Replace(template, "<([a-z]+)>", place => place.Groups[1].Value == name ? value : "\"x\"");
    }

    [Fact]
    public async Task A_stored_blank_row_stays_and_only_a_new_blank_one_goes()
    {
        await Edit("""{"lines":[{"sku":""},{"sku":"tea"}]}""");

        await Button("Add a row to lines").ClickAsync();
        await Field("lines 3 sku").FillAsync("jam");
        await Button("Add a row to lines").ClickAsync();

        Assert.Equal("""{"lines":[{"sku":""},{"sku":"tea"},{"sku":"jam"}]}""", await Save());
    }

    [Fact]
    public async Task A_blank_row_leaves_no_array_and_no_object_around_it()
    {
        const string Schema = """{"properties":{"ship":{"properties":{"parcels":{"items":{"properties":{"kg":{}}}}}}}}""";
        await Served.Put($"/v1/{_name}/_schema", Schema);
        await Edit("""{"ship":null}""");

        await Button("Add a row to parcels").ClickAsync();

        Assert.Equal("""{"ship":null}""", await Save());
    }

    [Fact]
    public async Task Typed_JSON_gets_no_required_fields()
    {
        await Served.Put($"/v1/{_name}/_schema", """{"required":["tags"],"properties":{"tags":{"type":"array"}}}""");
        await Edit("""{"tags":["a"]}""");

        await Json.FillAsync("""{"tag":["a"]}""");
        await Button("Save").ClickAsync();

        await Expect(Page.Locator(".editor .failure")).ToContainTextAsync("\"tags\" is required");
        await Expect(Json).ToHaveValueAsync("""{"tag":["a"]}""");
    }

    [Fact]
    public async Task A_changed_time_keeps_its_offset_and_an_untouched_one_may_have_any_year()
    {
        await Served.Put($"/v1/{_name}/_schema", Times);
        await UseTimeZone("Europe/Oslo");
        await Edit("""{"at":"2027-03-05T12:00:00-05:00","day":"0001-01-01"}""");

        await Field("at").FillAsync("2027-03-05T19:30");

        Assert.Equal("""{"at":"2027-03-05T13:30:00-05:00","day":"0001-01-01"}""", await Save());
    }

    [Theory]
    [InlineData("day", "20277-03-05")]
    [InlineData("day", "0027-03-05")]
    [InlineData("at", "20277-03-05T12:00")]
    [InlineData("at", "0027-03-05T12:00")]
    public async Task A_picker_refuses_a_year_without_four_digits(string field, string value)
    {
        await Served.Put($"/v1/{_name}/_schema", Times);
        await Edit("""{"at":"2027-03-05T12:00:00Z","day":"2027-03-05"}""");

        await Field(field).FillAsync(value);
        await Button("Save").ClickAsync();

        await Expect(Field(field)).ToBeFocusedAsync();
        Assert.Matches("four digits", await Field(field).EvaluateAsync<string>("input => input.validationMessage"));
        await Expect(Json).Not.ToHaveValueAsync(new Regex(value[..7]));
    }

    [Fact]
    public async Task More_mistakes_than_a_node_names_are_mentioned()
    {
        await Served.Put($"/v1/{_name}/_schema", """{"additionalProperties":{"type":"string"}}""");
        await Edit("""{"a":""}""");

        await Json.FillAsync(JsonSerializer.Serialize(Enumerable.Range(0, 12).ToDictionary(n => $"f{n}")));
        await Button("Save").ClickAsync();

        await Expect(Page.Locator(".editor .failure li").Nth(10)).ToContainTextAsync("There may be more mistakes");
    }

    [Fact]
    public async Task The_history_shows_a_change_at_the_end_of_a_long_text_and_a_deletion_with_its_undo()
    {
        var text = new string('x', 1000);
        await Store(_name, [("a", $$"""{"text":"{{text}} old"}""")]);
        await Store(_name, [("a", $$"""{"text":"{{text}} new"}""")]);
        await Open($"data/{_name}/a");
        await Button("Delete …").ClickAsync();
        await Confirm("Delete");
        await Button("Undo").ClickAsync();
        await Expect(Messages).ToContainTextAsync("is back.");

        await Open($"data/{_name}/a");

        await Expect(Page.Locator(".timeline strong")).ToHaveTextAsync(["Restored", "Deleted", "Changed", "First stored version"]);
        await Expect(Page.Locator(".changes :is(del, ins)")).ToHaveTextAsync([new Regex("^…x+ old$"), new Regex("^…x+ new$")]);
    }

    /// <summary>Returns JSON with a place for each edited value, and with spellings that a parser would change.</summary>
    private static string CreateDocument(Random random)
    {
        var spaces = random.GetItems<string[]>([[""], [" "], ["", " ", "\t"], ["\r\n  ", " "], ["\n", ""]], 1)[0];
        string[] values = ["1.50", "1e2", "12345678901234567890", "\"\\u00e9\\/\"", "\"a\u202eb\"", "[ ]", "{ }", "null", "\"\""];
        string[] rows = [Object("\"sku\"", "\"\""), Object("\"sku\"", "<sku>")];
        return Object("\"n\"", "<n>", "\"home\"", Object("\"city\"", "<city>"), "\"lines\"", $"[{string.Join($",{Space()}", rows)}]");

        string Space() => spaces[random.Next(spaces.Length)];

        string Object(params string[] parts)
        {
            var others = Enumerable.Range(0, random.Next(3)).Select(n => new[] { $"\"k{n}\"", values[random.Next(values.Length)] });
            var fields = parts.Chunk(2).Concat(others).Select(field => $"{Space()}{field[0]}{Space()}:{Space()}{field[1]}").ToArray();
            random.Shuffle(fields);
            return $"{{{string.Join(',', fields)}{Space()}}}";
        }
    }

    private async Task Edit(string json, string id = "a")
    {
        await Served.Put($"/v1/{_name}/{id}", json);
        await Open($"data/{_name}/{id}");
        await Expect(Page.Locator(".heading h2")).ToHaveTextAsync(id);
        await Button("Edit").ClickAsync();
    }

    private async Task<string> Save(string id = "a")
    {
        await Button("Save").ClickAsync();
        await Expect(Button("Edit")).ToBeVisibleAsync();
        return (await (await Served.Cluster.Leader()).Http.Get($"/v1/{_name}/{id}?consistency=linearizable")).Text;
    }
}
