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
        await Import(records, "--id own");
        Assert.Contains($"{ids.Count} were there already", await Import(records, "--id own"), StringComparison.Ordinal);

        foreach (var format in (string[])["ndjson", "json", "csv", "xlsx"])
        {
            await Run($"export --from {_node.Url} --collection {_name} --format {format} --output {_name}.{format}");
            await Run($"import {_name}.{format} --to {_node.Url} --collection {_name}-{format}");

            var items = await Read($"{_name}-{format}");
            Assert.Equal(ids, items.Select(item => item.GetProperty("id").GetString()));
            Assert.Equal(ids, items.Select(item => item.GetProperty("document").GetProperty("own").GetString()));
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("--keep-ids")]
    public async Task Valid_ids_are_kept_and_the_others_are_counted(string option)
    {
        Assert.Matches("1 ids are escaped: A/7 becomes A~2F7", await Import(People, $"--id key {option}"));
        Assert.Matches("3 were there already", await Import(People, $"--id key {option}"));

        Assert.Equal(["A~2F7", "_k7Rw2Zp", "ann@example.org"], await ReadIds());
    }

    /// <summary>The stored ids are those of release 1.0.2555. In the first case, one of them has not changed.</summary>
    [Theory]
    [InlineData(People, "--id key", "A~2F7 ann~40example.org ~5Fk7Rw2Zp")]
    [InlineData("key,n\nCAD101,1\na@b,2\n", "--id key", "CAD101 a~40b")]
    [InlineData("day,n\n31.01.2024,1\n", "--id day", "2024-01-31")]
    [InlineData("""{"_id":{"$oid":"64b1f0a2c3d4e5f601234567"}}""", "", "0123456789abcdef01234567")]
    [InlineData("room,who\nRM-101,ann\n", "", "0123456789abcdef01234567")]
    public async Task An_import_that_may_double_the_records_of_an_earlier_release_asks_first(string content, string options, string stored)
    {
        await Task.WhenAll(stored.Split(' ').Select(id => served.Put($"/v1/{_name}/{id}", """{"key":"A/7","n":5}""")));

        Assert.Matches("(?s)line [123] .*Nothing was written.*--append.*DELETE", await Import(content, options, code: 1));
        Assert.Equal(stored.Split(' '), await ReadIds());

        await Import(content, $"{options} --append --replace");
        Assert.Matches("0 documents stored", await Import(content, options));
    }

    [Fact]
    public async Task An_ordinary_file_is_added_to_other_documents_without_a_question()
    {
        await served.Put($"/v1/{_name}/a", "{}");

        await Import("sku,price,at\nAB-17,\"12,50\",2024-01-31T10:00:00.250Z\n", "");

        Assert.Equal(2, (await Read(_name)).Count);
    }

    [Theory]
    [InlineData("_id,n\na,2\n", "", true)]
    [InlineData("key,n\na,2\n", "--id key", true)]
    [InlineData("""[{"key":"a","n":2}]""", "--id key", true)]
    [InlineData("_id,_expiresAt,n\na,2099-01-01T01:00:00+01:00,2\n", "", true)]
    [InlineData("_id,_expiresAt,n\na,,2\n", "", false)]
    [InlineData("""[{"id":"a","document":{"n":2}}]""", "", false)]
    public async Task A_replaced_document_keeps_its_expiry_unless_the_input_states_expiries(string content, string options, bool expires)
    {
        await Import("""[{"id":"a","document":{"n":1},"expiresAt":"2099-01-01T00:00:00Z"}]""", "");

        Assert.Matches("1 replaced", await Import(content, $"{options} --replace"));
        Assert.Matches("1 were there already", await Import(content, options));

        var item = Assert.Single(await Read(_name));
        Assert.Equal(2, item.GetProperty("document").GetProperty("n").GetInt32());
        Assert.Equal(expires, item.TryGetProperty("expiresAt", out var time) && time.GetDateTimeOffset().Year == 2099);
    }

    [Fact]
    public async Task An_export_to_a_file_named_json_is_JSON()
    {
        await Import(People, "--id key");

        await Run($"export --from {_node.Url} --collection {_name} --output {_name}.json");

        var text = await File.ReadAllTextAsync(Path.Combine(served.Folder, $"{_name}.json"), Cancelled);
        Assert.Equal(3, JsonElement.Parse(text).GetArrayLength());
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
