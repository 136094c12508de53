using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Objects;

/// <summary>Writes a property's value without the checks of <see cref="WriteChecks"/>, and reads any JSON as the default value.</summary>
internal sealed class UnreadConverter(Type type, Lazy<JsonTypeInfo> contract) : JsonConverter<object>
{
    private readonly object? _default = Evaluator.DefaultOf(type);

    public static void Attach(JsonPropertyInfo property, JsonSerializerOptions reading)
    {
        var type = property.PropertyType;
        var own = property.CustomConverter;
        property.NumberHandling = null; // the serializer refuses it beside a converter
        property.CustomConverter = new UnreadConverter(
            type, new(() => own is null ? reading.GetTypeInfo(type) : JsonText.ContractOf(own, type, reading)));
    }

    public override bool CanConvert(Type typeToConvert) => true;

    public override object? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        reader.Skip();
        return _default;
    }

    public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options) =>
        JsonSerializer.Serialize(writer, value, contract.Value);
}
