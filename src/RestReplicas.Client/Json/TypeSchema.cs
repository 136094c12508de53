#if NET9_0_OR_GREATER
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Queries;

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
        var canBeDefault = property.PropertyType.IsValueType || property.IsGetNullable;
        return property.Get is null || (canBeDefault && StoredMember.Omits(property, StoredMember.DefaultOf(property.PropertyType)));
    }
}
#endif
