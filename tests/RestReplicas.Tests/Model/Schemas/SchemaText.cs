using RestReplicas.Model.Schemas;

namespace RestReplicas.Tests.Model.Schemas;

/// <summary>Compiles and validates texts.</summary>
internal static class SchemaText
{
    public const string Draft7 = "\"$schema\":\"http://json-schema.org/draft-07/schema#\"";

    public static CompiledSchema Compile(string schema)
    {
        var compiled = CompiledSchema.Compile(Encoding.UTF8.GetBytes(schema), out var error);
        return compiled ?? throw new InvalidOperationException($"{error} in {schema[..Math.Min(schema.Length, 500)]}");
    }

    public static SchemaError Refusal(string schema)
    {
        Assert.Null(CompiledSchema.Compile(Encoding.UTF8.GetBytes(schema), out var error));
        return error!;
    }

    public static ValidationResult Validate(this CompiledSchema schema, string document, long budget = CompiledSchema.DefaultBudget) =>
        schema.Validate(Encoding.UTF8.GetBytes(document), new(budget));

    /// <summary>Fails if there is no answer, or if a document is invalid without a reason.</summary>
    public static bool Accepts(this CompiledSchema schema, string document) => schema.Errors(document).Count == 0;

    public static IReadOnlyList<SchemaError> Errors(this CompiledSchema schema, string document)
    {
        var result = schema.Validate(document);
        if (result is ValidationResult.Valid)
        {
            return [];
        }

        var errors = Assert.IsType<ValidationResult.Invalid>(result).Errors;
        Assert.InRange(errors.Count, 1, 10);
        Assert.DoesNotContain("takes too long", errors[0].Detail, StringComparison.Ordinal);
        return errors;
    }

    /// <summary>Returns the parts for the numbers from 0, separated by commas.</summary>
    public static string Join(int count, Func<int, string> part) => string.Join(',', Enumerable.Range(0, count).Select(part));

    public static string Repeat(string text, int count) => new StringBuilder().Insert(0, text, count).ToString();
}
