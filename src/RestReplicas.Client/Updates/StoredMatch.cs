using RestReplicas.Client.Filters;

namespace RestReplicas.Client.Updates;

/// <summary>A document that an update's filter selects, as it is stored.</summary>
internal sealed record StoredMatch(string Id, string Version, JsonElement Json)
{
    /// <summary>Returns false if the types of the document's fields rule the condition out. That saves a request.</summary>
    public bool MayMeet(Condition condition) => !condition.Replace(Decide).IsFalse;

    private static JsonElement Inside(JsonElement value, string name) => value.ValueKind switch
    {
        JsonValueKind.Object when value.TryGetProperty(name, out var field) => field,
        JsonValueKind.Array when int.TryParse(name, CultureInfo.InvariantCulture, out var index) =>
            value.EnumerateArray().ElementAtOrDefault(index),
        _ => default,
    };

    private Condition Decide(Condition leaf)
    {
        if (leaf is not FieldTest { Operator: FilterOperator.Exists or FilterOperator.Type } test
            || test.Path.Contains('\\', StringComparison.Ordinal))
        {
            return leaf;
        }

        var kind = test.Path.Split('.').Aggregate(Json, Inside).ValueKind;
        var hasType = test.Operand.Equals($"\"{kind}\"", StringComparison.OrdinalIgnoreCase);
        return Condition.Constant(test.Operator == FilterOperator.Type ? hasType : kind != JsonValueKind.Undefined);
    }
}
