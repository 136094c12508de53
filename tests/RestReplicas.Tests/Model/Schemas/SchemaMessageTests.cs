using RestReplicas.Model.Schemas;
using static RestReplicas.Tests.Model.Schemas.SchemaText;

namespace RestReplicas.Tests.Model.Schemas;

public class SchemaMessageTests
{
    private const string Shapes = """
        {"oneOf":[{"$ref":"#/$defs/circle"},{"$ref":"#/$defs/square"}],"$defs":{
          "circle":{"type":"object","properties":{"radius":{"type":"number"},"kind":{"const":"circle"}},"required":["kind","radius"]},
          "square":{"type":"object","properties":{"kind":{"const":"square"}},"required":["kind","side","angle"]}}}
        """;

    private const string NullableDate = """{"anyOf":[{"type":"string","format":"date"},{"type":"null"}]}""";

    [Theory]
    [InlineData("""{"items":{"type":["string","null"]}}""", """["a",1]""", "#/1: The value must be a string or null, but is a number.")]
    [InlineData("""{"type":"integer"}""", "1.5", "#: The value must be an integer, but has a fraction.")]
    [InlineData("""{"enum":["a",1,null]}""", "2", "#: The value must be \"a\", 1 or null.")]
    [InlineData("""{"exclusiveMaximum":1e3}""", "1000", "#: The number must be less than 1e3.")]
    [InlineData("""{"maxLength":1}""", "\"😀😀\"", "#: The string must have at most 1 character, but has 2.")]
    [InlineData("""{"minItems":2}""", "[1]", "#: The array must have at least 2 items, but has 1.")]
    [InlineData("""{"uniqueItems":true}""", "[1,2,1.0]", "#: The items must be unique, but those at the indexes 0 and 2 are equal.")]
    [InlineData("""{"required":["a","b"]}""", """{"a":1}""", "#: The field \"b\" is required.")]
    [InlineData("""{"dependentRequired":{"a":["b"]}}""", """{"a":1}""", "#: The field \"b\" is required if \"a\" is present.")]
    [InlineData(
        """{"additionalProperties":false}""",
        """{"a/~ é":1}""",
        "#/a~1~0%20%C3%A9: The schema does not allow the field \"a/~ é\".")]
    [InlineData(
        """{"propertyNames":{"pattern":"^a"}}""",
        """{"b":1}""",
        "#/b: The field's name is not allowed. The string must match the pattern ^a")]
    [InlineData(NullableDate, "1", "#: The value must be a string or null, but is a number.")]
    [InlineData(NullableDate, "\"today\"", "#: The string must be a date such as 2030-12-31.")]
    [InlineData("""{"anyOf":[{"const":"a"},{"const":"b"}]}""", "\"c\"", "#: The value must be \"a\" or \"b\".")]
    [InlineData(Shapes, """{"radius":"1","kind":"circle"}""", "#/radius: The value must be a number, but is a string.")]
    [InlineData(Shapes, """{"kind":"line"}""", "#/kind: The value must be \"circle\" or \"square\".")]
    [InlineData(
        Shapes,
        """{"radius":1}""",
        "#: The value fits no alternative of oneOf. The next errors are those of the closest one.",
        "#: The field \"kind\" is required.")]
    [InlineData(
        """{"oneOf":[{},false,{}]}""",
        "1",
        "#: The value must fit only one alternative of oneOf, but fits those at the indexes 0 and 2.")]
    public void A_validation_error_has_the_JSON_pointer_and_the_reason(string schema, string document, params string[] expected) =>
        Assert.Equal(expected, Compile(schema).Errors(document).Select(error => $"{error.Pointer}: {error.Detail}"));

    [Fact]
    public void Only_the_first_ten_validation_errors_are_returned()
    {
        var schema = Compile("""{"properties":{"nights":{"items":{"format":"date"}}}}""");

        var errors = schema.Errors($$"""{"nights":[{{Join(50, _ => "\"x\"")}}]}""");

        Assert.Equal(Enumerable.Range(0, 10).Select(index => $"#/nights/{index}"), errors.Select(error => error.Pointer));
    }

    [Fact]
    public void Validation_errors_stay_short_for_very_long_field_names_and_values()
    {
        var text = Repeat("x", 5_000);
        var schema = Compile($$"""{"items":{"additionalProperties":false,"enum":[{{Join(100, number => $"\"{number}{text}\"")}}]} }""");

        var errors = schema.Errors($$"""[{"{{text}}":"{{text}}"}]""");

        Assert.Equal(["#/0", "#/0"], errors.Select(error => error.Pointer));
        Assert.All(errors, error => Assert.InRange(error.Detail.Length, 1, 800));
    }

    [Fact]
    public void Validation_either_returns_all_errors_or_reports_TooCostly_whatever_its_work_budget()
    {
        var schema = Compile($$"""{"items":{{Shapes.Replace("#/", "#/items/", StringComparison.Ordinal)}},"not":{"uniqueItems":true} }""");
        const string Document = """[{"kind":"circle","radius":1},{"radius":1},{"kind":"line"}]""";
        var expected = schema.Errors(Document);

        var results = Enumerable.Range(0, 2_000).Select(step => schema.Validate(Document, budget: step * 23)).ToList();

        Assert.IsType<ValidationResult.TooCostly>(results[0]);
        Assert.IsType<ValidationResult.Invalid>(results[^1]);
        Assert.All(
            results.SkipWhile(result => result is ValidationResult.TooCostly),
            result => Assert.Equal(expected, Assert.IsType<ValidationResult.Invalid>(result).Errors));
    }
}
