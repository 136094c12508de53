using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Json;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Reading;

/// <summary>A field of a stored object, an element of an array, or an entry of a dictionary.</summary>
/// <param name="Member">Null for a field that the type does not read.</param>
/// <param name="IsUnknown">Whether the object that is read has no trace of it.</param>
internal sealed record StoredPart(string Name, JsonElement Json, StoredMember? Member, bool IsUnknown = false)
{
    /// <summary>The field that has the elements of an array if references are preserved.</summary>
    public const string Values = "$values";

    public static IEnumerable<StoredPart> AllOf(JsonElement json, StoredMember? member) => (json.ValueKind, member?.Kind) switch
    {
        (JsonValueKind.Object, JsonTypeInfoKind.Object) => FieldsOf(json, new StoredObject(json, member!.Contract!)),
        (JsonValueKind.Object, JsonTypeInfoKind.Dictionary) when ItemOf(member!) is var item =>
            json.EnumerateObject().Select(entry => new StoredPart(entry.Name, entry.Value, item)),
        (JsonValueKind.Array, JsonTypeInfoKind.Enumerable) when ItemOf(member!) is var item =>
            json.EnumerateArray().Select((element, index) => new StoredPart($"{index}", element, item)),
        (JsonValueKind.Object, JsonTypeInfoKind.Enumerable) when json.TryGetProperty(Values, out var elements) => AllOf(elements, member),
        (JsonValueKind.Object or JsonValueKind.Array, JsonTypeInfoKind.Union) => AllOf(json, Objects.Unions.CaseOf(json, member!)),
        _ => [],
    };

    public static StoredMember ItemOf(StoredMember collection) => collection.Element(collection.Contract!.ElementType!);

    /// <summary>Returns the JSON that this program writes for a stored value; null if it cannot read the value alone.</summary>
    public static string? Respell(JsonElement json, StoredMember member)
    {
        try
        {
            return json.ValueKind == JsonValueKind.Null ? "null" : member.WriteToStore(member.Read(json.GetRawText()));
        }
        catch (Exception error) when (error is not OutOfMemoryException) // whatever the type's constructor or converter throws
        {
            return null;
        }
    }

    /// <summary>Returns JSON with the escapes of <see cref="Respell"/>.</summary>
    public static string TextOf(JsonElement json) => JsonText.Write(json.WriteTo);

    /// <summary>Returns the path of the first unknown field in a value, at any depth; null if there is none.</summary>
    public static string? FindUnknown(JsonElement json, StoredMember? member) => AllOf(json, member)
        .Select(part => part.IsUnknown ? part.Name : FindUnknownInside(part))
        .FirstOrDefault(path => path is not null);

    private static string? FindUnknownInside(StoredPart part) =>
        FindUnknown(part.Json, part.Member) is { } inner ? $"{part.Name}.{inner}" : null;

    private static IEnumerable<StoredPart> FieldsOf(JsonElement json, StoredObject owner) =>
        from field in json.EnumerateObject()
        let property = owner.PropertyOf(field.Name)
        let isRead = property is not null && Properties.IsRead(owner.Contract, property)
        let isSkipped = property is not null && Objects.StateResolver.Of(property.Options)?.FindSkipReason(property) is not null
        select new StoredPart(field.Name, field.Value, isRead ? owner.MemberOf(property) : null, isSkipped || owner.IsUnknown(field.Name));
}
