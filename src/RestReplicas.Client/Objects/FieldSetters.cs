using System.Collections;
using System.Collections.ObjectModel;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace RestReplicas.Client.Objects;

/// <summary>Assigns the value of a get-only property to its field.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2055", Justification = WithReflection)]
[UnconditionalSuppressMessage("Trimming", "IL2067", Justification = WithReflection)]
[UnconditionalSuppressMessage("Trimming", "IL2072", Justification = WithReflection)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = WithReflection)]
[UnconditionalSuppressMessage("AOT", "IL3050", Justification = WithReflection)]
internal static class FieldSetters
{
    public const string WithReflection = "Only contracts from reflection get here, and trimmed programs have none.";

    /// <summary>The collections with a constructor that copies another one. The first three stand in for interfaces.</summary>
    private static readonly Type[] Mutable =
    [
        typeof(List<>), typeof(HashSet<>), typeof(Dictionary<,>), typeof(SortedSet<>), typeof(SortedDictionary<,>), typeof(SortedList<,>),
        typeof(Queue<>), typeof(LinkedList<>), typeof(ObservableCollection<>), typeof(ConcurrentDictionary<,>), typeof(ConcurrentQueue<>),
    ];

    /// <summary>A generated context has the same limits in every program, so that a test shows what a native program will do.</summary>
    public static bool AreAvailableFor(JsonTypeInfo contract) =>
        Declarations.AreFieldsVisible && contract.OriginatingResolver is DefaultJsonTypeInfoResolver;

    public static bool IsMutableCollection(Type type) => type.IsGenericType && Mutable.Contains(type.GetGenericTypeDefinition());

    /// <summary>Whether the field can hold the property's value, or a copy of its elements.</summary>
    public static bool Accepts(Type field, Type property) =>
        field.IsAssignableFrom(property) || (ArgumentsOf(field).SequenceEqual(ArgumentsOf(property)) && CopyTypeOf(field) is not null);

    public static Action<object, object?> Of(FieldInfo field, Type property)
    {
        if (!Declarations.IsCollection(property))
        {
            return field.SetValue;
        }

        var copy = field.FieldType == property ? null : CopyTypeOf(field.FieldType);

        // Other programs write null for an empty list. The type's code relies on the collection that it has created.
        var isNeverNull = new NullabilityInfoContext().Create(field).WriteState == NullabilityState.NotNull;
        var takesNull = !isNeverNull || field.DeclaringType!.IsValueType; // a default struct has null in each field
        return (owner, value) =>
        {
            if (value is not null || takesNull)
            {
                field.SetValue(owner, value is IEnumerable items ? Convert(items, copy, field.GetValue(owner)) : null);
            }
        };
    }

    private static Type[] ArgumentsOf(Type type) => type.GetElementType() is { } element ? [element] : type.GenericTypeArguments;

    /// <summary>Returns the type of a copy that the field can hold; null if there is none.</summary>
    private static Type? CopyTypeOf(Type field)
    {
        var arguments = field.GenericTypeArguments;
        var candidates = Mutable.Where(type => type.GetGenericArguments().Length == arguments.Length);
        return field.IsSZArray ? field : candidates.Select(type => type.MakeGenericType(arguments)).FirstOrDefault(field.IsAssignableFrom);
    }

    /// <summary>A set or a dictionary keeps the type and the comparer of the field's initial value.</summary>
    private static object Convert(IEnumerable items, Type? copy, object? initial)
    {
        if (initial is not null && IsMutableCollection(initial.GetType()) && ComparerOf(initial) is { } comparer)
        {
            var fits = items.GetType() == initial.GetType() && comparer.Equals(ComparerOf(items));
            return fits ? items : Activator.CreateInstance(initial.GetType(), [items, comparer])!;
        }

        if (initial?.GetType() == items.GetType() && initial.GetType().GetProperty("KeyComparer") is { } ofImmutable)
        {
            Type[] parameters = [ofImmutable.PropertyType];
            var convert = items.GetType().GetMethod("WithComparer", parameters) ?? items.GetType().GetMethod("WithComparers", parameters);
            return convert?.Invoke(items, [ofImmutable.GetValue(initial)]) ?? items;
        }

        if (copy is null || copy == items.GetType())
        {
            return items;
        }

        return copy.IsArray
            ? new ArrayList(items.Cast<object?>().ToList()).ToArray(copy.GetElementType()!)
            : Activator.CreateInstance(copy, [items])!;
    }

    private static object? ComparerOf(object collection) => collection.GetType().GetProperty("Comparer")?.GetValue(collection);
}
