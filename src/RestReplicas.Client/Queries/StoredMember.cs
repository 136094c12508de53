using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Json;

namespace RestReplicas.Client.Queries;

/// <summary>A place in the documents of a type: where it is in the JSON, and how the serializer writes its values.</summary>
/// <param name="Type">The type in C#.</param>
internal sealed record StoredMember(JsonSerializerOptions Options, Type Type)
{
    private const string SpecialInPaths = @"\.[],-";

    /// <summary>Options for members with a number handling of their own, which are costly to create.</summary>
    private static readonly ConditionalWeakTable<JsonSerializerOptions, ConcurrentDictionary<JsonNumberHandling, JsonSerializerOptions>>
        Variants = [];

    private static readonly Type[] OrderedTypes =
    [
        typeof(string), typeof(char), typeof(bool), typeof(Guid), typeof(DateTime), typeof(DateTimeOffset), typeof(DateOnly),
        typeof(TimeOnly),
    ];

    /// <summary>The names and indexes that lead from the document to the member.</summary>
    public IReadOnlyList<string> Names { get; init; } = [];

    /// <summary>The contract of the type; null if it is not known, or a converter of the property replaces it.</summary>
    public JsonTypeInfo? Contract { get; init; }

    /// <summary>Null for the document, an element of an array, or an entry of a dictionary.</summary>
    public JsonPropertyInfo? Property { get; init; }

    public JsonNumberHandling NumberHandling { get; init; }

    /// <summary>Whether the last name is an index in an array.</summary>
    public bool IsElement { get; init; }

    /// <summary>Whether this stands for each element of the array at <see cref="Names"/>.</summary>
    public bool IsEach { get; init; }

    /// <summary>Whether a cast has made <see cref="Type"/> a derived type, which not all values of the member have.</summary>
    public bool IsDowncast { get; init; }

    /// <summary>The type without <see cref="Nullable{T}"/>.</summary>
    public Type ValueType => Nullable.GetUnderlyingType(Type) ?? Type;

    public bool CanBeNull => !Type.IsValueType || Type != ValueType;

    public JsonTypeInfoKind Kind => Contract?.Kind ?? JsonTypeInfoKind.None;

    /// <summary>The path for filters, sorts and indexes, without percent-encoding.</summary>
    public string Path => string.Join('.', Names.Select(EscapeForPath)) + (IsEach ? "[]" : "");

    /// <summary>The JSON Pointer (RFC 6901).</summary>
    public string Pointer => string.Concat(Names.Select(name => $"/{EscapeForPointer(name)}"));

    /// <summary>Whether the program's own converter writes the values, so that nothing is known about their form.</summary>
    public bool HasOwnConverter => Contract?.Converter.GetType().Assembly != typeof(JsonSerializer).Assembly;

    public bool IsText => ValueType == typeof(string) && !HasOwnConverter;

    public bool IsNumberAsText => Numbers.IsNumber(ValueType) && NumberHandling.HasFlag(JsonNumberHandling.WriteAsString);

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
    public object? Default =>
        Property is { PropertyType.IsValueType: true } ? Evaluator.Evaluate(Expression.Default(Property.PropertyType)) : null;

    /// <summary>Whether the serializer leaves out a default that is not null, such as 0.</summary>
    public bool OmitsDefault =>
        (Property?.ShouldSerialize is not null || Options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingDefault)
        && Default is { } value
        && Omits(value);

    /// <summary>Whether the serializer leaves the member out if it has this value.</summary>
    public bool Omits(object? value) => Property switch
    {
        null => false,
        { ShouldSerialize: { } isWritten } => !IsWritten(isWritten, value),
        _ when Options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingDefault => Equals(value, Default),
        _ => Options.DefaultIgnoreCondition == JsonIgnoreCondition.WhenWritingNull && value is null,
    };

    /// <summary>Returns the JSON that a document has for this value.</summary>
    public string Write(object? value)
    {
        if (value is null)
        {
            return "null";
        }

        return Property?.CustomConverter is { } converter
            ? JsonText.Write(value, converter, Property.PropertyType, Options)
            : JsonText.Write(value, OptionsForValues().GetTypeInfo(ValueType));
    }

    private static string EscapeForPath(string name) =>
        string.Concat(name.Select(letter => SpecialInPaths.Contains(letter, StringComparison.Ordinal) ? $"\\{letter}" : $"{letter}"));

    private static string EscapeForPointer(string name) =>
        name.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal);

    /// <summary>The conditions of <c>[JsonIgnore]</c> look only at the value, but one that a program sets may need the object.</summary>
    private bool IsWritten(Func<object, object?, bool> shouldSerialize, object? value)
    {
        try
        {
            return shouldSerialize(null!, value);
        }
        catch (Exception error) when (error is NullReferenceException or ArgumentNullException)
        {
            throw new NotSupportedException($"Whether '{Path}' is stored depends on other members. {Unsupported.UseText}", error);
        }
    }

    private JsonSerializerOptions OptionsForValues()
    {
        if (NumberHandling == Options.NumberHandling || Kind == JsonTypeInfoKind.Object)
        {
            return Options;
        }

        return Variants.GetOrCreateValue(Options).GetOrAdd(NumberHandling, handling => new(Options) { NumberHandling = handling });
    }
}
