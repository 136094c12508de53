using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Json;
using RestReplicas.Client.Objects;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Members;

/// <summary>A place in the documents of a type: where it is in the JSON, and how the serializer writes its values.</summary>
/// <param name="Type">The type in C#.</param>
internal sealed partial record StoredMember(JsonSerializerOptions Options, Type Type)
{
    /// <summary>Options for members with a number handling of their own, which are costly to create.</summary>
    private static readonly ConditionalWeakTable<JsonSerializerOptions, ConcurrentDictionary<JsonNumberHandling, JsonSerializerOptions>>
        Variants = [];

    private static readonly Type[] OrderedTypes =
    [
        typeof(string), typeof(char), typeof(bool), typeof(Guid), typeof(DateTime), typeof(DateTimeOffset), typeof(DateOnly),
        typeof(TimeOnly),
    ];

    /// <summary>The contract of the type; null if it is not known, or a converter of the property replaces it.</summary>
    public JsonTypeInfo? Contract { get; init; }

    /// <summary>Null for the document, an element of an array, or an entry of a dictionary.</summary>
    public JsonPropertyInfo? Property { get; init; }

    public JsonNumberHandling NumberHandling { get; init; }

    /// <summary>Whether the property is written, but not read.</summary>
    public bool IsComputed { get; init; }

    /// <summary>Replaces the serializer: for the value of a typed id in another form, and for a document of a derived type.</summary>
    public Func<object, string>? Writer { get; init; }

    /// <summary>The type without <see cref="Nullable{T}"/>.</summary>
    public Type ValueType => Nullable.GetUnderlyingType(Type) ?? Type;

    public bool CanBeNull => !Type.IsValueType || Type != ValueType;

    public JsonTypeInfoKind Kind => Contract?.Kind ?? JsonTypeInfoKind.None;

    /// <summary>Whether the program's own converter writes the values, so that nothing is known about their form.</summary>
    public bool HasOwnConverter => Contract?.Converter.GetType().Assembly != typeof(JsonSerializer).Assembly;

    public bool IsText => ValueType == typeof(string) && !HasOwnConverter;

    public bool IsNumberAsText => Numbers.IsNumber(ValueType) && NumberHandling.HasFlag(JsonNumberHandling.WriteAsString);

    public bool IsPlainNumber => Numbers.IsNumber(ValueType) && !HasOwnConverter && !IsNumberAsText;

    /// <summary>Whether the stored values have the same order as the values in C#.</summary>
    public bool IsOrdered => ValueType switch
    {
        { IsEnum: true } => AllValues.All(value => Write(value) == ((Enum)value).ToString("D")),
        _ when HasOwnConverter || IsNumberAsText => false,
        var type => Numbers.IsNumber(type) || OrderedTypes.Contains(type),
    };

    /// <summary>Whether <see cref="AllValues"/> are all that the member can have, apart from null.</summary>
    public bool HasFewValues => ValueType == typeof(bool) || (ValueType.IsEnum && !ValueType.IsDefined(typeof(FlagsAttribute), false));

    /// <summary>The values of a Boolean, or the named values of an enumeration.</summary>
    public IEnumerable<object> AllValues => ValueType.IsEnum
        ? Enum.GetValuesAsUnderlyingType(ValueType).Cast<object>().Distinct().Select(number => Enum.ToObject(ValueType, number))
        : [false, true];

    /// <summary>The default of the property's type, such as null or 0.</summary>
    public object? Default => Property is null ? null : Evaluator.DefaultOf(Property.PropertyType);

    /// <summary>Whether the serializer leaves out a default that is not null, such as 0.</summary>
    public bool OmitsDefault =>
        (Property?.ShouldSerialize is not null || Options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingDefault)
        && Default is { } value
        && Omits(value);

    /// <summary>Returns a property without its place.</summary>
    public static StoredMember Of(JsonPropertyInfo property) => new(property.Options, property.PropertyType)
    {
        Contract = property.CustomConverter is null ? ContractOf(property.PropertyType, property.Options) : null,
        Property = property,
        Getter = property.Get,
    };

    /// <summary>Returns the type of a list's elements, or of a dictionary's values; null if the type does not name it.</summary>
    public static Type? ItemTypeOf(Type container) => container.GetElementType() ?? container.GenericTypeArguments.LastOrDefault();

    public static JsonTypeInfo? ContractOf(Type type, JsonSerializerOptions options) =>
        options.TryGetTypeInfo(Nullable.GetUnderlyingType(type) ?? type, out var contract) ? contract : null;

    /// <summary>Whether the serializer leaves the member out if it has this value.</summary>
    public bool Omits(object? value) => Property switch
    {
        null => false,
        { ShouldSerialize: { } isWritten } => !IsWritten(isWritten, value),
        _ when Options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingDefault => Equals(value, Default),
        _ => Options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingNull && value is null,
    };

    /// <summary>Whether the value is an infinity that the serializer writes, as a string.</summary>
    public bool WritesInfinity(object? value) =>
        Numbers.IsInfinite(value)
        && ValueType.IsInstanceOfType(value)
        && NumberHandling.HasFlag(JsonNumberHandling.AllowNamedFloatingPointLiterals);

    /// <summary>Returns the JSON that a document has for this value.</summary>
    public string Write(object? value) => Write(value, Options);

    /// <summary>Like <see cref="Write(object)"/>, for a value that must come back when it is read.</summary>
    /// <exception cref="NotSupportedException">The value would not come back.</exception>
    public string WriteToStore(object? value) =>
        Surrogates.Check(Write(value, StateResolver.Of(Options)?.Writing ?? Options));

    /// <summary>Returns the value that this JSON is read as.</summary>
    public object? Read(string json) => WholeNumbers.Deserialize(Encoding.UTF8.GetBytes(json), ContractForValues(Options));

    private string Write(object? value, JsonSerializerOptions options) =>
        value is null ? "null" : Writer?.Invoke(value) ?? JsonText.Write(value, ContractForValues(options));

    private JsonTypeInfo ContractForValues(JsonSerializerOptions options) => Property?.CustomConverter is { } converter
        ? JsonText.ContractOf(converter, Property.PropertyType, options)
        : OptionsForValues(options).GetTypeInfo(ValueType);

    /// <summary>The conditions of <c>[JsonIgnore]</c> look only at the value, but one that a program sets may need the object.</summary>
    private bool IsWritten(Func<object, object?, bool> shouldSerialize, object? value)
    {
        try
        {
            return shouldSerialize(null!, value);
        }
        catch (Exception error) when (error is NullReferenceException or ArgumentNullException)
        {
            throw new NotSupportedException(
                $"Whether '{Path}' is stored depends on other properties. Pass the filter or the patch as a string.", error);
        }
    }

    private JsonSerializerOptions OptionsForValues(JsonSerializerOptions options)
    {
        if (NumberHandling == options.NumberHandling || Kind == JsonTypeInfoKind.Object)
        {
            return options;
        }

        return Variants.GetOrCreateValue(options).GetOrAdd(NumberHandling, handling => new(options) { NumberHandling = handling });
    }
}
