using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Members;

/// <summary>Tells a property that holds a value from one that is computed.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Trimmed)]
internal static class PrivateState
{
    private const string Trimmed = "Generated contracts keep their properties. MayHoldValue allows for trimmed fields.";
    private const BindingFlags OfInstance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    public static MemberInfo? DeclarationOf(JsonPropertyInfo property)
    {
        var declared = property.AttributeProvider as MemberInfo;

        // Look the member up in its declaring type, because only that type shows a private setter.
        return declared?.DeclaringType!.GetMember(declared.Name, OfInstance | BindingFlags.DeclaredOnly).FirstOrDefault() ?? declared;
    }

    /// <summary>
    /// Whether the member's type has a field that can hold its value. Otherwise it is computed from other properties, and may rightly
    /// become empty. A native program knows no private fields, so each of its collections counts.
    /// </summary>
    public static bool MayHoldValue(MemberInfo member) =>
        member is not PropertyInfo property
        || HasOwnStorage(property)
        || SpareFieldsOf(property).Any()
        || (!RuntimeFeature.IsDynamicCodeSupported && KindOf(property.PropertyType).IsCollection);

    /// <summary>Narrows <see cref="MayHoldValue"/> for a single value: the property must change when a candidate field changes.</summary>
    /// <param name="owner">An object that the program never gets, because this changes it.</param>
    public static bool HoldsValue(MemberInfo member, object owner, object? stored) =>
        member is not PropertyInfo property
        || HasOwnStorage(property)
        || KindOf(property.PropertyType).IsCollection
        || SpareFieldsOf(property).Any(field => Follows(property, field, owner, stored));

    /// <summary>Whether the member is an automatic property, or its getter returns a field as it is.</summary>
    /// <param name="owner">An object that the program never gets, because this changes it.</param>
    public static bool ShowsField(MemberInfo member, object owner, Func<object?> readStored)
    {
        if (member is not PropertyInfo property || IsGenerated(property.GetMethod!))
        {
            return true;
        }

        var shown = property.GetValue(owner);
        return FieldOf(property) is { } named
            ? Equals(named.GetValue(owner), shown)
            : SpareFieldsOf(property).Any(field => Equals(field.GetValue(owner), shown) && Follows(property, field, owner, readStored()));
    }

    /// <summary>Whether an automatic property has a field of its name beside it. A setter would detach it from that field.</summary>
    public static bool IsView(PropertyInfo property) => IsAutomatic(property) && FieldOf(property) is { } field && !IsGenerated(field);

    /// <summary>Returns a test of whether an automatic property shows a private collection of another name.</summary>
    public static Predicate<object> FindViewTest(PropertyInfo property)
    {
        var own = BackingFieldOf(property);
        var others = KindOf(property.PropertyType).IsCollection ? SpareFieldsOf(property).Where(field => field != own).ToList() : [];
        return owner => others is not []
            && own?.GetValue(owner) is { } shown
            && (IsWrapper(shown.GetType()) || others.Exists(field => ReferenceEquals(field.GetValue(owner), shown)));

        // Such as ReadOnlyCollection<T>, or the values of a dictionary.
        static bool IsWrapper(Type type) => type.IsNested || type.Name.StartsWith("ReadOnly", StringComparison.Ordinal);
    }

    public static bool IsRecord(Type type) => type.GetMethod("<Clone>$") is not null;

    public static bool IsAutomatic(PropertyInfo property) => property.GetAccessors(nonPublic: true).All(IsGenerated);

    /// <summary>Whether a member's value can have changed since its object was created, so that the type cannot compute it again.</summary>
    public static bool IsMutable(MemberInfo member, JsonTypeInfoKind kind) =>
        member is PropertyInfo property
        && (property.SetMethod is not null || (FieldOf(property) is { } field && (!field.IsInitOnly || kind != JsonTypeInfoKind.None)));

    /// <summary>Returns the field that is named after a property: <c>_lines</c>, or else the one that the compiler has made.</summary>
    public static FieldInfo? FieldOf(PropertyInfo property) => property.DeclaringType!.GetFields(OfInstance)
        .Where(field => field.Name.Split('_', '<', '>').Contains(property.Name, StringComparer.OrdinalIgnoreCase))
        .MinBy(IsGenerated);

    /// <summary>Returns the field that the compiler has made for an automatic property; null if there is none.</summary>
    public static FieldInfo? BackingFieldOf(PropertyInfo property) =>
        property.DeclaringType!.GetField($"<{property.Name}>k__BackingField", OfInstance);

    public static bool IsGenerated(MemberInfo member) => member.IsDefined(typeof(CompilerGeneratedAttribute));

    private static bool HasOwnStorage(PropertyInfo property) =>
        property.SetMethod is not null || IsGenerated(property.GetMethod!) || FieldOf(property) is not null;

    /// <summary>Returns the fields of a property's kind after which no public property is named.</summary>
    private static IEnumerable<FieldInfo> SpareFieldsOf(PropertyInfo property) => property.DeclaringType!.GetFields(OfInstance)
        .ExceptBy(property.DeclaringType.GetProperties().Select(other => FieldOf(other)?.Name), field => field.Name)
        .Where(field => !field.IsPublic && KindOf(field.FieldType) == KindOf(property.PropertyType));

    private static bool Follows(PropertyInfo property, FieldInfo field, object owner, object? stored)
    {
        var type = Nullable.GetUnderlyingType(field.FieldType) ?? field.FieldType;
        var original = field.GetValue(owner);
        var shown = property.GetValue(owner);
        try
        {
            field.SetValue(owner, Numbers.IsNumber(type) ? Convert.ChangeType(sbyte.MaxValue, type, CultureInfo.InvariantCulture) : stored);
            return !Equals(shown, property.GetValue(owner));
        }
        finally
        {
            field.SetValue(owner, original);
        }
    }

    private static (bool IsCollection, Type? Values) KindOf(Type type) => (Nullable.GetUnderlyingType(type) ?? type) switch
    {
        var plain when Numbers.IsNumber(plain) => (false, typeof(decimal)),
        var plain when plain != typeof(string) && plain.IsAssignableTo(typeof(IEnumerable)) => (true, StoredMember.ItemTypeOf(plain)),
        var plain => (false, plain),
    };
}
