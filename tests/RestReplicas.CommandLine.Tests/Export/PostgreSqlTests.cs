using RestReplicas.Operations.Definitions;
using RestReplicas.Operations.Export;

namespace RestReplicas.CommandLine.Tests.Export;

/// <summary>What <c>export --format postgresql</c> writes, taken by the real one.</summary>
[Tier(Tier.Full)]
public sealed class PostgreSqlTests(PostgreSqlProcess database) : IClassFixture<PostgreSqlProcess>
{
    private static readonly DateTimeOffset Written = new(2026, 1, 31, 12, 30, 0, 123, TimeSpan.Zero);

    private readonly List<string> _warnings = [];

    [Fact]
    public async Task Random_documents_load_into_PostgreSQL_with_their_values_intact()
    {
        var seed = int.TryParse(Environment.GetEnvironmentVariable("SEED"), out var given) ? given : 1;
        var random = new Random(seed);
        var documents = Enumerable.Range(0, 300).Select(i => new ExportedDocument("Any-one", $"d{i:d3}", Encoding.UTF8.GetBytes(ExportRoundTripTests.Object(random, 0)), Written)).ToList();
        await ExportAndLoad(documents);

        var rows = (await database.Execute("""SELECT id, CASE jsonb_typeof(document) WHEN 'string' THEN document #>> '{}' ELSE document::text END FROM "Any-one" WHERE updated_at = '2026-01-31T12:30:00.123Z' AND expires_at IS NULL ORDER BY id""")).Output.Select(row => row.Split('\t', 2)).ToList();
        Assert.Equal(documents.Select(d => d.Id), rows.Select(row => row[0]));
        Assert.All(documents.Zip(rows), pair => Assert.True(
            ExportRoundTripTests.AreEqual(pair.First.Body!, Encoding.UTF8.GetBytes(pair.Second[1])), $"SEED={seed}: {Encoding.UTF8.GetString(pair.First.Body!)} became {pair.Second[1]}"));
    }

    [Fact]
    public async Task Generated_ids_load_unchanged()
    {
        var ids = GeneratedIds.Create(200);

        await ExportAndLoad([.. ids.Select(id => new ExportedDocument("ids", id, "{}"u8.ToArray()))]);

        Assert.Equal(ids, (await database.Execute("SELECT id FROM ids ORDER BY id")).Output);
    }

    [Fact]
    public async Task Documents_that_jsonb_rejects_are_stored_as_strings_with_a_warning()
    {
        string[] refused = ["""{"a":"\u0000"}""", """{"\ud800":1}""", """{"a":["\udc00\ud800"]}""", """{"a":1e999999}""", """{"a":-1E-999999999999}""", """{"a":1e-2147483648}""", $$"""{"a":{{new string('9', 200_000)}}}"""];
        string[] taken = ["""{"a":"\\u0000 \ud83d\ude00\t"}""", """{"a":1e9999}""", "{\"a\"\t:1}", string.Concat(Enumerable.Repeat("{\"a\":", 1000)) + "1" + new string('}', 1000)];
        await ExportAndLoad([.. refused.Concat(taken).Select((text, i) =>
            new ExportedDocument("odd", i.ToString("d2", CultureInfo.InvariantCulture), Encoding.UTF8.GetBytes(text)))]);

        Assert.Matches("^7 .* odd .*jsonb", Assert.Single(_warnings));
        Assert.Equal(
            refused,
            (await database.Execute("SELECT document #>> '{}' FROM odd WHERE jsonb_typeof(document) = 'string' ORDER BY id")).Output);
        Assert.Equal(["4"], (await database.Execute("SELECT count(*) FROM odd WHERE jsonb_typeof(document) = 'object'")).Output);
    }

    [Fact]
    public async Task Loading_an_incremental_export_into_PostgreSQL_replaces_and_deletes_existing_rows()
    {
        await ExportAndLoad([new("spare", "a", "{}"u8.ToArray()), new("stock", "a", "{}"u8.ToArray()), new("stock", "b", "{}"u8.ToArray()),
            new("stock", "c", "{}"u8.ToArray())]);
        await ExportAndLoad([new("spare", "a", null), new("stock", "a", null), new("stock", "b", """{"n":2}"""u8.ToArray(), Written, Written), new("stock", "d", "{}"u8.ToArray())], areChanges: true);
        Assert.Equal(
            ["b\t{\"n\": 2}\tt", "c\t{}\t", "d\t{}\t"],
            (await database.Execute("SELECT id, document, expires_at = '2026-01-31T12:30:00.123Z' FROM stock ORDER BY id")).Output);
    }

