using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Updates;

/// <summary>The changes that an <see cref="UpdateBuilder{T}"/> has collected.</summary>
internal sealed class TypedUpdate
{
    private readonly List<UpdateOperation> _operations = [];

    public IReadOnlyList<UpdateOperation> Operations => _operations;

    /// <summary>Null if the document keeps its expiry.</summary>
    public string? Expires { get; set; }

    public void Add(UpdateOperation operation)
    {
        var path = operation.Target.Path;
        var index = _operations.FindIndex(other => Overlap(other.Target.Path, path));
        if (index < 0 || (operation.Elements is not null && _operations[index].Elements is not null))
        {
            _operations.Add(operation);
            return;
        }

        var earlier = _operations[index];
        if (!operation.AddsElements || earlier.Operator != operation.Operator || earlier.Target.Path != path)
        {
            throw new NotSupportedException(
                $"The changes of '{earlier.Target.Path}' and '{path}' overlap, but an update changes each value once. "
                + "Nothing was changed. Combine them into one change, or use UpdateAsync.");
        }

        _operations[index] = earlier with { Operand = $"{earlier.Operand},{operation.Operand}" };
    }

    /// <summary>Writes the fields <c>update</c>, <c>arrayFilters</c> and <c>expires</c>.</summary>
    /// <param name="preparation">The operators that come before the changes, as fields of JSON.</param>
    public void Write(Utf8JsonWriter json, IEnumerable<string> preparation)
    {
        var changes = _operations.SelectMany(FieldsOf).GroupBy(field => field.Operator, field => $"{field.QuotedPath}:{field.Json}")
            .Select(group => $"\"{group.Key.JsonName()}\":{{{string.Join(',', group)}}}")
            .DefaultIfEmpty("\"$set\":{}");
        var operators = preparation.Concat(changes);
        json.WritePropertyName("update");
        json.WriteRawValue($"{{{string.Join(',', operators)}}}", skipInputValidation: true);
        var filters = _operations.Select((operation, index) => operation.Elements?.WriteFilter(FilterName(index))).OfType<string>();
        if (string.Join(',', filters) is { Length: > 0 } list)
        {
            json.WritePropertyName("arrayFilters");
            json.WriteRawValue($"[{list}]", skipInputValidation: true);
        }

        if (Expires is not null)
        {
            json.WriteString("expires", Expires);
        }
    }

    private static string FilterName(int operation) => $"e{operation}";

    private static IEnumerable<UpdateField> FieldsOf(UpdateOperation operation, int index) => operation.Elements is { } elements
        ? elements.Changes.Operations.SelectMany(FieldsOf).Select(field => field.InElements(operation.Target.Path, FilterName(index)))
        : operation.Fields;

    private static bool Overlap(string one, string other) =>
        FieldPath.IsWithin(one, other, StringComparison.Ordinal) || FieldPath.IsWithin(other, one, StringComparison.Ordinal);
}
