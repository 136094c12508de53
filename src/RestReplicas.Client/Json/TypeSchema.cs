#if NET9_0_OR_GREATER
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;

namespace RestReplicas.Client.Json;

/// <summary>Creates the JSON Schema of a type.</summary>
internal static class TypeSchema
{
    private static readonly JsonSchemaExporterOptions Options = new() { TransformSchemaNode = WithoutOmittedMembers };

    public static string Of(JsonTypeInfo type) => type.GetJsonSchemaAsNode(Options).ToJsonString();

    /// <summary>
    /// The exporter requires all parameters of a constructor, also those that the serializer leaves out when they are null or 0. The schema
    /// would then refuse the type's own documents.
    /// </summary>
    private static JsonNode WithoutOmittedMembers(JsonSchemaExporterContext context, JsonNode schema)
    {
        if (schema is JsonObject keywords && keywords["required"] is JsonArray required)
        {
            var omitted = context.TypeInfo.Properties.Where(MayBeOmitted).Select(property => property.Name).ToHashSet();
            required.RemoveAll(name => omitted.Contains(name!.GetValue<string>()));
        }

        return schema;
    }

    private static bool MayBeOmitted(JsonPropertyInfo property)
    {
        if (property.Get is null || property.ShouldSerialize is not null)
        {
            return true;
        }

        return property.Options.DefaultIgnoreCondition switch
        {
            JsonIgnoreCondition.WhenWritingNull => property.IsGetNullable,
            JsonIgnoreCondition.WhenWritingDefault => property.IsGetNullable || property.PropertyType.IsValueType,
            _ => false,
        };
    }
}
#endif
