using RestReplicas.Operations.Definitions;
using RestReplicas.Operations.Export;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.CommandLine.Tests.Export;

/// <summary>Indexes and schemas in the files of <c>export</c>.</summary>
public sealed class DefinitionFormatTests
{
    private static readonly Definition[] Definitions =
    [
        new Definition.Index("by-status", "status", "a,b;=1"),
        new Definition.Index("email", "email") { IsUnique = true, IgnoresCase = true },
        new Definition.Index("night", "room", "nights[]") { IsUnique = true, Where = "status[ne]=\"ö\"&n[in]=1,2" },
        new Definition.Index("login", "lines[].sku")
        {
            IsUnique = true,
            Filter = """{"deletedAt":null,"$or":[{"n":{"$gte":1.50}},{"owner":{"$eq":{"$oid":"64b1 ö"}}}]}""",
        },
        new Definition.Schema("{\"properties\":{\"a\":{\"pattern\":\"^(a|-|_x0041_)\\\\d\uffff\u202e$\",\"maximum\":1.50}}}"),
    ];

    [Theory]
    [InlineData("ndjson")]
    [InlineData("json")]
    public void Indexes_and_schemas_round_trip_through_JSON(string format)
    {
        var file = Write(Enum.Parse<ExportFormat>(format, ignoreCase: true));
        var entries = ImportReader.Entries($"export.{format}", file);

        Assert.Equal(Definitions.Length + 1, entries.Count);
        Assert.Equal("a", Assert.IsType<InputEntry.Document>(entries[^1]).Id);
        Assert.All(Definitions.Zip(entries), pair =>
        {
            var read = Assert.IsType<InputEntry.Defined>(pair.Second).Definition.ToJson();
            Assert.True(JsonElement.DeepEquals(JsonElement.Parse(pair.First.ToJson()), JsonElement.Parse(read)), read);
        });
    }

    [Theory]
    [InlineData("csv")]
    [InlineData("xlsx")]
    public void A_table_has_only_documents_and_the_export_names_what_it_lacks(string format)
    {
        var warnings = new List<string>();

        var entries = ImportReader.Entries($"export.{format}", Write(Enum.Parse<ExportFormat>(format, ignoreCase: true), warnings.Add));

        Assert.IsType<InputEntry.Document>(Assert.Single(entries));
        Assert.Matches("only documents.* index by-status, unique index email, .*schema.*--format ndjson", Assert.Single(warnings));
    }

    [Fact]
    public void A_table_of_release_2555_is_read_with_its_indexes()
    {
        const string Table = """"
            _id,n
            "_index {""name"":""by-n"",""path"":""n""}",
            "_index {""name"":""_schema"",""schema"":{}}",
            a,12345678901234567890
            """";

        var entries = ImportReader.Entries("export.csv", Encoding.UTF8.GetBytes(Table));

        Assert.Equal(["by-n", "_schema"], entries.OfType<InputEntry.Defined>().Select(entry => entry.Definition.Name));
        Assert.Equal("""{"n":12345678901234567890}"""u8, Assert.IsType<InputEntry.Document>(entries[^1]).Body.Span);
    }

    [Theory]
    [InlineData("""{"name":"a","path":"a","sparse":true}""")]
    [InlineData("""{"name":"a","path":"a","unique":"yes"}""")]
    [InlineData("""{"name":"a","paths":"a"}""")]
    [InlineData("""{"name":"a","paths":["a"],"unique":true,"filter":"n=1"}""")]
    [InlineData("""{"name":"../a","path":"a"}""")]
    [InlineData("""{"name":"a","deleted":false}""")]
    [InlineData("""{"name":"a"}""")]
    [InlineData("""{"path":"a"}""")]
    public void Import_reports_an_invalid_or_unknown_index_definition_as_a_broken_line(string definition)
    {
        var entries = ImportReader.Entries("export.ndjson", Encoding.UTF8.GetBytes($"{{\"index\":{definition}}}\n"));
        Assert.IsType<InputEntry.Broken>(Assert.Single(entries));
    }

    private static byte[] Write(ExportFormat format, Action<string>? warn = null)
    {
        using var output = new MemoryStream();
        List<ExportedDefinition> definitions = [.. Definitions.Select(definition => new ExportedDefinition("c", definition))];
        ExportedDocument document = new("c", "a", """{"n":1}"""u8.ToArray());
        ExportWriter.Write(output, format, () => [document], definitions, namesCollections: false, warn ?? Assert.Fail);
        return output.ToArray();
    }
}
