using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Objects;

namespace RestReplicas.Client.Members;

/// <summary>Finds the serializer's property for a property or field of C#.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Kept)]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = Kept)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Kept)]
internal static class Properties
{
    private const string Kept = "The expression that names a property keeps it, and its implementations.";

    /// <summary>Returns null unless the type and all its derived types write the member, under one name.</summary>
    public static JsonPropertyInfo? Find(JsonTypeInfo contract, MemberInfo member)
    {
        var found = Subtypes.WithDerived(contract).Select(type => FindOwn(type, member)).ToList();
        return found.TrueForAll(property => property?.Name == found[0]?.Name) ? found[0] : null;
    }

    /// <summary>Whether reading ignores the stored value: the property has no setter, and no constructor takes it.</summary>
    public static bool IsComputed(JsonTypeInfo contract, MemberInfo member) => Subtypes.WithDerived(contract)
        .Where(type => !type.Type.IsAbstract)
        .Any(type => FindOwn(type, member) is { } property && !IsRead(type, property));

    public static bool IsRead(JsonTypeInfo contract, JsonPropertyInfo property) => property.AssociatedParameter is null
        ? property.Set is not null || IsPopulated(contract, property, contract.Options)
        : property.CustomConverter is not UnreadConverter;

    /// <summary>Returns the name in C#, or in camelCase if the stored name is that of C#. Null unless reading accepts it.</summary>
    public static string? OtherNameOf(JsonPropertyInfo property)
    {
        var name = (property.AttributeProvider as MemberInfo)?.Name ?? property.Name;
        var other = name == property.Name ? JsonNamingPolicy.CamelCase.ConvertName(name) : name;
        var isRead = property.Options.PropertyNameCaseInsensitive && other.Equals(property.Name, StringComparison.OrdinalIgnoreCase);
        return isRead && other != property.Name ? other : null;
    }

    private static JsonPropertyInfo? FindOwn(JsonTypeInfo contract, MemberInfo member)
    {
        var identity = IdentityOf(ImplementationOf(member, contract.Type));
        return contract.Properties.FirstOrDefault(property =>
            property.AttributeProvider is MemberInfo declared && IdentityOf(declared) == identity && IsWritten(property, declared));
    }

    /// <summary>Identifies a member. An override has the identity of the overridden property; a <c>new</c> property has its own.</summary>
    public static (Type? Owner, string Name) IdentityOf(MemberInfo member) => member switch
    {
        PropertyInfo { GetMethod: { } getter } => IdentityOf(getter),
        MethodInfo getter => (getter.GetBaseDefinition().DeclaringType, getter.Name),
        _ => (member.DeclaringType, member.Name),
    };

    private static MemberInfo ImplementationOf(MemberInfo member, Type type)
    {
        if (type.IsInterface || member is not PropertyInfo { DeclaringType.IsInterface: true, GetMethod: { } getter })
        {
            return member;
        }

        var map = type.GetInterfaceMap(getter.DeclaringType!);
        return map.TargetMethods[Array.IndexOf(map.InterfaceMethods, getter)];
    }

    private static bool IsWritten(JsonPropertyInfo property, MemberInfo member)
    {
        var ignoresReadOnly = member is FieldInfo ? property.Options.IgnoreReadOnlyFields : property.Options.IgnoreReadOnlyProperties;
        var isIgnored = ignoresReadOnly
            && property is { Set: null, ShouldSerialize: null }
            && StoredMember.Of(property).Kind is not (JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary);
        return property is { Get: not null, IsExtensionData: false } && !isIgnored;
    }

    /// <param name="options">The options that have the contract of the property's type.</param>
    public static bool IsPopulated(JsonTypeInfo contract, JsonPropertyInfo property, JsonSerializerOptions options)
    {
        var handling = property.ObjectCreationHandling
            ?? contract.PreferredPropertyObjectCreationHandling
            ?? contract.Options.PreferredObjectCreationHandling;

        // A preference for populating silently skips read-only collections.
        return handling == JsonObjectCreationHandling.Populate
            && property.CustomConverter is null
            && (property.Set is not null || !property.PropertyType.IsValueType)
            && StoredMember.ContractOf(property.PropertyType, options) is { Kind: JsonTypeInfoKind.Object } or { CreateObject: not null };
    }
}
