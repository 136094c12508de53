using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using RestReplicas.Client.Json;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Objects;

/// <summary>Checks for each written object what its declarations leave open. Most types need none of these checks.</summary>
/// <param name="reading">The options that read the object back.</param>
internal sealed class ValueChecks(Type type, TypeState state, JsonSerializerOptions reading)
{
    private static readonly Type[] Unordered = [typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IDictionary<,>)];

    private readonly PropertyState[] _showing = [.. state.Properties.Where(each => each.ShownField is not null)];

    /// <summary>The members whose values only a read of the whole object can show to come back.</summary>
    private readonly MemberInfo[] _unsure =
        [.. state.Properties.Where(each => each.MayHoldValue).Select(each => each.Declaration!), .. state.Hidden];

    /// <summary>Returns the reason and the advice; null if the object comes back.</summary>
    public string? FindFault(object value)
    {
        foreach (var each in _showing)
        {
            // The getter comes first, because it may fill its field.
            if (!AreEqual(each.Property.Get!(value), each.ShownField!.GetValue(value)))
            {
                var field = Declarations.SourceNameOf(each.ShownField);
                return each.Refuse(
                    $"differs from the field '{field}', into which it would be read. Let the getter return that field as it is, or give "
                    + "the property a private setter.").Fault;
            }
        }

        return _unsure is [] ? null : FindLoss(value);
    }

    private static object? ValueOf(MemberInfo member, object owner) => member is PropertyInfo property
        ? property.GetValue(owner, BindingFlags.DoNotWrapExceptions, binder: null, index: null, culture: null)
        : ((FieldInfo)member).GetValue(owner);

    private static bool AreEqual(object? shown, object? held)
    {
        if (Equals(shown, held))
        {
            return true;
        }

        if (shown is not IEnumerable or string || held is not (IEnumerable or null) or string)
        {
            return false;
        }

        var shownElements = StoredMember.ElementsOf(shown);
        var heldElements = StoredMember.ElementsOf(held);
        return shownElements.SequenceEqual(heldElements) || (IsUnordered(held) && shownElements.ToHashSet().SetEquals(heldElements));
    }

    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = FieldSetters.WithReflection)]
    private static bool IsUnordered(object? collection) => collection is not null
        && collection.GetType().GetInterfaces().Any(each => each.IsGenericType && Unordered.Contains(each.GetGenericTypeDefinition()));

    private string? FindLoss(object value)
    {
        var contract = reading.GetTypeInfo(type);
        var copy = JsonSerializer.Deserialize(JsonSerializer.SerializeToUtf8Bytes(value, contract), contract)!;
        if (Array.Find(_unsure, member => !ComesBack(member, value, copy)) is not { } lost)
        {
            return null;
        }

        return state.Properties.FirstOrDefault(each => each.Declaration == lost) is { } getter
            ? getter.Refuse(
                $"has its value in the private '{Declarations.SourceNameOf(Declarations.FieldOf((PropertyInfo)lost)!)}', which has "
                + "another type, and is not stored. Give the property a private setter that restores it.").Fault
            : $"{TypeNames.Of(lost.DeclaringType!)}.{lost.Name} is not stored, because {TypeNames.Of(type)} hides it with 'new'. "
                + "Rename one of the two, or override the property. If the value need not be kept, add [JsonIgnore] to the hidden one.";
    }

    /// <summary>The getter comes first, because it fills its field if that is a cache.</summary>
    private bool ComesBack(MemberInfo member, object owner, object copy) =>
        ComesBack(ValueOf(member, owner), ValueOf(member, copy))
        && (member is not PropertyInfo property
            || Declarations.FieldOf(property) is not { } field
            || !(field.FieldType.IsValueType || field.FieldType.IsAssignableTo(typeof(IEnumerable)))
            || ComesBack(field.GetValue(owner), field.GetValue(copy)));

    private bool ComesBack(object? value, object? read) =>
        Equals(value, read) || (value is not null && read is not null && TextOf(value) is { } text && text == TextOf(read));

    private string? TextOf(object value) =>
        reading.TryGetTypeInfo(value.GetType(), out var contract) ? JsonText.Write(value, contract) : null;
}
