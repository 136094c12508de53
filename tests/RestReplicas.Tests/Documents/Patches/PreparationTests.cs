namespace RestReplicas.Tests.Documents.Patches;

/// <summary>The operation <c>fill</c>, and the parts of an update that come before its operators.</summary>
public sealed class PreparationTests
{
    private const string FillCredits = """{"op":"fill","path":"/credits","from":"/Credits","value":100}""";

    [Theory]
    [InlineData("{}", """{"credits":100}""")]
    [InlineData("""{"credits":5}""", """{"credits":5}""")]
    [InlineData("""{"credits":null}""", """{"credits":null}""")]
    [InlineData("""{"Credits":5.0}""", """{"credits":5.0}""")]
    [InlineData("""{"Credits":7,"credits":5}""", """{"Credits":7,"credits":5}""")]
    public void A_fill_changes_only_a_missing_field(string document, string expected) =>
        Assert.Equal(expected, Patched.Apply(document, $"[{FillCredits}]").Result);

    [Theory]
    [InlineData("""{"a":[{"b":null}]}""", """{"a":[{}]}""")]
    [InlineData("""{"a":[{"B":null}]}""", """{"a":[{}]}""")]
    [InlineData("""{"a":[{"b":0}]}""", """{"a":[{"b":0}]}""")]
    [InlineData("""{"a":[]}""", """{"a":[]}""")]
    [InlineData("""{"a":[7]}""", """{"a":[7]}""")]
    [InlineData("{}", "{}")]
    public void A_fill_drops_a_null_on_request_and_creates_no_object(string document, string expected) =>
        Assert.Equal(expected, Patched.Apply(document, """[{"op":"fill","path":"/a/0/b","from":"/a/0/B","dropNull":true}]""").Result);

    [Fact]
    public void The_operators_and_the_requirements_see_the_filled_document()
    {
        const string Update = $$$"""
            {"$inc":{"credits":-1},"$require":[{},{"a":{"$exists":false},"credits":{"$gte":1}}],"$fill":[{{{FillCredits}}}]}
            """;

        Assert.Equal("""{"credits":99}""", Updated.Try("{}", Update).Result);
        Assert.Equal("$require/1", Updated.Try("""{"Credits":0}""", Update).Fault!.Target);
    }

    [Fact]
    public void A_filter_on_elements_sees_a_filled_array()
    {
        const string Update = """{"$fill":[{"op":"fill","path":"/a/0/n","value":1}],"$pull":{"a":{"n":1}}}""";

        Assert.Equal("""{"a":[{"n":2}]}""", Updated.Try("""{"a":[{},{"n":2}]}""", Update).Result);
    }

    [Fact]
    public void Only_a_new_document_begins_with_the_initial_one_and_it_gets_no_fills()
    {
        const string Update = $$$"""{"$initial":{"$type":"a","name":"","n":7},"$fill":[{{{FillCredits}}}],"$inc":{"n":1}}""";

        Assert.Equal("""{"$type":"a","name":"tea","n":8}""", Updated.Try(document: null, Update, """{"name":"tea"}""").Result);
        Assert.Equal("""{"credits":100,"n":1}""", Updated.Try("{}", Update).Result);
    }

    [Theory]
    [InlineData("""{"$fill":{}}""", "$fill takes an array")]
    [InlineData("""{"$fill":[{"op":"remove","path":"/a"}]}""", "$fill takes an array")]
    [InlineData("""{"$fill":[{"op":"fill","path":"/a","from":"/b/a"}]}""", "of the same object")]
    [InlineData("""{"$fill":[{"op":"fill","path":"/a","dropNull":1}]}""", "true or false")]
    [InlineData("""{"$fill":[{"op":"fill","path":"/a","vaule":1}]}""", "needs a 'value'")]
    [InlineData("""{"$require":{}}""", "$require takes an array")]
    [InlineData("""{"$require":[{".version":"1.1"}]}""", "only the fields")]
    [InlineData("""{"$initial":[]}""", "$initial takes a document")]
    public void A_malformed_preparation_is_refused(string update, string detail) =>
        Assert.Contains(detail, Updated.Read(update).Fault!.Detail, StringComparison.Ordinal);
}
