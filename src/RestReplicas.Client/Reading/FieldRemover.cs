using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Json;

namespace RestReplicas.Client.Reading;

/// <summary>Removes fields from a stored document before it is read. Unlike a converter, that works with any JSON context.</summary>
internal static class FieldRemover
{
    /// <param name="json">The field's value, without the fields that were removed inside it.</param>
    private delegate bool Removes(ReadProperty property, string json);

    /// <param name="properties">Their names in C#.</param>
    public static byte[] Without(ISet<string> properties, ReadOnlySpan<byte> json, ReadType type) =>
        Rewrite(json, type, (property, _) => property.IsIn(properties));

    /// <summary>Like <see cref="Without"/>, but only for properties without a public setter.</summary>
    public static byte[] WithoutPrivate(ISet<string> properties, ReadOnlySpan<byte> json, ReadType type) =>
        Rewrite(json, type, (property, _) => property.MayBeLeftOut && property.IsIn(properties));

    /// <summary>Removes the innermost values without a public setter that no data could make readable.</summary>
    /// <param name="failures">Receives their properties, each with the reason.</param>
    public static byte[] WithoutUncreatable(ReadOnlySpan<byte> json, ReadType type, Dictionary<ReadProperty, Exception> failures) =>
        Rewrite(json, type, (property, value) =>
        {
            if (!property.MayBeLeftOut || FindUncreatable(JsonText.Parse(Encoding.UTF8.GetBytes(value)), property) is not { } failure)
            {
                return false;
            }

            failures[property] = failure;
            return true;
        });

    private static byte[] Rewrite(ReadOnlySpan<byte> json, ReadType type, Removes removes) =>
        Encoding.UTF8.GetBytes(Rewrite(JsonText.Parse(json), type, removes));

    private static string Rewrite(JsonElement json, ReadType? type, Removes removes)
    {
        switch (json.ValueKind, type?.Contract.Kind)
        {
            case (JsonValueKind.Array, JsonTypeInfoKind.Enumerable):
                return $"[{string.Join(',', json.EnumerateArray().Select(element => Rewrite(element, type!.Items, removes)))}]";
            case (JsonValueKind.Object, JsonTypeInfoKind.Enumerable): // with preserved references, the array is in $values
                return Write(
                    from field in json.EnumerateObject()
                    select (field.Name, Rewrite(field.Value, field.NameEquals("$values") ? type : null, removes)));
            case (JsonValueKind.Object, JsonTypeInfoKind.Dictionary):
                return Write(json.EnumerateObject().Select(entry => (entry.Name, Rewrite(entry.Value, type!.Items, removes))));
            case (JsonValueKind.Object, JsonTypeInfoKind.Object):
                var actual = type!.TypeOfStored(json);
                return Write(
                    from field in json.EnumerateObject()
                    let property = actual.PropertyOf(field.Name)
                    let value = Rewrite(field.Value, TypeOf(property), removes)
                    where property is null || !removes(property, value)
                    select (field.Name, value));
            default:
                return json.GetRawText();
        }
    }

    /// <summary>Returns null unless the serializer reads the property with its type's contract.</summary>
    private static ReadType? TypeOf(ReadProperty? property) => property is { IsRead: true } ? ReadType.Of(property.Member) : null;

    private static Exception? FindUncreatable(JsonElement json, ReadProperty? property) =>
        FindUncreatable(json, TypeOf(property), exists: property?.IsPopulated == true);

    /// <summary>Returns why the value, or one inside it, has a type that the serializer can never create; null if none has.</summary>
    /// <param name="exists">Whether the serializer fills an existing value.</param>
    private static Exception? FindUncreatable(JsonElement json, ReadType? declared, bool exists)
    {
        if (declared is null || json.ValueKind == JsonValueKind.Null)
        {
            return null;
        }

        var type = json.ValueKind == JsonValueKind.Object ? declared.TypeOfStored(json) : declared;
        IEnumerable<Exception?> inside = (json.ValueKind, type.Contract.Kind) switch
        {
            (JsonValueKind.Array, _) => json.EnumerateArray().Select(OfItem),
            (JsonValueKind.Object, JsonTypeInfoKind.Enumerable) when json.TryGetProperty("$values", out var elements) =>
                [FindUncreatable(elements, type, exists)],
            (JsonValueKind.Object, JsonTypeInfoKind.Dictionary) => json.EnumerateObject().Select(entry => OfItem(entry.Value)),
            (JsonValueKind.Object, _) => json.EnumerateObject().Select(field => FindUncreatable(field.Value, type.PropertyOf(field.Name))),
            _ => [],
        };
        return (exists ? null : type.CreationFailure) ?? inside.FirstOrDefault(failure => failure is not null);

        Exception? OfItem(JsonElement item) => FindUncreatable(item, type.Items, exists: false);
    }

    private static string Write(IEnumerable<(string Name, string Json)> fields) =>
        $"{{{string.Join(',', fields.Select(field => $"{JsonText.Quote(field.Name)}:{field.Json}"))}}}";
}
