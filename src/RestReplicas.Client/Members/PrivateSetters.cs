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
            if (PrivateState.DeclarationOf(property) is not PropertyInfo declared)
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
                property.Set = preserves ? SparingViews(setter, declared) : setter;
            }

            // A hand-written setter or a callback may restore the order itself.
            var hasOwnCode = contract.OnDeserialized is not null || (declared.CanWrite && !PrivateState.IsAutomatic(declared));
            if (!hasOwnCode && (preserves || declared.GetSetMethod() is null))
            {
                KeepOrderOfStack(property);
            }
        }
    }

    /// <summary>Leaves a view attached to its collection. If it then lacks the stored items, the read throws.</summary>
    private static Action<object, object?> SparingViews(Action<object, object?> set, PropertyInfo property)
    {
        var isView = PrivateState.FindViewTest(property);
        return (owner, value) =>
        {
            if (!isView(owner))
            {
                set(owner, value);
            }
        };
    }

    /// <summary>Copies a stack, which reverses it again.</summary>
    private static void KeepOrderOfStack(JsonPropertyInfo property)
    {
        var type = property.PropertyType;
        var isStack = type.IsGenericType && type.GetGenericTypeDefinition() == typeof(Stack<>);
        if (isStack && property is { Set: { } set, CustomConverter: null } && !property.Options.Converters.Any(own => own.CanConvert(type)))
        {
            property.Set = (owner, value) => set(owner, value is null ? null : Activator.CreateInstance(type, [value]));
        }
    }

    /// <param name="readsAutomatic">Whether an automatic get-only property needs no <c>[JsonInclude]</c>.</param>
    private static Action<object, object?>? FindSetter(PropertyInfo property, bool readsAutomatic)
    {
        if (PrivateState.IsView(property))
        {
            return null;
        }

        if (property.SetMethod is { IsPublic: false } setter)
        {
            return (owner, value) => setter.Invoke(owner, BindingFlags.DoNotWrapExceptions, null, [value], null);
        }

        var isAutomatic = !property.CanWrite && PrivateState.IsAutomatic(property);
        var target = isAutomatic ? PrivateState.BackingFieldOf(property) : PrivateState.FieldOf(property);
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
        if (value is IEnumerable && ComparerOf(initial) is { } comparer && !HasComparer(comparer))
        {
            return Activator.CreateInstance(initial!.GetType(), [value, comparer]);
        }

        return value is null || field.IsInstanceOfType(value) ? value : Activator.CreateInstance(field, [value]);

        bool HasComparer(object wanted) => value.GetType() == initial!.GetType() && wanted.Equals(ComparerOf(value));

        static object? ComparerOf(object? collection) => collection?.GetType().GetProperty("Comparer")?.GetValue(collection);
    }
}