    /// <summary>As new collections have, one is called like a table of the script, and two differ only where PostgreSQL cuts names off.</summary>
    [Fact]
    public async Task Loading_an_incremental_export_creates_tables_and_indexes_for_new_collections_even_with_overlong_names()
    {
        var (one, other) = (new string('n', 63) + "1", new string('n', 63) + "2");
        await ExportAndLoad([new("old", "a", "{}"u8.ToArray()), new(one, "a", """{"n":1}"""u8.ToArray())], ("by-n", "n"));
        await ExportAndLoad([new("changes", "a", """{"n":3}"""u8.ToArray()), new(one, "a", """{"n":4}"""u8.ToArray()), new(other, "a", """{"n":5}"""u8.ToArray())], areChanges: true, ("by-n", "n"));
        await ExportAndLoad(
            [new("changes", "a", """{"n":6}"""u8.ToArray()), new("new", "a", "{}"u8.ToArray())], areChanges: true, ("by-n", "n"));

        Assert.Equal(3, _warnings.Count);
        Assert.Equal(_warnings[0], _warnings[1]);
        var tables = _warnings.Skip(1).Select(said => said.Split('"')[1]).Prepend("changes");
        Assert.Equal(
            ["6", "4", "5"],
            (await database.Execute(string.Concat(tables.Select(name => $"SELECT document->'n' FROM \"{name}\";")))).Output);
        Assert.Equal(["changes 2", "old 2"], (await database.Execute("SELECT tablename || ' ' || count(*) FROM pg_indexes WHERE tablename IN ('old', 'changes') GROUP BY tablename ORDER BY 1")).Output);
    }

    [Fact]
    public async Task Loading_an_export_creates_the_equivalent_PostgreSQL_indexes_and_skips_those_that_cannot_be_created()
    {
        var text = string.Concat(Enumerable.Range(0, 5000).Select(i => $"{i * 7919 % 10007}"));
        await ExportAndLoad(
            [new("books", "a", Encoding.UTF8.GetBytes($$$"""{"text":"{{{text}}}","by":{"it's":"Snorri"}}"""))],
            ("by-text", "text"), ("by-name", "by.it's"), ("by-time", ".updatedAt"), ("by-tag", "tags[]"));
        Assert.Equal(
            ["(((document #> '{by,it''s}'::text[])))", "(id)", "(updated_at)"],
            (await database.Execute("SELECT substring(indexdef from 'btree (.*)') FROM pg_indexes WHERE tablename = 'books' ORDER BY 1")).Output.Select(definition => definition.Replace(" COLLATE \"C\"", "", StringComparison.Ordinal)));
        Assert.Matches(@"index.* books .*tags\[\]", Assert.Single(_warnings));
    }

    [Fact]
    public async Task A_PostgreSQL_export_keeps_compound_indexes_and_reports_the_constraints_that_it_omits()
    {
        Definition[] definitions =
        [
            new Definition.Index("by-status", "status", ".updatedAt"),
            new Definition.Index("by-tag", "status", "tags[]"),
            new Definition.Index("by-sku", "lines[].sku"),
            new Definition.Index("by-name", "name[folded]"),
            new Definition.Index("email", "email") { IsUnique = true, Filter = """{"deletedAt":null}""" },
            new Definition.Index("night", "room", "nights[]") { IsUnique = true },
            new Definition.Schema("{}"),
        ];
        using var script = new MemoryStream();
        ExportWriter.Write(
            script,
            ExportFormat.PostgreSql,
            () => [new("ruled", "a", "{}"u8.ToArray())],
            [.. definitions.Select(definition => new ExportedDefinition("ruled", definition))],
            namesCollections: false,
            _warnings.Add);
        await database.Execute(Encoding.UTF8.GetString(script.ToArray()));

        var indexes = await database.Execute(
            "SELECT substring(indexdef from 'btree (.*)') FROM pg_indexes WHERE tablename = 'ruled' AND indexdef !~ 'UNIQUE' ORDER BY 1");
        Assert.Equal(["(((document #> '{email}'::text[])))", "(((document #> '{status}'::text[])), updated_at)"], indexes.Output);
        Assert.Equal(
            [
                "index of ruled on status, tags[]", "index of ruled on lines[].sku", "index of ruled on name[folded]",
                "unique index night of ruled", "schema of ruled",
            ],
            _warnings.Select(warning => warning.Split(" is not carried over")[0]["The ".Length..]));
    }

