using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Reading;

/// <summary>An object in a stored document, with the contract of its own derived type.</summary>
internal sealed class StoredObject(JsonElement json, JsonTypeInfo declared)
{
    /// <summary>The fields of <see cref="ReferenceHandler.Preserve"/>, which each write numbers again.</summary>
    private static readonly string[] OfReferences = ["$id", "$ref"];

    public JsonTypeInfo Contract { get; } = Subtypes.TypeOf(json, declared);

    private bool HasExtensionData => Contract.Properties.Any(each => each is { IsExtensionData: true, Get: not null, Set: not null });

    /// <summary>Returns the property that reads or writes a field; null if there is none, or it is ignored.</summary>
    public JsonPropertyInfo? PropertyOf(string field) => Find(field) is { Get: not null } or { Set: not null } ? Find(field) : null;

    public StoredMember MemberOf(JsonPropertyInfo property) => StoredMember.Of(property) with
    {
        NumberHandling = property.NumberHandling ?? Contract.NumberHandling ?? Contract.Options.NumberHandling,
    };

    /// <summary>Whether the object that is read has no trace of a field.</summary>
    public bool IsUnknown(string field)
    {
        var isOfSerializer = field == declared.PolymorphismOptions?.TypeDiscriminatorPropertyName
            || (Contract.Options.ReferenceHandler is not null && OfReferences.Contains(field));
        var isInExtensionData = HasExtensionData && Find(field) is null && !field.StartsWith('$');
        return PropertyOf(field) is null && !isOfSerializer && !isInExtensionData;
    }

    private JsonPropertyInfo? Find(string field)
    {
        var comparison = Contract.Options.PropertyNameCaseInsensitive ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal;
        return Contract.Properties.FirstOrDefault(property => !property.IsExtensionData && property.Name.Equals(field, comparison));
    }
}
