using RestReplicas.Tests.ReferenceModel.Generated;
using static RestReplicas.Tests.ReferenceModel.Naive.NaiveValues;

namespace RestReplicas.Tests.ReferenceModel.Naive;

// Filters in URLs. They have the operators of JSON filters and their rules for arrays, but their values have no type.
internal sealed partial class NaiveFilter
{
    private const string Elements = "[]";

    private static readonly ConcurrentDictionary<string, JsonElement> Literals = [];

    public bool Matches(JsonElement document, UrlCondition condition) => condition switch
    {
        { Path: ['[', .. var paths, ']'] } => paths.Split(',').Any(path => Matches(document, condition with { Path = path })),
        { Operator: "ne" } => !Matches(document, condition with { Operator = "eq" }),
        { Operator: "exists", Value: "false" } => !Matches(document, condition with { Value = "true" }),
        _ => CandidatesOf(document, condition).Any(value => PassesInUrl(value, condition.Operator, condition.Value)),
    };

    /// <summary>Returns no missing values. Only <c>contains</c>, and a position inside each element, depend on <c>[]</c>.</summary>
    private IEnumerable<JsonElement> CandidatesOf(JsonElement document, UrlCondition condition)
    {
        var isSearch = condition.Operator == "contains";
        var searchesElements = isSearch && condition.Path.EndsWith(Elements, StringComparison.Ordinal);
        var expands = !isSearch || searchesElements;
        var found = condition.Path.Split($"{Elements}.") is [var array, [>= '0' and <= '9', ..] position]
            ? ElementsOf(At(document, array)).SelectMany(element => Walk(At(element, position), [], expands))
            : Walk(document, NamesOf(condition.Path), expands);
        var present = found.Where(value => value.ValueKind != JsonValueKind.Undefined);
        return present.Where(value => !searchesElements || value.ValueKind == JsonValueKind.String);
    }

    private static IEnumerable<JsonElement> ElementsOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Undefined => [],
        JsonValueKind.Array => value.EnumerateArray(),
        _ => [value],
    };

    private static JsonElement StringOf(string text) => JsonSerializer.SerializeToElement(text);

    /// <summary>Returns the text as JSON if it is valid, and otherwise as a string.</summary>
    public static JsonElement LiteralOf(string text) => Literals.GetOrAdd(text, _ =>
    {
        try
        {
            return JsonElement.Parse(text);
        }
        catch (JsonException)
        {
            return StringOf(text);
        }
    });

    private bool PassesInUrl(JsonElement value, string name, string text) => name switch
    {
        "exists" => true,
        "eq" => Passes(value, "$eq", StringOf(text), default) || Passes(value, "$eq", LiteralOf(text), default),
        "in" => text.Split(',').Any(one => PassesInUrl(value, "eq", one)),
        "contains" when value.ValueKind == JsonValueKind.Array => value.EnumerateArray().Any(one => PassesInUrl(one, "eq", text)),
        "contains" => value.ValueKind == JsonValueKind.String && value.GetString()!.Contains(text, StringComparison.Ordinal),
        "like" or "prefix" => Passes(value, $"${name}", StringOf(text), default),
        _ => Passes(value, $"${name}", LiteralOf(text), default),
    };
}
