using RestReplicas.Model.Schemas;
using static RestReplicas.Tests.Model.Schemas.SchemaText;

namespace RestReplicas.Tests.Model.Schemas;

public class SchemaRefusalTests
{
    [Theory]
    [InlineData("", "#", "not valid JSON")]
    [InlineData("""{"type":"object",}""", "#", "line 1, byte 18")]
    [InlineData("[]", "#", "A schema is a JSON object")]
    [InlineData("""{"type":"object","type":"array"}""", "#/type", "twice")]
    [InlineData("""{"properties":{"a":{"minimum":"1"}}}""", "#/properties/a/minimum", "minimum needs a number")]
    [InlineData("""{"properties":{"a":"string"}}""", "#/properties/a", "properties needs a schema")]
    [InlineData("""{"properties":{"a":{"required":true}}}""", "#/properties/a/required", "belongs to the object")]
    [InlineData("""{"type":["string","int"]}""", "#/type/1", "integer")]
    [InlineData("""{"type":[]}""", "#/type", "at least one type")]
    [InlineData("""{"exclusiveMinimum":true}""", "#/exclusiveMinimum", "a number")]
    [InlineData("""{"maximum":1e9999999999999999999}""", "#/maximum", "exponent")]
    [InlineData("""{"multipleOf":0}""", "#/multipleOf", "above 0")]
    [InlineData("""{"minLength":-1}""", "#/minLength", "not negative")]
    [InlineData("""{"maxItems":1.5}""", "#/maxItems", "an integer")]
    [InlineData("""{"uniqueItems":"yes"}""", "#/uniqueItems", "true or false")]
    [InlineData("""{"anyOf":[]}""", "#/anyOf", "at least one schema")]
    [InlineData("""{"items":[{}]}""", "#/items", "prefixItems")]
    [InlineData("""{"additionalItems":false}""", "#/additionalItems", "not part of draft 2020-12")]
    [InlineData($$"""{{{Draft7}},"prefixItems":[true]}""", "#/prefixItems", "not part of draft 7")]
    [InlineData("""{"$schema":"http://json-schema.org/draft-04/schema#"}""", "#/$schema", "draft/2020-12/schema")]
    [InlineData($$"""{"not":{{{Draft7}}} }""", "#/not/$schema", "another draft")]
    [InlineData("""{"$defs":{"unused":{"unevaluatedItems":false}}}""", "#/$defs/unused/unevaluatedItems", "not supported")]
    [InlineData("""{"items":{"$id":"item"}}""", "#/items/$id", "only at the root")]
    [InlineData("""{"$ref":"other.json"}""", "#/$ref", "never fetched")]
    [InlineData("""{"$ref":"#/$defs/missing"}""", "#/$ref", "not in the schema")]
    [InlineData("""{"$ref":"#/title","title":"x"}""", "#/$ref", "not to a schema")]
    [InlineData("""{"patternProperties":{"(a)\\1":true}}""", "#/patternProperties/(a)%5C1", "backtracking")]
    public void An_invalid_schema_is_refused_with_the_JSON_pointer_and_the_reason(string schema, string place, string reason)
    {
        var error = Refusal(schema);

        Assert.Equal(place, error.Pointer);
        Assert.Contains(reason, error.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"$ref":"#"}""")]
    [InlineData("""{"allOf":[{"$ref":"#"}]}""")]
    [InlineData("""{"anyOf":[true,{"$ref":"#"}]}""")]
    [InlineData("""{"oneOf":[{"$ref":"#/oneOf/1"},{"$ref":"#/oneOf/0"}]}""")]
    [InlineData("""{"not":{"$ref":"#"}}""")]
    [InlineData("""{"if":{"$ref":"#"}}""")]
    [InlineData("""{"if":true,"then":{"$ref":"#"}}""")]
    [InlineData("""{"if":true,"else":{"$ref":"#"}}""")]
    [InlineData("""{"dependentSchemas":{"a":{"$ref":"#"}}}""")]
    [InlineData("""{"dependencies":{"a":{"$ref":"#"}}}""")]
    [InlineData("""{"items":{"$ref":"#/$defs/a"},"$defs":{"a":{"$ref":"#/$defs/b"},"b":{"$ref":"#/$defs/a"}}}""")]
    public void A_schema_whose_references_loop_without_entering_a_nested_value_is_refused(string schema) =>
        Assert.Contains("refers to itself", Refusal(schema).Detail, StringComparison.Ordinal);

    [Fact]
    public void A_schema_that_is_not_UTF_8_is_refused()
    {
        Assert.Null(CompiledSchema.Compile(new byte[] { (byte)'"', 0xFF, (byte)'"' }, out var error));
        Assert.Contains("UTF-8", error!.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Unknown_keywords_are_listed_once_and_field_names_are_not_mistaken_for_keywords()
    {
        var schema = Compile("""{"requierd":["a"],"title":"x","properties":{"a":{"x-order":1,"requierd":[]}},"default":{"b":1}}""");

        Assert.Equal(["requierd", "x-order"], schema.UnknownKeywords);
    }

    [Fact]
    public void Schema_formats_that_are_not_validated_are_reported_as_unknown_keywords() =>
        Assert.Equal(["format datetime"], Compile("""{"format":"datetime","items":{"format":"date"}}""").UnknownKeywords);

    [Fact]
    public void A_title_keyword_whose_value_is_an_object_is_refused()
    {
        Assert.Null(RestReplicas.Model.Schemas.CompiledSchema.Compile("""{"title":{"type":"string"}}"""u8.ToArray(), out var error));
        Assert.Equal("#/title", error!.Pointer);
    }

    [Fact]
    public void Keywords_that_draft_7_ignores_next_to_a_ref_are_listed_as_unknown() =>
        Assert.Equal(
            ["maxItems beside $ref"],
            Compile($$"""{{{Draft7}},"items":{"$ref":"#","maxItems":1,"title":"x"} }""").UnknownKeywords);

    [Fact]
    public void At_most_20_unknown_schema_keywords_are_listed_and_long_names_are_truncated()
    {
        var unknown = Compile($"{{{Join(100, number => $"\"{number}{Repeat("é", 1000)}\":1")}}}").UnknownKeywords;

        Assert.Equal(20, unknown.Count);
        Assert.All(unknown, keyword => Assert.Matches(@"^\d+é{20,30}…$", keyword));
    }
}
