using RestReplicas.Operations.Export;
using RestReplicas.Operations.Import;

namespace RestReplicas.CommandLine.Tests.Import;

/// <summary><c>import</c> and <c>export</c> with unique indexes and schemas, on a real cluster.</summary>
[Collection(ToolCommands.Name)]
[Tier(Tier.Full)]
public sealed class ImportConstraintTests(ServedCluster served) : FolderTest
{
    private const string Unique = """{"index":{"name":"n","paths":["n"],"unique":true}}""";
    private const string NeedsN = """{"index":{"name":"_schema","schema":{"required":["n"]}}}""";
    private const string NeedsM = """{"index":{"name":"_schema","schema":{"required":["m"]}}}""";

    private readonly string _name = $"ruled{Guid.NewGuid():N}";

    private string Input => Path.Combine(Folder, "input.ndjson");

    [Fact]
    public async Task An_export_round_trips_even_with_documents_that_violate_its_schema()
    {
        string[] lines =
        [
            """{"index":{"name":"by-both","paths":["m","n"]}}""",
            """{"index":{"name":"email","paths":["email"],"unique":true,"ignoreCase":true,"where":"status[ne]=gone"}}""",
            NeedsN,
            Line("a", """{"email":"a@example.com"}"""),
            Line("b", """{"email":"A@example.com","status":"gone","n":1}"""),
        ];
        await Import(lines);
        await Import(lines);
        Assert.Equal(lines, await Export());

        // Emptying keeps the schema. The advice is to delete it.
        await Delete("?all=true");
        Assert.Contains($"/v1/{_name}/_schema'", await Import(lines, code: 2), StringComparison.Ordinal);
        await Delete("/_schema");
        await Import(lines);
        Assert.Equal(lines, await Export());
    }

    [Fact]
    public async Task An_export_round_trips_with_a_JSON_filter_and_with_paths_into_arrays()
    {
        string[] lines =
        [
            """{"index":{"name":"by-name","path":"name[folded]"}}""",
            """{"index":{"name":"by-sku","path":"lines[].sku"}}""",
            """{"index":{"name":"code","paths":["variants[].code"],"unique":true,"filter":{"$or":[{"a\\.b":"Ä"},{"n":{"$gte":1.50}}]}}}""",
            """{"index":{"name":"login","paths":["email"],"unique":true,"ignoreCase":true,"filter":{"deletedAt":null}}}""",
            Line("a", """{"email":"a@example.com","n":2,"variants":[{"code":1}]}"""),
            Line("b", """{"email":"A@example.com","deletedAt":"2026-12-22","n":1,"variants":[{"code":1}]}"""),
        ];
        await Import(lines);
        await Import(await Export());
        Assert.Equal(lines, await Export());

        string[] duplicates =
        [
            Line("c", """{"email":"A@example.com","deletedAt":null}"""),
            Line("d", """{"a.b":"Ä","variants":[{"code":2},{"code":1}]}"""),
        ];
        await Import(duplicates, code: 2);
        Assert.Equal(lines, await Export());
    }

