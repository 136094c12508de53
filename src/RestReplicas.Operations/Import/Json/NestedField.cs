using RestReplicas.Model.Values;

namespace RestReplicas.Operations.Import.Json;

/// <summary>A field inside objects, as <c>--id</c> and <c>--records</c> name it: with the path of a query, such as <c>a.b</c>.</summary>
internal sealed record NestedField(IReadOnlyList<string> Names, JsonElement Value)
{
    private const int MaxDepth = 6;

    public string Path => Names is [var only] ? only : FieldPath.Of(Names).Text;

    /// <summary>Returns the names of a path; null if the text is no path with several names.</summary>
    public static IReadOnlyList<string>? Parse(string? path) =>
        path is not null && FieldPath.Parse(path, out _) is { Names.Count: > 1, IsEach: false } parsed ? parsed.Names : null;

    /// <summary>Returns the fields of an object and of the objects in it, the outer ones first.</summary>
    public static IEnumerable<NestedField> AllOf(JsonElement root)
    {
        var objects = new Queue<NestedField>([new NestedField([], root)]);
        while (objects.TryDequeue(out var outer))
        {
            foreach (var field in outer.Value.EnumerateObject().Select(each => new NestedField([.. outer.Names, each.Name], each.Value)))
            {
                yield return field;
                if (field.Value.ValueKind == JsonValueKind.Object && field.Names.Count < MaxDepth)
                {
                    objects.Enqueue(field);
                }
            }
        }
    }
}
