using System.Reflection;
using System.Text.Json.Serialization.Metadata;

namespace RestReplicas.Client.Objects;

internal enum PropertyRole
{
    /// <summary>The property is not written.</summary>
    Ignored,

    /// <summary>The property holds a value, which is read back.</summary>
    Read,

    /// <summary>The getter holds no value of its own.</summary>
    Computed,

    /// <summary>The program says that the value need not come back.</summary>
    Discarded,

    /// <summary>The property holds a value that cannot be read back.</summary>
    Unreadable,
}

/// <summary>The decision about one property or public field.</summary>
/// <param name="Declaration">Null if the program's own resolver has made up the property.</param>
internal sealed record PropertyState(JsonPropertyInfo Property, MemberInfo? Declaration)
{
    public PropertyRole Role { get; init; }

    /// <summary>Assigns a value that the serializer itself cannot assign; otherwise null.</summary>
    public Action<object, object?>? Setter { get; init; }

    /// <summary>Whether the serializer fills the initial value, so that it need not create one.</summary>
    public bool IsPopulated { get; init; }

    /// <summary>For <see cref="PropertyRole.Unreadable"/>, the reason and the advice.</summary>
    public string? Fault { get; private init; }

    /// <summary>The name in C#, with that of the declaring type: <c>Order.Lines</c>.</summary>
    public string FullName => $"{TypeNames.Of(Declaration?.DeclaringType ?? Property.DeclaringType)}.{Declaration?.Name ?? Property.Name}";

    /// <summary>The field whose value a hand-written getter must return, because reading fills that field; otherwise null.</summary>
    public FieldInfo? ShownField { get; init; }

    /// <summary>Whether a computed getter has a field of its name, which may be a cache, or hold a value that would be lost.</summary>
    public bool MayHoldValue { get; init; }

    /// <summary>The condition of the property's own <c>[JsonIgnore]</c>, or else of that on its contract's type.</summary>
    public JsonIgnoreCondition? IgnoreCondition =>
        Declaration?.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition
        ?? Owner?.GetCustomAttribute<JsonIgnoreAttribute>(inherit: false)?.Condition;

    /// <summary>The type of the contract, which may derive from the one that declares the property.</summary>
    public Type? Owner { get; init; }

    public static PropertyState Of(JsonPropertyInfo property) => new(property, Declarations.Of(property));

    /// <param name="reason">The rest of a sentence that begins with the property, and advice.</param>
    public PropertyState Refuse(string reason) => this with
    {
        Role = PropertyRole.Unreadable,
        Setter = null,
        ShownField = null,
        Fault = TypeNames.IsOfDotNet(Property.DeclaringType)
            ? TypeNames.AdviseConverter(Property.DeclaringType)
            : $"{FullName} {reason} If the value need not be kept, add [JsonIgnore], or put \"{FullName}\" into the option "
                + "DiscardedProperties.",
    };
}
