namespace RestReplicas.Model.Schemas.Compiling;

/// <summary>A version of JSON Schema, and what it makes of each keyword.</summary>
internal sealed class Draft
{
    private const string Address2020 = "https://json-schema.org/draft/2020-12/schema";
    private const string Address7 = "http://json-schema.org/draft-07/schema#";
    private const string UseDraft2020 = $"is not part of draft 7. Remove $schema, or set it to {Address2020}.";
    private const string UsePointer = "is not supported. Put the schema in $defs, and refer to it with \"$ref\": \"#/$defs/name\".";

    public static readonly Draft Draft2020 = new(new()
    {
        ["additionalItems"] = $"is not part of draft 2020-12. Use prefixItems and items, or set $schema to {Address7}.",
    });

    public static readonly Draft Draft7 = new(new()
    {
        ["prefixItems"] = UseDraft2020,
        ["minContains"] = UseDraft2020,
        ["maxContains"] = UseDraft2020,
        ["dependentRequired"] = UseDraft2020,
        ["dependentSchemas"] = UseDraft2020,
    });

    private static readonly Dictionary<string, string> Unsupported = new()
    {
        ["unevaluatedProperties"] = "is not supported. List all fields in one properties, and use additionalProperties.",
        ["unevaluatedItems"] = "is not supported. Use prefixItems and items.",
        ["$anchor"] = UsePointer,
        ["$dynamicAnchor"] = UsePointer,
        ["$dynamicRef"] = UsePointer,
        ["$recursiveAnchor"] = UsePointer,
        ["$recursiveRef"] = UsePointer,
    };

    public static readonly HashSet<string> Rules =
    [
        "type", "enum", "const", "multipleOf", "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "minLength", "maxLength",
        "pattern", "format", "prefixItems", "items", "additionalItems", "contains", "minContains", "maxContains", "minItems", "maxItems",
        "uniqueItems", "properties", "patternProperties", "additionalProperties", "propertyNames", "required", "minProperties",
        "maxProperties", "dependentRequired", "dependentSchemas", "dependencies", "allOf", "anyOf", "oneOf", "not", "if", "then", "else",
    ];

    private static readonly HashSet<string> Others =
    [
        "$schema", "$id", "$ref", "$defs", "definitions", "$comment", "$vocabulary", "title", "description", "default", "examples",
        "deprecated", "readOnly", "writeOnly", "contentEncoding", "contentMediaType", "contentSchema",
    ];

    /// <summary>The rules of the other draft. They are refused, because their author expects an effect.</summary>
    private readonly Dictionary<string, string> _foreignRules;

    private Draft(Dictionary<string, string> foreignRules) => _foreignRules = foreignRules;

    /// <summary>Returns the draft that a value of <c>$schema</c> names.</summary>
    public static Draft Of(KeywordValue address) => address.AsString().TrimEnd('#') switch
    {
        Address2020 or "http://json-schema.org/draft/2020-12/schema" => Draft2020,
        "http://json-schema.org/draft-07/schema" or "https://json-schema.org/draft-07/schema" => Draft7,
        _ => throw address.Refusal($"The keyword $schema names no supported draft. Remove it, or set it to {Address2020} or {Address7}."),
    };

    /// <summary>Whether the keyword restricts values. <c>$ref</c> does not count.</summary>
    public static bool IsRule(string keyword) => Rules.Contains(keyword);

    public static bool IsKnown(string keyword) => Rules.Contains(keyword) || Others.Contains(keyword);

    /// <summary>Returns why a keyword is refused, or null.</summary>
    public string? FindRefusal(string keyword) =>
        Unsupported.TryGetValue(keyword, out var reason) || _foreignRules.TryGetValue(keyword, out reason)
            ? $"The keyword {keyword} {reason}"
            : null;
}
