using RestReplicas.Model.Json;
using RestReplicas.Model.RegularExpressions;

namespace RestReplicas.Model.Schemas.Keywords;

/// <summary><c>pattern</c>.</summary>
internal sealed class PatternKeyword(Pattern pattern) : Assertion(JsonTypes.String)
{
    protected override bool Holds(Evaluation run, int value) => run.Matches(pattern, value);

    protected override string Describe(Evaluation run, int value) => $"The string must match the pattern {pattern.Excerpt}";
}
