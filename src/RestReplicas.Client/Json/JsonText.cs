using System.Text.Encodings.Web;
using System.Text.Json.Serialization.Metadata;

namespace RestReplicas.Client.Json;

/// <summary>Writes single values as JSON, when their type is known only at run time.</summary>
internal static partial class JsonText
{
    private static readonly JsonWriterOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    private static readonly JsonReaderOptions Deep = new() { MaxDepth = 1024 };

    public static JsonElement Parse(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json, Deep);
        return JsonElement.ParseValue(ref reader);
    }

    public static string Write(Action<Utf8JsonWriter> write)
    {
        var json = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(json, Readable))
        {
            write(writer);
        }

        return Encoding.UTF8.GetString(json.WrittenSpan);
    }

    public static string Write(object value, JsonTypeInfo type) => Write(writer => JsonSerializer.Serialize(writer, value, type));

    /// <summary>Returns a contract that uses the converter of a property.</summary>
    /// <param name="type">The property's type.</param>
    public static JsonTypeInfo ContractOf(JsonConverter converter, Type type, JsonSerializerOptions options)
    {
        // A converter has no public method for a boxed value, but a contract for object casts the value to the converter's type.
        var concrete = converter is JsonConverterFactory factory ? factory.CreateConverter(type, options)! : converter;
        return JsonMetadataServices.CreateValueInfo<object>(options, concrete);
    }

    /// <summary>Returns a text as a JSON string.</summary>
    public static string Quote(string text) => Write(writer => writer.WriteStringValue(text));

    /// <summary>Whether a text is a number, <c>true</c>, <c>false</c> or <c>null</c>.</summary>
    public static bool IsLiteral(string text) => Literal().IsMatch(text);

    /// <summary>Returns the text of a JSON string, and other JSON unchanged.</summary>
    public static string Unquote(string json)
    {
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(json));
        return reader.Read() && reader.TokenType == JsonTokenType.String ? reader.GetString()! : json;
    }

    [GeneratedRegex(@"\A(null|true|false|-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][-+]?[0-9]+)?)\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Literal();
}
