using RestReplicas.Client.Json;
using static RestReplicas.Client.Filters.Condition;

namespace RestReplicas.Client.Filters;

/// <summary>Writes a tree of <see cref="FieldTest"/> as the cluster's <c>where</c>, and reads what it has written.</summary>
internal static class WhereJson
{
    /// <summary>The parameter that has the filter in a query's <c>ToString()</c>. Only the client knows it.</summary>
    public const string Parameter = ".where";

    private const int MaxValues = 10_000;

    private static readonly JsonDocumentOptions Deep = new() { MaxDepth = 256 };

    public static string Write(Condition condition) => condition switch
    {
        { IsTrue: true } => "{}",
        { IsFalse: true } => Write(FieldTest.NoDocument),
        AllOf(var parts) => Write("$and", parts),
        AnyOf(var parts) => Write("$or", parts),
        Negation(AnyOf(var parts)) => Write("$nor", parts),
        Negation(FieldTest { Operator: FilterOperator.Exists } test) => Write(test with { Operand = "false" }),
        Negation(var part) => Write("$nor", [part]),
        FieldTest test => $"{{{NameOf(test.Path)}:{{\"{test.Operator.JsonName()}\":{test.Operand}}}}}",
        _ => throw new UnreachableException(),
    };

    /// <exception cref="ArgumentException">The JSON is not from <see cref="Write(Condition)"/>.</exception>
    public static Condition Read(string json)
    {
        try
        {
            using var document = JsonDocument.Parse(json, Deep);
            return Read(document.RootElement);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw new ArgumentException($"'{Parameter}' takes only the value that a query's ToString() has written.", error);
        }
    }

    /// <summary>Returns why the filter has too many values; null if it has not.</summary>
    public static string? FindExcess(Condition condition)
    {
        using var document = JsonDocument.Parse(Write(condition), Deep);
        return CountValues(document.RootElement) > MaxValues ? $"The collections in a query have at most {MaxValues} values in all." : null;
    }

    private static int CountValues(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object => json.EnumerateObject().Sum(field => CountValues(field.Value)),
        JsonValueKind.Array => json.EnumerateArray().Sum(item => item.ValueKind == JsonValueKind.Object ? CountValues(item) : 1),
        _ => 0,
    };

    private static string Write(string junction, IEnumerable<Condition> parts) =>
        $"{{\"{junction}\":[{string.Join(',', parts.Select(Write))}]}}";

    private static string NameOf(string path) => JsonText.Quote(path.StartsWith('$') ? $@"\{path}" : path);

    private static Condition Read(JsonElement filter)
    {
        var field = filter.EnumerateObject().Single();
        return field.Name switch
        {
            "$and" => And(field.Value.EnumerateArray().Select(Read)),
            "$or" => Or(field.Value.EnumerateArray().Select(Read)),
            "$nor" => Not(Or(field.Value.EnumerateArray().Select(Read))),
            _ => Read(field.Name, field.Value.EnumerateObject().Single()),
        };
    }

    private static Condition Read(string path, JsonProperty test) => (FilterOperators.OfJsonName(test.Name), test.Value.GetRawText()) switch
    {
        (FilterOperator.Exists, "false") => Not(FieldTest.Exists(path)),
        (null or FilterOperator.Ne or FilterOperator.Nin or FilterOperator.Not or FilterOperator.Contains, _) or (_, "null") =>
            throw new JsonException($"The client does not write {test}."),
        ({ } known, var operand) => new FieldTest(path, known, operand),
    };
}
