using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace RestReplicas.Client.Objects;

/// <summary>Finds the members of a program's types.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = Trimmed)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = Trimmed)]
internal static class Declarations
{
    public const string Trimmed = "Generated contracts keep their properties. The manual says what a native program cannot see.";

    private const BindingFlags Own = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Looks the member up in its declaring type, because only that type shows a private setter.</summary>
    public static MemberInfo? Of(JsonPropertyInfo property)
    {
        var declared = property.AttributeProvider as MemberInfo;
        return declared?.DeclaringType!.GetMember(declared.Name, Own).FirstOrDefault() ?? declared;
    }

    public static IEnumerable<Type> WithBases(Type? type) =>
        type is null || type == typeof(object) ? [] : [type, .. WithBases(type.BaseType)];

    public static IEnumerable<FieldInfo> FieldsOf(Type type) => WithBases(type).SelectMany(each => each.GetFields(Own));

    public static IEnumerable<PropertyInfo> PropertiesOf(Type type) => WithBases(type).SelectMany(each => each.GetProperties(Own));

    /// <summary>Returns the methods and constructors, those of a derived type first.</summary>
    public static IEnumerable<MethodBase> MethodsOf(Type type) =>
        WithBases(type).SelectMany(each => each.GetMethods(Own).Concat<MethodBase>(each.GetConstructors(Own)));

    public static bool IsGenerated(MemberInfo member) => member.IsDefined(typeof(CompilerGeneratedAttribute));

    public static bool IsCollection(Type type) => type != typeof(string) && type.IsAssignableTo(typeof(IEnumerable));

    /// <summary>Returns the field that the compiler has made for a property; null if there is none.</summary>
    public static FieldInfo? BackingFieldOf(PropertyInfo property) =>
        property.DeclaringType!.GetField($"<{property.Name}>k__BackingField", Own)
        ?? property.DeclaringType.GetField($"<{property.Name}>i__Field", Own); // of an anonymous type

    /// <summary>Whether a field is named after a property, as <c>_lines</c> is.</summary>
    public static bool IsNamedAfter(FieldInfo field, MemberInfo property) =>
        field.Name.Split('_', '<', '>').Contains(property.Name, StringComparer.OrdinalIgnoreCase);
}
