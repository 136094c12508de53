using RestReplicas.Documents.Patches.Updates;

namespace RestReplicas.Documents.Patches;

/// <summary>Tells whether a part of a patch writes the path of a filter. Such a path may leave out the positions in arrays.</summary>
internal static class WrittenPaths
{
    public static bool IsMerged(EditableValue? merge, ReadOnlySpan<string> names) => merge switch
    {
        null or { Kind: JsonValueKind.Null } => false,
        { Kind: JsonValueKind.Object } when !names.IsEmpty => IsMerged(merge[names[0]], names[1..]),
        _ => Has(merge, names),
    };

    public static bool IsSet(PatchOperation operation, ReadOnlySpan<string> names) =>
        operation.Verb is not (PatchVerb.Remove or PatchVerb.Test or PatchVerb.Fill)
        && IsSet(operation.Path.Tokens, operation.Value, names);

    public static bool IsSet(UpdateOperation operation, ReadOnlySpan<string> names) =>
        operation.Verb is not (UpdateVerb.Unset or UpdateVerb.SetOnInsert)
        && operation.Verb is not (UpdateVerb.Pull or UpdateVerb.PullAll or UpdateVerb.PopFirst or UpdateVerb.PopLast)
        && IsSet([.. operation.Path.Steps.Select(step => step.Name)], operation.Value, names);

    /// <param name="value">The value that is written at the path; null if it comes from the document.</param>
    private static bool IsSet(ReadOnlySpan<string> path, EditableValue? value, ReadOnlySpan<string> names)
    {
        for (; !path.IsEmpty && !names.IsEmpty; path = path[1..])
        {
            var isAnyPosition = path[0] is "-" or "$" or ['$', '[', ..];
            if (path[0] == names[0] || (isAnyPosition && IsPosition(names[0])))
            {
                names = names[1..];
            }
            else if (!isAnyPosition && !IsPosition(path[0]))
            {
                return false;
            }
        }

        return names.IsEmpty || Has(value, names);
    }

    private static bool IsPosition(string name) => FieldPath.IndexOf(name) is not null;

    private static bool Has(EditableValue? value, ReadOnlySpan<string> names)
    {
        if (value is null || names.IsEmpty)
        {
            return value is not null;
        }

        if (value.Kind != JsonValueKind.Array)
        {
            return value.IsContainer && Has(value[names[0]], names[1..]);
        }

        var inElement = names.ToArray();
        return FieldPath.IndexOf(names[0]) is { } position
            ? Has(value.Members.ElementAtOrDefault(position).Value, names[1..])
            : value.Members.Any(element => element.Value.Kind == JsonValueKind.Object && Has(element.Value, inElement));
    }
}
