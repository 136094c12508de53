using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace RestReplicas.Client.Members;

/// <summary>Lets the serializer use non-public setters, and the fields of get-only properties.</summary>
[RequiresUnreferencedCode(WithReflection)]
[RequiresDynamicCode(WithReflection)]
internal static class PrivateSetters
{
    private const string WithReflection = "Only the default resolver adds setters, and trimmed programs do not have it.";

    /// <summary>
    /// Adds the setters, except with <c>IgnoreReadOnlyProperties</c>: setters would store values that the program leaves out.
    /// </summary>
    /// <param name="preserves">Whether <see cref="ReplicaStoreOptions.PreserveStoredValues"/> is set.</param>
    public static void Add(JsonTypeInfo contract, bool preserves)
    {
        foreach (var property in contract.Properties.Where(property => property.Get is not null))
        {
            if (PrivateState.DeclarationOf(contract, property) is not PropertyInfo declared)
            {
                continue;
            }

            // The serializer adds extension data to what the getter returns, which a hand-written getter may not keep.
            if (property.Set is null
                && !contract.Options.IgnoreReadOnlyProperties
                && (!property.IsExtensionData || PrivateState.IsAutomatic(declared))
                && FindSetter(declared, readsAutomatic: preserves || property.IsExtensionData) is { } setter
                && (property.CustomConverter is not null || CanCreate(property.PropertyType, contract.Options)))
            {
                property.Set = setter;
            }

            // A hand-written setter or a callback may restore the order itself.
            var hasOwnCode = contract.OnDeserialized is not null || (declared.CanWrite && !PrivateState.IsAutomatic(declared));
            if (!hasOwnCode && (preserves || declared.GetSetMethod() is null))
            {
                KeepOrderOfStacks(property);
            }
        }
    }

    /// <summary>Reads stacks a second time, which reverses them again.</summary>
    private static void KeepOrderOfStacks(JsonPropertyInfo property)
    {
        if (property is { Set: { } set, CustomConverter: null, PropertyType: var type, Options: var options } && Stacks.HasStacks(type))
        {
            property.Set = (owner, value) => set(owner, JsonSerializer.SerializeToElement(value, type, options).Deserialize(type, options));
        }
    }

    /// <param name="readsAutomatic">Whether an automatic get-only property needs no <c>[JsonInclude]</c>.</param>
    private static Action<object, object?>? FindSetter(PropertyInfo property, bool readsAutomatic)
    {
        var field = PrivateState.FieldOf(property);
        var hasOwnField = field is not null && !PrivateState.IsGenerated(field);
        if (property.SetMethod is { IsPublic: false } setter)
        {
            // An automatic property beside a field of the same name is a view of that field. A setter would detach the view.
            var isView = PrivateState.IsGenerated(setter) && hasOwnField;
            return isView ? null : (owner, value) => setter.Invoke(owner, BindingFlags.DoNotWrapExceptions, null, [value], null);
        }

        var isAutomatic = !property.CanWrite && PrivateState.IsAutomatic(property) && !hasOwnField;
        var target = isAutomatic ? PrivateState.BackingFieldOf(property) : field;
        var isWanted = property.IsDefined(typeof(JsonIncludeAttribute)) || (isAutomatic && readsAutomatic);
        return isWanted && target is not null && Accepts(target.FieldType, property.PropertyType)
            ? (owner, value) => target.SetValue(owner, Convert(value, target.FieldType, target.GetValue(owner)))
            : null;
    }

    /// <summary>
    /// Whether the serializer can create the type. A property of another type, such as an interface, counts as computed.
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
