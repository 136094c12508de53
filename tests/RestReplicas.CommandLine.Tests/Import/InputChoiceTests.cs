using RestReplicas.Operations.Import;
using RestReplicas.Operations.Import.Input;

namespace RestReplicas.CommandLine.Tests.Import;

/// <summary>Which values become records, ids and numbers, and the questions about those choices.</summary>
public sealed class InputChoiceTests
{
    [Theory]
    [InlineData("""{"data":{"users":[{"n":1},{"n":2}]}}""", "data.users")]
    [InlineData("""{"data":{"users":{"u1":{"n":1},"u2":{"n":2}}}}""", "data.users")]
    [InlineData("""{"users":{"u1":{"n":1},"u2":{"n":2}},"count":2}""", "users")]
    [InlineData("""{"users":[null,{"n":1},{"n":2}]}""", "users")]
    [InlineData("""{"x":{"b":{"c":[7]}},"a":{"x":{"c":[7]},"b":{"d":[7],"c":[{"n":1},null,{"n":2}]},"c":7},"b":7}""", "a.b.c")]
    [InlineData("""{"u1":{"n":1},"u2":{"n":2}}""", ".")]
    public void An_object_that_may_wrap_records_gets_a_question_with_their_path(string json, string path)
    {
        Assert.Matches($"--records {path}  has 2(.|\n)*--records none", ImportReader.ErrorMessage("x.json", json));
        Assert.Equal(["""{"n":1}""", """{"n":2}"""], ImportReader.Documents("x.json", json, new() { Records = path }));
        Assert.Equal([json], ImportReader.Documents("x.json", json, new() { Records = "none" }));
    }

    [Fact]
    public void An_object_with_nested_objects_is_one_document_without_a_question()
    {
        const string Json = """{"name":"Ann","address":{"geo":{"lat":1}},"tags":["a"]}""";

        Assert.Equal([Json], ImportReader.Documents("x.json", Json));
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
    public void A_path_that_would_have_no_effect_is_refused(string json) =>
        Assert.Contains("Leave it out", ImportReader.ErrorMessage("x.json", json, new() { Records = "a.b" }), StringComparison.Ordinal);

    [Theory]
    [InlineData("ann@example.org", "ann@example.org")]
    [InlineData("_k7Rw2Zp", "_k7Rw2Zp")]
    [InlineData(".a:|+='~", ".a:|+='~")]
    [InlineData("..", "~2E.")]
    [InlineData("_find", "~5Ffind")]
    [InlineData("a@b/é", "a~40b~2F~C3~A9")]
    public void Only_an_id_that_is_not_valid_is_escaped(string given, string id) =>
        Assert.Equal(id, OnlyId(JsonSerializer.Serialize(new { id = given }), new() { Id = "id" }));

    [Fact]
    public void A_kept_id_is_not_converted_with_its_column()
    {
        var entries = ImportReader.Entries("x.csv", [.. "day,n\n31.01.2027,1\n"u8], new() { Id = "day" });

        Assert.Equal("31.01.2027", Assert.IsType<InputEntry.Document>(Assert.Single(entries)).Id);
    }

    [Fact]
    public void Half_a_surrogate_pair_only_ends_the_search_for_an_id()
    {
        var suggestion = new IdSuggestion();

        suggestion.Add("""{"id":1,"user":{"name":"Ann\ud83d"}}"""u8.ToArray());

        Assert.Empty(suggestion.Show(toDelete: null));
    }

    private static string? OnlyId(string json, InputOptions options) =>
        Assert.IsType<InputEntry.Document>(Assert.Single(ImportReader.Entries("x.json", Encoding.UTF8.GetBytes(json), options))).Id;
}
