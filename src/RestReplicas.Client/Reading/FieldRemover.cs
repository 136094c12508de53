using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Json;

namespace RestReplicas.Client.Reading;

/// <summary>Removes fields from a stored document before it is read. Unlike a converter, that works with any JSON context.</summary>
internal static class FieldRemover
{
    /// <summary>Returns the fields of an object that stay.</summary>
    private delegate List<Field> Choice(List<Field> fields, ReadType type);

    /// <param name="properties">Their names in C#.</param>
    public static byte[] Without(ISet<string> properties, ReadOnlySpan<byte> json, ReadType type) =>
        Rewrite(json, type, (fields, _) => fields.FindAll(field => field.Property?.IsIn(properties) != true));

    /// <summary>Removes the innermost values that have no public setter, and whose reading fails.</summary>
    /// <param name="failures">Receives their properties, each with the reason.</param>
    public static byte[] WithoutFailing(ReadOnlySpan<byte> json, ReadType type, Dictionary<ReadProperty, Exception> failures) =>
        Rewrite(json, type, (fields, owner) => ChooseReadable(fields, owner, failures));

    private static byte[] Rewrite(ReadOnlySpan<byte> json, ReadType type, Choice choose) =>
        Encoding.UTF8.GetBytes(Rewrite(JsonText.Parse(json), type, choose));

    private static string Rewrite(JsonElement json, ReadType? type, Choice choose)
    {
        switch (json.ValueKind, type?.Contract.Kind)
        {
            case (JsonValueKind.Array, JsonTypeInfoKind.Enumerable):
                return $"[{string.Join(',', json.EnumerateArray().Select(element => Rewrite(element, type!.Items, choose)))}]";
            case (JsonValueKind.Object, JsonTypeInfoKind.Dictionary):
                return Write(json.EnumerateObject().Select(entry => new Field(entry.Name, Rewrite(entry.Value, type!.Items, choose))));
            case (JsonValueKind.Object, JsonTypeInfoKind.Object):
                var actual = type!.TypeOfStored(json);
                var fields =
                    from field in json.EnumerateObject()
                    let property = actual.PropertyOf(field.Name)
                    let inner = property is { IsRead: true } ? ReadType.Of(property.Member) : null
                    select new Field(field.Name, Rewrite(field.Value, inner, choose), property);
                return Write(choose([.. fields], type));
            default:
                return json.GetRawText();
        }
    }

    /// <summary>Tries the fields in turn, because only the serializer knows which constructors, converters and setters it calls.</summary>
    private static List<Field> ChooseReadable(List<Field> fields, ReadType type, Dictionary<ReadProperty, Exception> failures)
    {
        var optional = fields.FindAll(field => field.Property is { HasPublicSetter: false, IsSet: true });
        var removed = optional.ToHashSet();
        if (optional is [] || FindFailure(fields.Except(removed), type) is not null)
        {
            return fields;
        }

        foreach (var field in optional)
        {
            removed.Remove(field);
            if (FindFailure(fields.Except(removed), type) is not { } failure)
            {
                continue;
            }

            // With [JsonInclude], the program has asked for the value, so data that does not fit makes the document unreadable.
            if (field.Property!.IsIncluded && failure is not (NotSupportedException or InvalidOperationException))
            {
                return fields;
            }

            removed.Add(field);
            failures[field.Property] = failure;
        }

        return [.. fields.Except(removed)];
    }

    private static Exception? FindFailure(IEnumerable<Field> fields, ReadType type)
    {
        try
        {
            WholeNumbers.Deserialize(Encoding.UTF8.GetBytes(Write(fields)), type.Contract);
            return null;
        }
        catch (Exception error) when (error is not OutOfMemoryException) // whatever the type's constructor or converter throws
        {
            return error;
        }
    }

    private static string Write(IEnumerable<Field> fields) =>
        $"{{{string.Join(',', fields.Select(field => $"{JsonText.Quote(field.Name)}:{field.Json}"))}}}";

    private sealed record Field(string Name, string Json, ReadProperty? Property = null);
}
