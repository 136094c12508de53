using System.Text.Json.Serialization.Metadata;

namespace RestReplicas.Client.Json;

/// <summary>Writes the values of filters in the same form as in documents: dates, enumerations, and other types with a converter.</summary>
/// <param name="documents">The type of the documents; null if it is not known.</param>
internal sealed class ValueFormat(JsonSerializerOptions options, JsonTypeInfo? documents)
{
    /// <param name="before">The query up to the value: <c>sort=-pages&amp;customer.kind[ne]=</c>.</param>
    public string Write<T>(T value, string before)
    {
        var parameter = before[(before.LastIndexOf('&') + 1)..].TrimStart('?');
        var end = parameter.IndexOf('=', StringComparison.Ordinal);
        if (value is null || end < 0 || parameter[..end] is "sort" or "fields") // these contain names of members, not values
        {
            return Text(value);
        }

        var json = new ArrayBufferWriter<byte>(64);
        using (var writer = new Utf8JsonWriter(json))
        {
            if (FindConverter<T>(parameter) is { } converter)
            {
                converter.Write(writer, value, options);
            }
            else if (FindType<T>() is { } type)
            {
                JsonSerializer.Serialize(writer, value, type);
            }
            else // a source-generated context without this type, so no document has it
            {
                return Text(value);
            }
        }

        var reader = new Utf8JsonReader(json.WrittenSpan);
        return reader.Read() && reader.TokenType == JsonTokenType.String ? reader.GetString()! : Encoding.UTF8.GetString(json.WrittenSpan);
    }

    private static string Text(object? value) => value switch
    {
        bool truth => truth ? "true" : "false",
        IFormattable formattable => formattable.ToString(null, CultureInfo.InvariantCulture),
        _ => value?.ToString() ?? "null",
    };

    private JsonTypeInfo? FindType<T>() =>
        options.TryGetTypeInfo(typeof(T), out var type) ? type : WireFormat.Default.GetTypeInfo(typeof(T));

    /// <summary>Returns the filtered member's converter if it can write values of this type; otherwise null.</summary>
    private JsonConverter<T>? FindConverter<T>(string filter)
    {
        var converter = FindMemberConverter(filter);
        if (converter is null || !converter.CanConvert(typeof(T)))
        {
            return null;
        }

        if (converter is JsonConverterFactory factory)
        {
            converter = factory.CreateConverter(typeof(T), options);
        }

        return converter as JsonConverter<T>;
    }

    /// <summary>Returns the converter that an attribute sets for the filtered member; null if there is none.</summary>
    private JsonConverter? FindMemberConverter(string filter)
    {
        JsonPropertyInfo? member = null;
        var type = documents;
        foreach (var name in filter[..filter.AsSpan().IndexOfAny('[', '=')].Split('.'))
        {
            member = type?.Properties.FirstOrDefault(property => property.Name == name);
            type = member is not null && options.TryGetTypeInfo(member.PropertyType, out var next) ? next : null;
        }

        return member?.CustomConverter;
    }
}
