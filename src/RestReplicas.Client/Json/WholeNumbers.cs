using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Members;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Json;

/// <summary>
/// Reads <c>2.0</c> as an integer. JSON Schema and the cluster take it for one, but the serializer does not. A converter would not reach
/// the options of a generated context, so a document that cannot be read is rewritten.
/// </summary>
internal static class WholeNumbers
{
    public static object? Deserialize(ReadOnlySpan<byte> json, JsonTypeInfo contract)
    {
        try
        {
            return JsonSerializer.Deserialize(json, contract);
        }
        catch (JsonException)
        {
            var reader = new Utf8JsonReader(json, new() { MaxDepth = contract.Options.MaxDepth });
            var value = JsonElement.ParseValue(ref reader);
            return JsonSerializer.Deserialize(JsonText.Write(writer => Rewrite(writer, value, contract)), contract);
        }
    }

    /// <summary>Changes only the numbers that become integers, because a <see cref="decimal"/> keeps its zeros.</summary>
    private static void Rewrite(Utf8JsonWriter writer, JsonElement value, JsonTypeInfo? contract)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object when contract is not null:
                writer.WriteStartObject();
                foreach (var field in value.EnumerateObject())
                {
                    writer.WritePropertyName(field.Name);
                    Rewrite(writer, field.Value, ContractInside(contract, field.Name));
                }

                writer.WriteEndObject();
                break;
            case JsonValueKind.Array when contract is not null:
                writer.WriteStartArray();
                foreach (var element in value.EnumerateArray())
                {
                    Rewrite(writer, element, ContractInside(contract, name: null));
                }

                writer.WriteEndArray();
                break;
            case JsonValueKind.Number when IsInteger(contract) && value.TryGetDecimal(out var number) && decimal.IsInteger(number):
                writer.WriteRawValue(number.ToString("0", CultureInfo.InvariantCulture));
                break;
            default:
                writer.WriteRawValue(value.GetRawText(), skipInputValidation: true);
                break;
        }
    }

    private static bool IsInteger(JsonTypeInfo? contract) => contract?.Type is { } type && (type.IsEnum || Numbers.IsInteger(type));

    private static JsonTypeInfo? ContractInside(JsonTypeInfo container, string? name)
    {
        var properties = Subtypes.WithDerived(container).SelectMany(contract => contract.Properties);
        var type = container.Kind == JsonTypeInfoKind.Object
            ? properties.FirstOrDefault(property => property.Name.Equals(name, StringComparison.OrdinalIgnoreCase))?.PropertyType
            : StoredMember.ItemTypeOf(container.Type);
        return type is null ? null : StoredMember.ContractOf(type, container.Options);
    }
}
