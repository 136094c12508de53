using RestReplicas.Operations.Import;
using RestReplicas.Operations.Import.Cells;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.CommandLine.Tests.Import;

/// <summary>Which values become records, ids and numbers, and the warnings about those choices.</summary>
public sealed class InputChoiceTests
{
    [Theory]
    [InlineData("""{"data":{"users":[{"n":1},{"n":2}]}}""", "data.users")]
    [InlineData("""{"data":{"users":{"u1":{"n":1},"u2":{"n":2}}}}""", "data.users")]
    [InlineData("""{"users":{"u1":{"n":1},"u2":{"n":2}},"count":2}""", "users")]
    [InlineData("""{"users":[null,{"n":1},{"n":2}]}""", "users")]
    [InlineData("""{"x":{"b":{"c":[7]}},"a":{"x":{"c":[7]},"b":{"d":[7],"c":[{"n":1},null,{"n":2}]},"c":7},"b":7}""", "a.b.c")]
    public void Wrapped_records_stay_one_document_and_the_warning_names_their_path(string json, string path)
    {
        Assert.Single(ImportReader.Documents("x.json", json));
        Assert.Contains($"--records {path}, each of the 2 ", ImportReader.Warnings("x.json", json), StringComparison.Ordinal);
        Assert.Equal(["""{"n":1}""", """{"n":2}"""], ImportReader.Documents("x.json", json, new() { Records = path }));
        Assert.Empty(ImportReader.Warnings("x.json", json, new() { Records = path }));
    }

    [Theory]
    [InlineData("""{"a":{"b":[{"c":{"d":"path"}}]}}""", "path")]
    [InlineData("""{"a":{"b":[{"c":{"d":"path"},"c.d":"field"}]}}""", "field")]
    [InlineData("""{"a":{"b":[{"c":{"d":"path"}}]},"a.b":[{"c":{"d":7}}]}""", "7")]
    public void A_field_with_the_whole_name_wins_over_a_path(string json, string id) =>
        Assert.Equal(id, OnlyId(json, new() { Records = "a.b", Id = "c.d" }));

    [Theory]
    [InlineData("""{"a":{"b":[{}]}} {"a":{"b":[{}]}}""")]
    [InlineData("""[{"a":{"b":[{}]}},{"a":{"b":[{}]}}]""")]
    public void A_path_without_effect_changes_no_document_and_gets_a_warning(string json)
    {
        Assert.Equal(ImportReader.Documents("x.json", json), ImportReader.Documents("x.json", json, new() { Records = "a.b" }));
        Assert.Contains("no effect", ImportReader.Warnings("x.json", json, new() { Records = "a.b" }), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ann@example.org", "ann~40example.org", true)]
    [InlineData("_k7Rw2Zp", "~5Fk7Rw2Zp", true)]
    [InlineData(".a:|+='~", "~2Ea~3A~7C~2B~3D~27~7E", true)]
    [InlineData(".a_-", ".a_-", true)]
    [InlineData("..", "~2E.", false)]
    [InlineData("_find", "~5Ffind", false)]
    [InlineData("a@b/é", "a~40b~2F~C3~A9", false)]
    public void Ids_are_escaped_as_in_release_2089_unless_valid_ones_are_kept(string given, string escaped, bool isValid)
    {
        var json = JsonSerializer.Serialize(new { id = given });

        Assert.Equal(escaped, OnlyId(json, new() { Id = "id" }));
        Assert.Equal(isValid ? given : escaped, OnlyId(json, new() { Id = "id", KeepIds = true }));
    }

    [Fact]
    public void A_kept_id_is_not_converted_with_its_column()
    {
        var entries = ImportReader.Entries("x.csv", [.. "day,n\n31.01.2027,1\n"u8], new() { Id = "day", KeepIds = true });

        Assert.Equal("31.01.2027", Assert.IsType<InputEntry.Document>(Assert.Single(entries)).Id);
    }

    [Fact]
    public void Half_a_surrogate_pair_only_ends_the_search_for_an_id()
    {
        var suggestion = new IdSuggestion();

        suggestion.Add("""{"id":1,"user":{"name":"Ann\ud83d"}}"""u8.ToArray());

        Assert.Empty(suggestion.Show(toDelete: null));
    }

    [Fact]
    public void A_decimal_comma_among_decimal_points_is_read_with_a_warning()
    {
        const string Table = "floors,price\n1,1.5\n\"2,4\",2.25\n7,9.5\n";

        Assert.Equal("""{"floors":2.4,"price":2.25}""", ImportReader.Documents("x.csv", Table)[1]);
        Assert.Matches(@"'2,4' \(line 3\) is read as 2\.4\. .*--type floors=text", ImportReader.Warnings("x.csv", Table));
        var stated = new Dictionary<string, ColumnKind> { ["Floors"] = ColumnKind.Number };
        Assert.Empty(ImportReader.Warnings("x.csv", Table, new() { Types = stated }));
        Assert.Empty(ImportReader.Warnings("x.csv", "floors;price\n1;1,5\n2,4;2,25\n"));
    }

    private static string? OnlyId(string json, InputOptions options) =>
        Assert.IsType<InputEntry.Document>(Assert.Single(ImportReader.Entries("x.json", Encoding.UTF8.GetBytes(json), options))).Id;
}
