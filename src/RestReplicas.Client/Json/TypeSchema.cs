#if NET9_0_OR_GREATER
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.Json;

/// <summary>Creates the JSON Schema of a type.</summary>
internal static class TypeSchema
{
    private static readonly JsonSchemaExporterOptions Options = new() { TransformSchemaNode = Adjust };

    public static string Of(JsonTypeInfo type) => type.GetJsonSchemaAsNode(Options).ToJsonString();

    private static JsonNode Adjust(JsonSchemaExporterContext context, JsonNode schema)
    {
        if (schema is JsonObject keywords)
        {
            AllowMissingMembers(context.TypeInfo, keywords);
            AddBounds(Nullable.GetUnderlyingType(context.TypeInfo.Type) ?? context.TypeInfo.Type, keywords);
        }

        return schema;
    }

    /// <summary>
    /// The exporter requires all parameters of a constructor, also those that the serializer leaves out when they are null or 0. The schema
    /// would then refuse the type's own documents, and those that were written before it got a nullable member.
    /// </summary>
    private static void AllowMissingMembers(JsonTypeInfo type, JsonObject keywords)
    {
        if (keywords["required"] is JsonArray required)
        {
            var optional = type.Properties.Where(property => MayBeOmitted(property) || IsNullIfMissing(property));
            var names = optional.Select(property => property.Name).ToHashSet();
            required.RemoveAll(name => names.Contains(name!.GetValue<string>()));
        }
    }

    /// <summary>Without bounds, an increment could store a number that the type cannot read.</summary>
    private static void AddBounds(Type type, JsonObject keywords)
    {
        if (type == typeof(Int128))
        {
            SetBounds(keywords, Int128.MinValue, Int128.MaxValue);
        }
        else if (type == typeof(UInt128))
        {
            SetBounds(keywords, UInt128.MinValue, UInt128.MaxValue);
        }
        else if (Numbers.IsInteger(type) && Numbers.RangeOf(Type.GetTypeCode(type)) is { } range)
        {
            SetBounds(keywords, range.Min, range.Max);
        }
    }

    private static void SetBounds(JsonObject keywords, IFormattable min, IFormattable max)
    {
        keywords["minimum"] = JsonNode.Parse(min.ToString(null, CultureInfo.InvariantCulture));
        keywords["maximum"] = JsonNode.Parse(max.ToString(null, CultureInfo.InvariantCulture));
    }

    /// <summary>The serializer cannot read a document that lacks a <c>required</c> member, even a nullable one.</summary>
    private static bool IsNullIfMissing(JsonPropertyInfo property) => property is { IsSetNullable: true, IsRequired: false };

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
