using RestReplicas.Tests.ReferenceModel.Generated;
using static RestReplicas.Tests.ReferenceModel.Naive.NaiveValues;

namespace RestReplicas.Tests.ReferenceModel.Naive;

// Filters in URLs. They have the operators of JSON filters, but their values have no type, and only [] in a path enters an array.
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

    /// <summary>Returns no missing values. A value that is no array counts as its only element.</summary>
    private static IEnumerable<JsonElement> CandidatesOf(JsonElement document, UrlCondition condition)
    {
        if (condition.Path.Split($"{Elements}.") is [var arrayPath, var inElement])
        {
            return ElementsOf(At(document, arrayPath)).SelectMany(element => CandidatesOf(element, condition with { Path = inElement }));
        }

        var found = At(document, condition.Path.Replace(Elements, "", StringComparison.Ordinal));
        if (!condition.Path.EndsWith(Elements, StringComparison.Ordinal) || condition.Operator == "exists")
        {
            return found.ValueKind == JsonValueKind.Undefined ? [] : [found];
        }

        // Unlike a search of a path without [], this one does not look into an array that it finds.
        var isSearch = condition.Operator is "contains" or "like";
        return ElementsOf(found).Where(element => !isSearch || element.ValueKind == JsonValueKind.String);
    }

    private static IEnumerable<JsonElement> ElementsOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Undefined => [],
        JsonValueKind.Array => value.EnumerateArray(),
        _ => [value],
    };

    private static JsonElement StringOf(string text) => JsonSerializer.SerializeToElement(text);

    /// <summary>Returns the text as JSON if it is valid, and otherwise as a string.</summary>
    private static JsonElement LiteralOf(string text) => Literals.GetOrAdd(text, _ =>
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
        "like" => ElementsOf(value).Any(one => Passes(one, "$like", StringOf(text), default)),
        "prefix" => Passes(value, "$prefix", StringOf(text), default),
        _ => Passes(value, $"${name}", LiteralOf(text), default),
    };
}