    /// <summary>With IMPORT_LINES=100000 in the environment, so many.</summary>
    [Fact]
    public async Task Lines_that_violate_constraints_are_saved_with_their_reasons_and_the_rest_is_imported()
    {
        var count = int.Parse(Environment.GetEnvironmentVariable("IMPORT_LINES") ?? "200", CultureInfo.InvariantCulture);
        await Import([Unique, NeedsN, Line("holder", -1)]);
        var lines = Enumerable.Range(0, count).Select(i => (i % 4) switch
        {
            0 => $$"""{"id":"d{{i:d6}}","document":{"n":-1},"expiresAt":"2099-12-31T12:00:00.000Z"}""",
            1 => Line($"d{i:d6}", "{}"),
            _ => Line($"d{i:d6}", i),
        }).ToList();

        Assert.Contains("input.refused.txt", await Import(lines, code: 2), StringComparison.Ordinal);

        Assert.Equal([Unique, NeedsN, .. lines.Where((_, i) => i % 4 > 1), Line("holder", -1)], await Export());
        var refused = await File.ReadAllLinesAsync(Path.Combine(Folder, "input.refused.ndjson"), Cancelled);
        var reasons = await File.ReadAllLinesAsync(Path.Combine(Folder, "input.refused.txt"), Cancelled);
        Assert.Equal([count / 2, count / 2], [refused.Length, reasons.Length]);
        foreach (var (line, reason) in refused.Zip(reasons))
        {
            var i = int.Parse(JsonElement.Parse(line).GetProperty("id").GetString()![1..], CultureInfo.InvariantCulture);
            var why = i % 4 == 0 ? "holder has the same value in the unique index n" : "it does not fit the schema. At #";
            Assert.Equal($"{{\"collection\":\"{_name}\",{lines[i][1..]}", line);
            Assert.StartsWith($"line {i + 1}: {_name}/d{i:d6}: {why}", reason, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Import_splits_a_batch_with_too_many_unique_values_and_refuses_only_a_document_over_the_limit()
    {
        const string Each = """{"index":{"name":"n","paths":["n[]"],"unique":true}}""";
        await Import([Each]);
        List<string> fitting = [.. Enumerable.Range(10, 12).Select(i => Values($"d{i}", i * 1000, 1000))];

        await Import([.. fitting, Values("overfull", 0, 1001)], code: 2);

        Assert.Equal([Each, .. fitting], await Export());

        static string Values(string id, int first, int count) =>
            Line(id, $"{{\"n\":[{string.Join(',', Enumerable.Range(first, count))}]}}");
    }

    [Fact]
    public async Task Import_reports_a_unique_index_that_fails_and_still_creates_the_other_indexes_and_schemas()
    {
        var said = await Import([Unique, NeedsN, Line("a", 1), Line("b", 1)], code: 2);
        Assert.Matches("unique index n .* has failed.* a and b", said);
        var exported = await Cli.Output([.. Cli.Local, "export", "--from", served.Urls[0].AbsoluteUri, "--collection", _name]);
        Assert.Contains($"The unique index n of {_name} has failed", exported, StringComparison.Ordinal);
        Assert.Contains(NeedsN, exported, StringComparison.Ordinal);

        await Import([Unique, NeedsN, Line("a", 1), Line("b", 2)], replaces: true);
        await Import([Line("c", 2)], code: 2);
    }

    [Fact]
    public async Task Import_overwrites_an_existing_schema_or_unique_index_only_with_the_replace_option()
    {
        const string OtherUnique = """{"index":{"name":"n","paths":["m"],"unique":true}}""";
        const string Removal = """{"index":{"name":"n","deleted":true}}""";
        await Import([Unique, NeedsN]);
        Assert.Matches("(?s)another schema.*another definition", await Import([OtherUnique, NeedsM], code: 2));
        await Import([Removal], code: 1);
        Assert.Equal([Unique, NeedsN], await Export());

        string[] changes = [OtherUnique, NeedsM, Line("new", """{"m":1}"""), Line("old", 1), Line("same", 1)];
        await Import([Removal, .. changes], replaces: true);
        Assert.Equal(changes, await Export());
    }

    /// <summary>The padding makes batches of a few documents, so that the values move between batches.</summary>
    [Fact]
    public async Task Import_with_the_replace_option_can_rotate_or_shift_the_values_of_a_unique_field_between_documents()
    {
        var padding = new string('x', 300_000);
        await Import([Unique, .. Enumerable.Range(10, 21).Select(i => Line($"d{i}", i))]);
        var circle = Enumerable.Range(10, 10).Select(i => Padded(i, 10 + ((i + 1) % 10)));
        var chain = Enumerable.Range(20, 10).Select(i => Padded(i, i + 1));
        List<string> changes = [Unique, .. circle, .. chain];

        await Import([.. changes, """{"id":"d30","document":null,"deleted":true}"""], replaces: true);

        Assert.True(changes.SequenceEqual(await Export()), "other documents are stored");

        string Padded(int id, int n) => Line($"d{id}", $"{{\"n\":{n},\"text\":\"{padding}\"}}");
    }

    [Fact]
    public async Task An_import_line_that_violates_a_unique_index_changes_nothing_and_later_lines_still_apply()
    {
        await Import([Unique, Line("a", 1), Line("b", 2), Line("c", 3), Line("d", 4), Line("e", 5)]);

        await Import([Line("a", 2), Line("b", 3), Line("d", 5), Line("d", 6), Line("e", 7)], code: 2, replaces: true);

        Assert.Equal([Unique, Line("a", 1), Line("b", 2), Line("c", 3), Line("d", 6), Line("e", 7)], await Export());
        Assert.Equal(2, File.ReadLines(Path.Combine(Folder, "input.refused.ndjson")).Count());
    }

    private static string Line(string id, int n) => Line(id, $"{{\"n\":{n}}}");

    private static string Line(string id, string document) => $"{{\"id\":\"{id}\",\"document\":{document}}}";

    /// <returns>What the command has printed.</returns>
    private async Task<string> Import(IEnumerable<string> lines, int code = 0, bool replaces = false)
    {
        await File.WriteAllLinesAsync(Input, lines, Cancelled);
        if (code == 0)
        {
            // This saves the start of a process.
            ImportOptions options = new([Input], served.Urls[0], _name, new(), replaces, Strict: false, DryRun: false, new(null, null));
            Assert.Equal(0, await ImportRun.Run(options));
            return "";
        }

        string[] import = ["import", Input, "--to", served.Urls[0].AbsoluteUri, "--collection", _name, $"--replace={replaces}"];
        return await Cli.Output([.. Cli.Local, .. import], code, folder: Folder);
    }

    private async Task<List<string>> Export()
    {
        var file = Path.Combine(Folder, "export.ndjson");
        Assert.Equal(0, await new ExportRun(served.Urls[0], _name, ExportFormat.Ndjson, file, new(null, null)).Run());
        return [.. await File.ReadAllLinesAsync(file, Cancelled)];
    }

    private async Task Delete(string rest)
    {
        using var store = await new RestReplicas.Operations.Connections.ClusterCredentials(null, null).Open(served.Urls[0], Cancelled);
        var parts = $"/v1/{_name}{rest}?".Split('?');
        await store.Send(new(HttpMethod.Delete, parts[0]) { Query = parts[1], IdempotencyKey = $"{Guid.NewGuid()}" }, Cancelled);
    }
}
