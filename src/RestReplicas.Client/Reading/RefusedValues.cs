using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Json;

namespace RestReplicas.Client.Reading;

/// <summary>
/// Finds the value that a constructor or a converter has refused. The serializer adds no path to their exceptions, so this class reads
/// each part of the document separately, and descends into the part that throws the same exception.
/// </summary>
internal static class RefusedValues
{
    /// <summary>Returns null if no part of the document throws the exception, as when the document's own constructor throws it.</summary>
    /// <param name="failure">The exception that reading the whole document has thrown.</param>
    public static RefusedValueException? Find(Exception failure, ReadOnlySpan<byte> json, ReadType type)
    {
        var path = new List<Part>();
        var parts = PartsOf(JsonText.Parse(json), type);
        while (parts.FirstOrDefault(part => !part.IsNullStruct && Throws(part, failure)) is { } failing)
        {
            path.Add(failing);
            parts = PartsOf(failing.Json, failing.Type);
        }

        return path is [] ? null : new RefusedValueException(Describe(failure, path), failure);
    }

    private static IEnumerable<Part> PartsOf(JsonElement json, ReadType? type) => (json.ValueKind, type?.Contract.Kind) switch
    {
        (JsonValueKind.Object, JsonTypeInfoKind.Object) => FieldsOf(json, type!.TypeOfStored(json)),
        (JsonValueKind.Array, JsonTypeInfoKind.Enumerable) when type!.Items is { } items =>
            json.EnumerateArray().Select((element, index) => new Part($"{index}", element, items)),
        (JsonValueKind.Object, JsonTypeInfoKind.Enumerable) when json.TryGetProperty("$values", out var elements) =>
            PartsOf(elements, type),
        (JsonValueKind.Object, JsonTypeInfoKind.Dictionary) when type!.Items is { } items =>
            json.EnumerateObject().Select(entry => new Part(entry.Name, entry.Value, items)),
        _ => [],
    };

    private static IEnumerable<Part> FieldsOf(JsonElement json, ReadType type) =>
        from field in json.EnumerateObject()
        let property = type.PropertyOf(field.Name)
        where property is { IsRead: true }
        select new Part(field.Name, field.Value, ReadType.Of(property.Member), property);

    /// <summary>A part can also fail only because it is read alone, such as one with a <c>$ref</c>. Its exception then differs.</summary>
    private static bool Throws(Part part, Exception failure)
    {
        try
        {
            part.Read();
            return false;
        }
        catch (Exception error) when (error is not OutOfMemoryException) // whatever the type's constructor or converter throws
        {
            return error.GetType() == failure.GetType() && error.Message == failure.Message;
        }
    }

    private static string Describe(Exception failure, List<Part> path)
    {
        var properties = path.Select(part => part.Property).OfType<ReadProperty>().ToList();
        var name = properties.LastOrDefault()?.FullName ?? "the value";
        var place = string.Join('.', path.Select(part => part.Name));
        var description = $"Reading {name} at '{place}' throws {failure.GetType().Name}: \"{failure.Message}\".";
        return properties.FindLast(property => property.MayBeLeftOut) is { } optional
            ? $"{description} If the value need not be kept, put \"{optional.FullName}\" into the option DiscardedProperties."
            : description;
    }

    /// <summary>A field of an object, an element of an array, or an entry of a dictionary.</summary>
    /// <param name="Type">Null if a converter of the property reads the value.</param>
    /// <param name="Property">Null for an element or an entry.</param>
    private sealed record Part(string Name, JsonElement Json, ReadType? Type, ReadProperty? Property = null)
    {
        /// <summary>The serializer passes no null to the converter of a nullable struct, but <see cref="Read"/> would.</summary>
        public bool IsNullStruct => Json.ValueKind == JsonValueKind.Null && (Property?.Member.ValueType ?? Type!.Contract.Type).IsValueType;

        public object? Read() => Property is null
            ? WholeNumbers.Deserialize(Encoding.UTF8.GetBytes(Json.GetRawText()), Type!.Contract)
            : Property.Member.Read(Json.GetRawText());
    }
}