    /// <summary>The collection is empty, and gets the index between two exports.</summary>
    [Theory]
    [InlineData(null, """{"e":"a"}""", """{"e":"A"}""", true)]
    [InlineData(null, """{"e":10}""", """{"e":10.0}""", true)]
    [InlineData(null, """{"e":10}""", """{"e":"10"}""", false)]
    [InlineData(null, """{"e":"é"}""", """{"e":"É"}""", false)]
    [InlineData(null, """{"e":null}""", """{"e":null}""", false)]
    [InlineData(null, """{"e":{}}""", """{"e":{}}""", false)]
    [InlineData("""{"gone":null}""", """{"e":1}""", """{"e":1,"gone":null}""", true)]
    [InlineData("""{"gone":null}""", """{"e":1}""", """{"e":1,"gone":true}""", false)]
    [InlineData("""{"s":{"$ne":"it's off"}}""", """{"e":1}""", """{"e":1,"s":"on"}""", true)]
    [InlineData("""{"s":{"$ne":"it's off"}}""", """{"e":1}""", """{"e":1,"s":["it's off"]}""", false)]
    [InlineData("""{"$or":[{"s":{"$in":[1,2]}},{"t":{"$exists":true}}]}""", """{"e":1,"s":2}""", """{"e":1,"t":null}""", true)]
    [InlineData("""{"$or":[{"s":{"$in":[1,2]}},{"t":{"$exists":true}}]}""", """{"e":1,"s":2}""", """{"e":1,"s":3}""", false)]
    public async Task A_unique_index_refuses_the_same_duplicates(string? filter, string first, string second, bool isDuplicate)
    {
        var table = $"u{Guid.NewGuid():N}";
        var index = new Definition.Index("e", "e") { IsUnique = true, IgnoresCase = true, Filter = filter };
        await Load(new Definition.Index("plain", "e"), areChanges: false);
        await Load(index, areChanges: true);

        await database.Execute($"INSERT INTO {table} VALUES ('a', now(), null, $${first}$$)");
        await database.Execute($"INSERT INTO {table} VALUES ('b', now(), null, $${second}$$)");

        Assert.Equal([isDuplicate ? "1" : "2"], (await database.Execute($"SELECT count(*) FROM {table}")).Output);

        async Task Load(Definition definition, bool areChanges)
        {
            using var script = new MemoryStream();
            ExportWriter.Write(script, ExportFormat.PostgreSql, () => [], [new(table, definition)], false, Assert.Fail, areChanges);
            await database.Execute(Encoding.UTF8.GetString(script.ToArray()));
        }
    }

    private Task ExportAndLoad(IReadOnlyList<ExportedDocument> documents, params (string Name, string Path)[] indexes) =>
        ExportAndLoad(documents, areChanges: false, indexes);

    private async Task ExportAndLoad(
        IReadOnlyList<ExportedDocument> documents, bool areChanges, params (string Name, string Path)[] indexes)
    {
        using var script = new MemoryStream();
        var definitions = indexes.Select(i => new ExportedDefinition(documents[0].Collection, new Definition.Index(i.Name, i.Path)))
            .ToList();
        Assert.Equal(documents.Count, ExportWriter.Write(script, ExportFormat.PostgreSql, () => documents, definitions, namesCollections: false, _warnings.Add, areChanges));
        var (code, output) = await database.Execute(Encoding.UTF8.GetString(script.ToArray()));
        Assert.True(code == 0, string.Join('\n', output));
    }
}
