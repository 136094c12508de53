using System.Collections;
using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace RestReplicas.Client.Members;

/// <summary>Finds the properties that the serializer writes but does not read, although they hold a value of their own.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Trimmed)]
internal static class UnreadProperties
{
    private const string Trimmed = "Generated contracts keep their properties. ShowsHiddenList allows for trimmed fields.";
    private const BindingFlags OfInstance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly ConditionalWeakTable<JsonTypeInfo, List<JsonPropertyInfo>> Known = [];

    public static List<JsonPropertyInfo> Of(JsonTypeInfo contract) =>
        Known.GetValue(contract, _ => [.. contract.Properties.Where(property => IsUnread(contract, property))]);

    /// <summary>A native program knows no private fields. But a getter that computes nothing returns the same list, or a wrapper.</summary>
    public static bool ShowsHiddenList(JsonPropertyInfo property, Lazy<object?> owner)
    {
        if (RuntimeFeature.IsDynamicCodeSupported || ElementTypeOf(property.PropertyType) is null || owner.Value is not { } instance)
        {
            return false;
        }

        var list = property.Get!(instance);
        var isWrapper = list?.GetType().Namespace == typeof(ReadOnlyCollection<>).Namespace;
        return isWrapper || (list is not (null or IList { IsFixedSize: true }) && ReferenceEquals(list, property.Get(instance)));
    }

    private static bool IsUnread(JsonTypeInfo contract, JsonPropertyInfo property)
    {
        if (property is not { Set: null, Get: not null, IsExtensionData: false }
            || DeclarationOf(contract, property) is not { } member
            || (Properties.IsRead(contract, property, member) && !IsReadOnlyView(contract, property)))
        {
            return false;
        }

        // A constructor may compute a value that has no setter.
        return member is PropertyInfo { SetMethod: not null } || (HasField(member) && !Samples.FollowsOtherFields(contract, property));
    }

    /// <summary>A preference for populating silently skips the collections that cannot be populated.</summary>
    private static bool IsReadOnlyView(JsonTypeInfo contract, JsonPropertyInfo property) =>
        contract.CreateObject is not null
        && StoredMember.Of(property).Contract is { Kind: JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary, CreateObject: null };

    private static MemberInfo? DeclarationOf(JsonTypeInfo contract, JsonPropertyInfo property)
    {
        var declared = property.AttributeProvider as MemberInfo ?? contract.Type.GetProperties(OfInstance)
            .Select(candidate => Properties.DeclarationOf(property, contract.Type, candidate.Name))
            .FirstOrDefault(candidate => candidate is not null);

        // Only the declaring type shows a private setter.
        return declared?.DeclaringType!.GetMember(declared.Name, OfInstance | BindingFlags.DeclaredOnly).FirstOrDefault() ?? declared;
    }

    private static bool HasField(MemberInfo member)
    {
        if (member is not PropertyInfo property || property.GetMethod?.IsDefined(typeof(CompilerGeneratedAttribute)) == true)
        {
            return true;
        }

        if (ReturnsField(property))
        {
            return true;
        }

        var others = property.DeclaringType!.GetProperties(OfInstance);
        return property.DeclaringType.GetFields(OfInstance).Any(field => IsNamedAfter(field, property) || IsListBehind(field));

        // As in Lines => _orderLines.AsReadOnly().
        bool IsListBehind(FieldInfo field) => !field.IsPublic
            && ElementTypeOf(field.FieldType) is { } element
            && element == ElementTypeOf(property.PropertyType)
            && !others.Any(other => IsNamedAfter(field, other));
    }

    /// <summary>Whether the getter is <c>=&gt; _field</c>, with a field of any name. A native program has no code to examine.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "The serializer calls the getter, so its code is kept.")]
    private static bool ReturnsField(PropertyInfo property)
    {
        const byte LoadThis = 0x02;
        const byte LoadField = 0x7B;
        const byte Return = 0x2A;
        return RuntimeFeature.IsDynamicCodeSupported
            && property.GetMethod?.GetMethodBody()?.GetILAsByteArray() is [LoadThis, LoadField, _, _, _, _, Return];
    }

    private static Type? ElementTypeOf(Type type) =>
        type.IsAssignableTo(typeof(IEnumerable)) ? StoredMember.ItemTypeOf(type) : null;

    private static bool IsNamedAfter(FieldInfo field, PropertyInfo property) =>
        field.Name.Split('_', '<', '>').Contains(property.Name, StringComparer.OrdinalIgnoreCase);
}
