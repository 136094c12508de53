namespace RestReplicas.CommandLine.Tests.Import;

/// <summary>The ids under which the command stores records, and what its summary says about them.</summary>
[Collection(ToolCommands.Name)]
[Tier(Tier.Full)]
public sealed class ImportIdTests(ServedCluster served) : ClusterTest
{
    private const string People = "key,n\nann@example.org,1\n_k7Rw2Zp,2\nA/7,5\n";

    private readonly string _name = $"ids{Guid.NewGuid():N}";
    private ReplicaProcess _node = served.Cluster.Nodes[0];

    [Fact, Tier(Tier.Extended)]
    public async Task Generated_ids_come_back_from_each_format()
    {
        var ids = GeneratedIds.Create(300);
        var records = JsonSerializer.Serialize(ids.Select(own => new { own }));
        await Import(records, "--id own --keep-ids");
        Assert.Contains($"{ids.Count} were there already", await Import(records, "--id own --keep-ids"), StringComparison.Ordinal);

        foreach (var format in (string[])["ndjson", "json", "csv", "xlsx"])
        {
            await Run($"export --from {_node.Url} --collection {_name} --format {format} --output {_name}.{format}");
            await Run($"import {_name}.{format} --to {_node.Url} --collection {_name}-{format}");

            var items = await Read($"{_name}-{format}");
            Assert.Equal(ids, items.Select(item => item.GetProperty("id").GetString()));
            Assert.Equal(ids, items.Select(item => item.GetProperty("document").GetProperty("own").GetString()));
        }
    }

    [Fact]
    public async Task Escaped_ids_are_counted_and_are_not_stored_a_second_time_unescaped()
    {
        const string Summary = "2 ids are escaped: ann@example.org becomes ann~40example.org. --keep-ids .*\n1 ids .*A/7 becomes A~2F7";

        Assert.Matches(Summary, await Import(People, "--id key --dry-run"));
        Assert.Matches(Summary, await Import(People, "--id key"));
        Assert.Matches("Leave --keep-ids out", await Import("key,n\nann@example.org,9\n", "--id key --keep-ids", code: 1));

        Assert.Equal(["A~2F7", "ann~40example.org", "~5Fk7Rw2Zp"], await ReadIds());
    }

    [Fact]
    public async Task A_second_copy_with_an_escaped_id_gets_a_warning()
    {
        await Import(People, "--id key --keep-ids");

        Assert.Matches("Warning: 1 ids .* has both ann~40example.org and ann@example.org", await Import(People, "--id key"));
    }

    [Fact]
    public async Task An_export_changes_and_deletes_the_documents_that_an_earlier_import_has_escaped()
    {
        await served.Put($"/v1/{_name}/a~40b", "{}");
        await served.Put($"/v1/{_name}/e~40f", "{}");
        const string Changes =
            """[{"id":"a@b","document":{"n":1}},{"id":"c@d","document":{}},{"id":"e@f","document":null,"deleted":true}]""";

        Assert.Matches("2 replaced.\nWarning: 2 ids .*keep that spelling", await Import(Changes, "--replace"));

        Assert.Equal(["a~40b", "c@d"], await ReadIds());
    }

    [Theory]
    [InlineData("")]
    [InlineData("--keep-ids")]
    public async Task An_id_whose_other_spelling_comes_later_in_the_input_is_not_changed(string option)
    {
        await served.Put($"/v1/{_name}/a~40b", "{}");
        var between = Enumerable.Range(0, 3000).Select(n => $$"""{"id":"gone{{n}}","document":null,"deleted":true}""");
        string[] changes = ["""{"id":"a@b","document":{}}""", .. between, """{"id":"a~40b","document":null,"deleted":true}"""];

        var output = await Import(string.Join('\n', changes), $"--replace {option}");

        Assert.DoesNotContain("Warning", output, StringComparison.Ordinal);
        Assert.Equal(["a@b"], await ReadIds());
    }

    [Fact]
    public async Task Records_with_dates_as_ids_are_not_stored_a_second_time_unconverted()
    {
        const string Days = "31.01.2024,1\n01.02.2024,2\n";
        var newer = Enumerable.Range(0, 1200).Select(n => $"{new DateOnly(2025, 1, 1).AddDays(n):dd.MM.yyyy},{n}\n");
        await Import($"day,n\n{Days}", "--id day");

        var refusal = await Import($"day,n\n{string.Concat(newer)}{Days}", "--id day --keep-ids", code: 1);

        Assert.Matches("2024-01-31.*nothing was written. Leave --keep-ids out", refusal);
        Assert.Equal(["2024-01-31", "2024-02-01"], await ReadIds());
    }

    [Theory]
    [InlineData("--dry-run", 0, "first", "")]
    [InlineData("", 2, "first", "tea pot")]
    [InlineData("--replace", 0, "last", "spoon pot")]
    public async Task Repeated_ids_are_reported_with_their_lines(string option, int code, string kept, string items)
    {
        var output = await Import("order,item\nA1,tea\nA1,mug\nA1,spoon\nB2,pot\n", $"--id order {option}", code);

        Assert.Matches($"(?s)line 3 has the same id as line 2.*line 4 has the same id as line 2.*2 records .*only the {kept} ", output);
        Assert.DoesNotContain("--replace", output, StringComparison.Ordinal);
        Assert.Equal(items, string.Join(' ', (await Read(_name)).Select(item => item.GetProperty("document").GetProperty("item"))));
    }

    [Fact]
    public async Task A_collection_that_an_export_lacks_gets_a_warning_with_the_others()
    {
        var output = await Import("""[{"collection":"b","id":"1","document":{}},{"collection":"a","id":"1","document":{}}]""", "");

        Assert.Matches($"Warning: .*no collection {_name}, but a, b\\.", output);
    }

    [Fact]
    public async Task A_nested_field_is_suggested_as_the_id() => Assert.Matches(
        "--id properties.code", await Import("""[{"properties":{"code":"a"}},{"properties":{"code":"b"}}]""", "--dry-run"));

    private async Task<string> Import(string content, string options, int code = 0)
    {
        await File.WriteAllTextAsync(Path.Combine(served.Folder, _name), content, Cancelled);
        return await Run($"import {_name} --to {_node.Url} --collection {_name} {options}", code);
    }

    private Task<string> Run(string words, int code = 0) =>
        Cli.Output([.. Cli.Local, .. words.Split(' ', StringSplitOptions.RemoveEmptyEntries)], code, folder: served.Folder);

    private async Task<IEnumerable<string?>> ReadIds() => (await Read(_name)).Select(item => item.GetProperty("id").GetString());

    private async Task<List<JsonElement>> Read(string collection)
    {
        using var http = new HttpClient();
        var page = await http.Get($"{_node.Url}/v1/{collection}?limit=1000&consistency=linearizable&timeout=60000");
        return [.. page.Json.GetProperty("items").EnumerateArray()];
    }
}
