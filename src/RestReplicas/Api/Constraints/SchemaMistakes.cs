using RestReplicas.Api.Queries.Hints;
using RestReplicas.Model.Schemas;

namespace RestReplicas.Api.Constraints;

/// <summary>Finds the parts of a valid schema that do not enforce what their author means.</summary>
internal static class SchemaMistakes
{
    /// <summary>A slip in a shorter keyword often makes the name of an annotation.</summary>
    private const int MinLengthForSlip = 6;

    /// <summary>Returns the mistakes for which a new schema is refused; null if there are none.</summary>
    public static string? FindCertain(CompiledSchema schema)
    {
        List<string> mistakes = [.. schema.PatternHints, .. schema.UnknownKeywords.Select(Explain).OfType<string>()];
        return mistakes is [] ? null : string.Join(' ', mistakes);
    }

    /// <summary>Also names the other keywords without effect, which JSON Schema allows as annotations.</summary>
    public static string? FindAll(CompiledSchema schema) => StopHints.Join(
        schema.UnknownKeywords is [] ? null : $"These keywords have no effect: {string.Join(", ", schema.UnknownKeywords)}.",
        FindCertain(schema));

    private static string? Explain(string keyword)
    {
        if (keyword == "schema")
        {
            return """Nothing inside "schema" is enforced. PUT takes the schema itself; only _validate takes {"schema": …}.""";
        }

        var meant = CompiledSchema.Rules.FirstOrDefault(rule => Spelling.PlainName(rule) == Spelling.PlainName(keyword)
            || (rule.Length >= MinLengthForSlip && Spelling.DiffersByOneSlip(keyword, rule)));
        return meant is null ? null : $"There is no keyword {keyword}. Write {meant}, or x-{keyword} for an annotation.";
    }
}
