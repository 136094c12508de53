using System.Collections;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace RestReplicas.Client.Objects;

/// <summary>
/// Contracts for the collections that the serializer does not read back. It cannot create read-only ones. It writes a stack's top first,
/// but also pushes it first.
/// </summary>
internal static class CollectionContracts
{
    private static readonly Type[] Stacks =
        [typeof(Stack), typeof(Stack<>), typeof(ConcurrentStack<>), typeof(ImmutableStack<>), typeof(IImmutableStack<>)];

    private static readonly Type[] ReadOnly = [typeof(ReadOnlyCollection<>), typeof(ReadOnlySet<>), typeof(ReadOnlyDictionary<,>)];

    /// <summary>The properties that the interfaces of collections ask for.</summary>
    private static readonly string[] OfInterfaces = ["Count", "IsReadOnly", "IsFixedSize", "IsSynchronized", "SyncRoot", "Keys", "Values"];

    public static bool IsStack(Type type) => Declarations.WithBases(type).Any(each => Stacks.Contains(DefinitionOf(each)));

    public static bool CanReplace(JsonTypeInfo contract) =>
        contract is { Kind: not JsonTypeInfoKind.None, Type.IsGenericType: true }
        && Stacks.Concat(ReadOnly).Contains(DefinitionOf(contract.Type))
        && FieldSetters.AreAvailableFor(contract);

    /// <summary>Returns null if the contract stays as it is.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2060", Justification = FieldSetters.WithReflection)]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = FieldSetters.WithReflection)]
    public static JsonTypeInfo? Replace(JsonTypeInfo contract)
    {
        if (!CanReplace(contract))
        {
            return null;
        }

        Func<Type, JsonSerializerOptions, JsonTypeInfo> example = contract.KeyType is null ? OfElements<object> : OfEntries<object, object>;
        var create = example.Method.GetGenericMethodDefinition().MakeGenericMethod(contract.Type.GenericTypeArguments);
        var replaced = (JsonTypeInfo)create.Invoke(null, [DefinitionOf(contract.Type), contract.Options])!;
        replaced.NumberHandling = contract.NumberHandling;
        return replaced;
    }

    /// <summary>Returns null unless the type is a stack.</summary>
    public static string? FindStackFault(Type type) =>
        IsStack(type) ? $"The serializer would reverse the order of {TypeNames.Of(type)} when it reads it. Use a list." : null;

    /// <summary>Returns null unless a program's collection has state beside its elements.</summary>
    public static string? FindStateFault(Type type)
    {
        var properties = Declarations.PropertiesOf(type).Where(property =>
            property.GetMethod is { IsPublic: true } getter
            && getter.GetParameters() is []
            && !TypeNames.IsOfDotNet(property.DeclaringType!)
            && !OfInterfaces.Contains(property.Name)
            && (property.CanWrite || Declarations.IsAutomatic(property) || ShowsOwnValue(property)));
        var held = properties.Concat<MemberInfo>(Declarations.FieldsOf(type).Where(field => field.IsPublic))
            .FirstOrDefault(member => !TypeNames.IsOfDotNet(member.DeclaringType!) && !member.IsDefined(typeof(JsonIgnoreAttribute)));
        return held is null
            ? null
            : $"{TypeNames.Of(type)} is stored as its elements, without {held.Name}. Use a class that has the elements in a property. "
                + "If the value need not be kept, add [JsonIgnore].";

        static bool ShowsOwnValue(PropertyInfo property) => Declarations.FieldOf(property) is { } field
            && !TypeNames.IsOfDotNet(field.DeclaringType!)
            && !Declarations.IsCollection(field.FieldType);
    }

    private static Type DefinitionOf(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : type;

    private static JsonTypeInfo OfElements<T>(Type definition, JsonSerializerOptions options)
    {
        return definition switch
        {
            _ when definition == typeof(Stack<>) => Of(elements => new Stack<T>(elements.Reverse())),
            _ when definition == typeof(ConcurrentStack<>) => Of(elements => new ConcurrentStack<T>(elements.Reverse())),
            _ when definition == typeof(ImmutableStack<>) => Of(elements => ImmutableStack.CreateRange(elements.Reverse())),
            _ when definition == typeof(IImmutableStack<>) => Of<IImmutableStack<T>>(all => ImmutableStack.CreateRange(all.Reverse())),
            _ when definition == typeof(ReadOnlySet<>) => Of(elements => new ReadOnlySet<T>(elements.ToHashSet())),
            _ => Of(elements => elements.ToList().AsReadOnly()),
        };

        JsonTypeInfo Of<TCollection>(Func<IEnumerable<T>, TCollection> create)
            where TCollection : IEnumerable<T> => JsonMetadataServices.CreateImmutableEnumerableInfo(options, new(), create);
    }

    [SuppressMessage("Performance", "CA1859", Justification = "It has the signature of OfElements.")]
    private static JsonTypeInfo OfEntries<TKey, TValue>(Type definition, JsonSerializerOptions options)
        where TKey : notnull =>
        JsonMetadataServices.CreateImmutableDictionaryInfo<ReadOnlyDictionary<TKey, TValue>, TKey, TValue>(
            options, new(), entries => entries.ToDictionary().AsReadOnly());
}
