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

    /// <summary>The end of a backing field's name in C#, where a hand-written getter can have one, too.</summary>
    private const string BackingSuffix = ">k__BackingField";

    private const BindingFlags Own = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>False in a native program, which lacks the fields that no code names by reflection.</summary>
    public static bool AreFieldsVisible => RuntimeFeature.IsDynamicCodeSupported;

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

    public static bool IsGenerated(MemberInfo member) => member.IsDefined(typeof(CompilerGeneratedAttribute));

    public static bool IsCollection(Type type) => type != typeof(string) && type.IsAssignableTo(typeof(IEnumerable));

    public static bool IsPositionalRecord(Type type) =>
        type.GetConstructors().Length == 1 && type.GetMethods(Own).Any(method => method.Name == "Deconstruct" && IsGenerated(method));

    public static bool IsIgnored(MemberInfo member) =>
        member.GetCustomAttribute<JsonIgnoreAttribute>() is { Condition: JsonIgnoreCondition.Always };

    /// <summary>Returns the field that a compiler has made for a property; null if there is none.</summary>
    public static FieldInfo? BackingFieldOf(PropertyInfo property)
    {
        var owner = property.DeclaringType!;
        var name = property.Name;
        return owner.GetField($"<{name}{BackingSuffix}", Own)
            ?? owner.GetField($"<{name}>i__Field", Own) // an anonymous type
            ?? owner.GetField($"{name}@", Own) // F#
            ?? owner.GetField($"${name}", Own) // an anonymous type of Visual Basic
            ?? (owner.GetField($"_{name}", Own) is { } ofVisualBasic && IsGenerated(ofVisualBasic) ? ofVisualBasic : null);
    }

    /// <summary>Whether the getter returns its backing field and nothing else.</summary>
    public static bool IsAutomatic(PropertyInfo property) =>
        property.GetMethod is { } getter && (IsGenerated(getter) || (BackingFieldOf(property) is { } field && !IsBacking(field)));

    /// <summary>Returns the backing field, or else the nearest private field that is named after the property.</summary>
    public static FieldInfo? FieldOf(PropertyInfo property) =>
        BackingFieldOf(property)
        ?? FieldsOf(property.DeclaringType!).FirstOrDefault(field => !field.IsPublic && !IsBacking(field) && IsNamedAfter(field, property));

    /// <summary>Returns a field's name in its source: that of the property or parameter for which the compiler has made it.</summary>
    public static string SourceNameOf(FieldInfo field) => field.Name.Split(['<', '>', '@', '$'], StringSplitOptions.RemoveEmptyEntries)[0];

    private static bool IsBacking(FieldInfo field) => field.Name.EndsWith(BackingSuffix, StringComparison.Ordinal);

    private static bool IsNamedAfter(FieldInfo field, PropertyInfo property)
    {
        var name = SourceNameOf(field);
        var withoutPrefix = name.StartsWith("m_", StringComparison.Ordinal) ? name[2..] : name;
        return WithoutUnderscores(withoutPrefix).Equals(WithoutUnderscores(property.Name), StringComparison.OrdinalIgnoreCase);

        static string WithoutUnderscores(string text) => text.Replace("_", "", StringComparison.Ordinal);
    }
}
