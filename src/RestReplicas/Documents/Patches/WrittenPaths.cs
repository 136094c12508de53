using RestReplicas.Documents.Patches.Updates;

namespace RestReplicas.Documents.Patches;

/// <summary>Tells whether a part of a patch writes the path of a filter. Such a path may leave out the positions in arrays.</summary>
internal static class WrittenPaths
{
    /// <summary>No document has a longer path by default.</summary>
    private const int MaxNames = 64;

    public static bool IsMerged(EditableValue? merge, ReadOnlySpan<string> names) => merge switch
    {
        null or { Kind: JsonValueKind.Null } => false,
        { Kind: JsonValueKind.Object } when !names.IsEmpty => IsMerged(merge[names[0]], names[1..]),
        _ => Has(merge, names),
    };

    /// <summary>A patch may fill a field only so that it can remove it, whether or not a document has it.</summary>
    public static bool IsSet(IReadOnlyList<PatchOperation> operations, string[] names) => operations
        .Reverse()
        .TakeWhile(operation => operation.Verb != PatchVerb.Remove || !operation.Path.Tokens.SequenceEqual(names))
        .Where(operation => operation.Verb is not (PatchVerb.Remove or PatchVerb.Test))
        .Any(operation => IsSet(operation.Path.Tokens, operation.Value, names));

    public static bool IsSet(UpdateOperation operation, ReadOnlySpan<string> names) =>
        operation.Verb is not (UpdateVerb.Unset or UpdateVerb.SetOnInsert)
        && operation.Verb is not (UpdateVerb.Pull or UpdateVerb.PullAll or UpdateVerb.PopFirst or UpdateVerb.PopLast)
        && IsSet([.. operation.Path.Steps.Select(step => step.Name)], operation.Value, names);

    public static IEnumerable<IReadOnlyList<string>> SourcesOf(IEnumerable<PatchOperation> operations) =>
        operations.Where(operation => operation.From is not null).Select(operation => (string[])[.. operation.From!.Tokens]);

    public static IEnumerable<IReadOnlyList<string>> SourcesOf(IEnumerable<UpdateOperation> operations) =>
        operations.Select(operation => operation.From?.Steps.Select(step => step.Name).ToList()).OfType<List<string>>();

    /// <summary>Returns a document with values at their paths, without the positions in arrays.</summary>
    public static byte[] ToDocument(IEnumerable<(IEnumerable<string> Path, EditableValue Value)> values)
    {
        var json = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(json))
        {
            var named = values.Select(each => (Names: each.Path.Where(IsName).ToArray(), each.Value));
            Write(writer, named.Where(each => each.Names.Length is > 0 and <= MaxNames), depth: 0);
        }

        return json.WrittenSpan.ToArray();
    }

    private static void Write(Utf8JsonWriter writer, IEnumerable<(string[] Names, EditableValue Value)> values, int depth)
    {
        writer.WriteStartObject();
        foreach (var field in values.GroupBy(each => each.Names[depth]))
        {
            writer.WritePropertyName(field.Key);
            if (field.LastOrDefault(each => each.Names.Length == depth + 1).Value is { } whole)
            {
                writer.WriteRawValue(whole.ToBytes(), skipInputValidation: true);
            }
            else
            {
                Write(writer, field, depth + 1);
            }
        }

        writer.WriteEndObject();
    }

    /// <param name="value">The value that is written at the path; null if it comes from the document.</param>
    private static bool IsSet(ReadOnlySpan<string> path, EditableValue? value, ReadOnlySpan<string> names)
    {
        for (; !path.IsEmpty && !names.IsEmpty; path = path[1..])
        {
            var isAnyPosition = IsAnyPosition(path[0]);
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

    private static bool IsName(string name) => !IsAnyPosition(name) && !IsPosition(name);

    private static bool IsAnyPosition(string name) => name is "-" or "$" or ['$', '[', ..];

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
