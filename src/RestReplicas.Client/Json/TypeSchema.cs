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
            DescribeNumbersIn(context.TypeInfo, keywords);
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

    /// <summary>The exporter transforms an object after its properties, so the object's handling of numbers has the last word.</summary>
    private static void DescribeNumbersIn(JsonTypeInfo contract, JsonObject keywords)
    {
        var handling = contract.NumberHandling ?? contract.Options.NumberHandling;
        DescribeNumbers(contract, handling, keywords);
        foreach (var property in contract.Properties.Where(property => property.CustomConverter is null))
        {
            if (keywords["properties"]?[property.Name] is JsonObject ofProperty)
            {
                DescribeNumbers(contract.Options.GetTypeInfo(property.PropertyType), property.NumberHandling ?? handling, ofProperty);
            }
        }
    }

    /// <summary>
    /// The exporter allows a string wherever one can be read, although indexes and ranges would miss it. And it forgets the strings or the
    /// null of a nullable number.
    /// </summary>
    private static void DescribeNumbers(JsonTypeInfo contract, JsonNumberHandling handling, JsonObject keywords)
    {
        if (contract.ElementType is { } element && (keywords["items"] ?? keywords["additionalProperties"]) is JsonObject ofElements)
        {
            DescribeNumbers(contract.Options.GetTypeInfo(element), handling, ofElements);
        }

        var type = Nullable.GetUnderlyingType(contract.Type) ?? contract.Type;
        if (!Numbers.IsNumber(type) || !(keywords.ContainsKey("type") || keywords.ContainsKey("anyOf")))
        {
            return;
        }

        keywords.Remove("anyOf");
        keywords.Remove("pattern");
        List<JsonNode> types = [Numbers.IsInteger(type) ? "integer" : "number"];
        if (PatternOfStrings(type, handling) is { } pattern)
        {
            types.Add("string");
            keywords["pattern"] = pattern;
        }

        if (type != contract.Type)
        {
            types.Add("null");
        }

        keywords["type"] = types is [var only] ? only : new JsonArray([.. types]);
        AddBounds(type, keywords);
    }

    /// <summary>Returns null if the serializer writes no strings for the number.</summary>
    private static string? PatternOfStrings(Type type, JsonNumberHandling handling)
    {
        var isFloat = !Numbers.IsInteger(type) && type != typeof(decimal);
        return handling.HasFlag(JsonNumberHandling.WriteAsString) switch
        {
            true when isFloat => @"^(-?\d+(\.\d+)?([eE][-+]?\d+)?|NaN|-?Infinity)$",
            true when type == typeof(decimal) => @"^-?\d+(\.\d+)?$",
            true => @"^-?(0|[1-9]\d*)$",
            false when isFloat && handling.HasFlag(JsonNumberHandling.AllowNamedFloatingPointLiterals) => "^(NaN|-?Infinity)$",
            false => null,
        };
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
