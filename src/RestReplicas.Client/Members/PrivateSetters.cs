using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace RestReplicas.Client.Members;

/// <summary>Lets the serializer use non-public setters, and the field of a get-only property with <c>[JsonInclude]</c>.</summary>
[RequiresUnreferencedCode(WithReflection)]
[RequiresDynamicCode(WithReflection)]
internal static class PrivateSetters
{
    private const string WithReflection = "Only the default resolver adds setters, and trimmed programs do not have it.";

    /// <summary>
    /// Adds the setters, except with <c>IgnoreReadOnlyProperties</c>: setters would store values that the program leaves out.
    /// </summary>
    public static void Add(JsonTypeInfo contract)
    {
        foreach (var property in contract.Properties.Where(property => property is { Set: null, Get: not null, IsExtensionData: false }))
        {
            if (!contract.Options.IgnoreReadOnlyProperties
                && PrivateState.DeclarationOf(contract, property) is PropertyInfo declared
                && FindSetter(declared) is { } setter
                && (property.CustomConverter is not null || CanCreate(property.PropertyType, contract.Options)))
            {
                property.Set = setter;
            }
        }
    }

    private static Action<object, object?>? FindSetter(PropertyInfo property)
    {
        var field = PrivateState.FieldOf(property);
        if (property.SetMethod is { IsPublic: false } setter)
        {
            // An automatic property beside a field of the same name is a view of that field. A setter would detach the view.
            var isView = PrivateState.IsGenerated(setter) && field is not null && !PrivateState.IsGenerated(field);
            return isView ? null : (owner, value) => setter.Invoke(owner, BindingFlags.DoNotWrapExceptions, null, [value], null);
        }

        return property.IsDefined(typeof(JsonIncludeAttribute)) && field is not null && Accepts(field.FieldType, property.PropertyType)
            ? (owner, value) => field.SetValue(owner, Convert(value, field.FieldType, field.GetValue(owner)))
            : null;
    }

    /// <summary>
    /// Whether the serializer can create the type. A setter for another type, such as an interface, would make the document unreadable.
    /// </summary>
    private static bool CanCreate(Type type, JsonSerializerOptions options)
    {
        var plain = new JsonSerializerOptions(options) { TypeInfoResolver = JsonSerializerOptions.Default.TypeInfoResolver };
        try
        {
            var contract = StoredMember.ContractOf(type, plain)!;
            if (contract.Kind is JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary)
            {
                JsonSerializer.Deserialize(contract.Kind == JsonTypeInfoKind.Enumerable ? "[]" : "{}", contract);
                return StoredMember.ItemTypeOf(type) is not { } item || CanCreate(item, options);
            }

            return contract is { Kind: JsonTypeInfoKind.None } or { PolymorphismOptions: not null } or { CreateObject: not null }
                || HasConstructor(contract.Type);
        }
        catch (Exception error) when (error is NotSupportedException or InvalidOperationException)
        {
            return false;
        }
    }

    private static bool HasConstructor(Type type) =>
        type.GetConstructors() is [_]
        || type.GetTypeInfo().DeclaredConstructors.Any(constructor => constructor.IsDefined(typeof(JsonConstructorAttribute)));

    /// <summary>
    /// Whether the field can hold the property's value. The serializer reads read-only interfaces as lists or dictionaries.
    /// </summary>
    private static bool Accepts(Type field, Type property)
    {
        Type[] usual = [typeof(List<>), typeof(IList<>), typeof(ICollection<>), typeof(HashSet<>), typeof(Dictionary<,>)];
        var isUsual = field.IsGenericType && usual.Contains(field.GetGenericTypeDefinition());
        return field.IsAssignableFrom(property)
            || (isUsual && property.IsInterface && property.GenericTypeArguments.SequenceEqual(field.GenericTypeArguments));
    }

    /// <summary>Converts a value to the field's type. A set or a dictionary keeps the comparer of the field's initial value.</summary>
    private static object? Convert(object? value, Type field, object? initial)
    {
        if (value is IEnumerable && initial?.GetType().GetProperty("Comparer")?.GetValue(initial) is { } comparer)
        {
            return Activator.CreateInstance(initial.GetType(), [value, comparer]);
        }

        return value is null || field.IsInstanceOfType(value) ? value : Activator.CreateInstance(field, [value]);
    }
}
