using System.Collections;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Json;

/// <summary>Writes the values of filters in the same form as in documents: dates, enumerations, and other types with a converter.</summary>
/// <param name="documents">The type of the documents; null if it is not known.</param>
internal sealed class ValueFormat(JsonSerializerOptions options, JsonTypeInfo? documents)
{
    /// <summary>Returns a value without the quotes of JSON.</summary>
    /// <param name="filter">The name of the parameter, <c>customer.kind[ne]</c>; null if the value is not that of a filter.</param>
    public string Write(object? value, Type type, string? filter) =>
        filter is not null && ToJson(value, type, filter) is { } json ? JsonText.Unquote(json) : Text(value);

    /// <summary>Returns a value as JSON, in which a text has quotes.</summary>
    public string WriteQuoted(object? value, string filter)
    {
        var json = ToJson(value, value?.GetType() ?? typeof(object), filter);
        return json ?? (value is null or bool || Numbers.IsNumber(value.GetType()) ? Text(value) : JsonText.Quote(Text(value)));
    }

    /// <summary>Returns the elements of a collection; null for a single value, such as a text or the bytes of Base64.</summary>
    public List<object?>? ElementsOf(object? value, Type type, string? filter)
    {
        if (value is string or byte[] || value is not IEnumerable elements)
        {
            return null;
        }

        var hasConverter = FindConvertedMember(type, filter ?? "") is not null || FindType(type)?.Kind == JsonTypeInfoKind.None;
        return hasConverter && ToJson(value, type, filter ?? "") is not ['[', ..] ? null : [.. elements.Cast<object?>()];
    }

    private static string Text(object? value) => value switch
    {
        bool truth => truth ? "true" : "false",
        IFormattable formattable => formattable.ToString(null, CultureInfo.InvariantCulture),
        _ => value?.ToString() ?? "null",
    };

    /// <summary>Returns null for null, and for a type that a source-generated context lacks, so that no document has it.</summary>
    private string? ToJson(object? value, Type type, string filter)
    {
        if (value is null)
        {
            return null;
        }

        if (FindConvertedMember(value.GetType(), filter) is { CustomConverter: { } converter } member)
        {
            return JsonText.Write(value, JsonText.ContractOf(converter, member.PropertyType, options));
        }

        return FindType(type) is { } contract ? JsonText.Write(value, contract) : null;
    }

    private JsonTypeInfo? FindType(Type type) => options.TryGetTypeInfo(type, out var found) ? found : WireFormat.Default.GetTypeInfo(type);

    /// <summary>Returns the filtered member if an attribute gives it a converter for values of this type; otherwise null.</summary>
    private JsonPropertyInfo? FindConvertedMember(Type type, string filter)
    {
        JsonPropertyInfo? member = null;
        var owner = documents;
        foreach (var name in filter.Split('[')[0].Split('.'))
        {
            member = owner?.Properties.FirstOrDefault(property => property.Name == name);
            owner = member is not null && options.TryGetTypeInfo(member.PropertyType, out var next) ? next : null;
        }

        return member is { CustomConverter: not null } && member.PropertyType.IsAssignableFrom(type) ? member : null;
    }
}
