using Json.Schema;
using static RestReplicas.Tests.Model.Schemas.SchemaText;

namespace RestReplicas.Tests.Model.Schemas;

/// <summary>Compares with JsonSchema.Net. The schemas refer only to themselves, so it has nothing to fetch.</summary>
[Tier(Tier.Full)]
public class SecondOpinionTests
{
    private readonly RandomText _random = new();

    [Fact]
    public void Random_schemas_validate_documents_the_same_way_as_JsonSchemaNet()
    {
        var options = new BuildOptions { Dialect = Dialect.Draft202012, SchemaRegistry = new() { Fetch = (_, _) => null } };
        for (var round = 0; round < 250; round++)
        {
            var text = $$"""{"$defs":{"shared":{{NextSchema(1, mayRefer: false)}}},"allOf":[{{NextSchema(2, mayRefer: true)}}]}""";
            var ours = Compile(text);
            var theirs = JsonSchema.Build(JsonElement.Parse(text), options);
            foreach (var document in _random.Many(15, 15, () => NextValue(2)))
            {
                var fits = ours.Accepts(document);
                var isAgreed = theirs.Evaluate(JsonElement.Parse(document)).IsValid == fits;
                Assert.True(isAgreed, $"SEED={RandomText.Seed}: {document} fits {text}: {fits}.");
            }
        }
    }

    private string NextName() => _random.Pick("\"a\"", "\"b\"", "\"ab\"");

    private string NextNumber() => _random.Pick("0", "1", "1.0", "-1", "2", "1.5", "0.25", "10", "1e1", "-2.5");

    private string NextType() => _random.Pick("\"object\"", "\"array\"", "\"string\"", "\"number\"", "\"integer\"", "\"null\"");

    private string NextValue(int depth) => _random.Below(depth == 0 ? 4 : 9) switch
    {
        0 => _random.Pick("null", "true", "false", "\"\""),
        1 => NextName(),
        < 4 => NextNumber(),
        < 6 => $"[{string.Join(',', _random.Many(0, 3, () => NextValue(depth - 1)))}]",
        _ => NextObject(NextName, () => NextValue(depth - 1)),
    };

    private string NextObject(Func<string> name, Func<string> value) =>
        $"{{{string.Join(',', _random.Many(0, 3, name).Distinct().Select(key => $"{key}:{value()}"))}}}";

    private string NextSet(Func<string> item) => $"[{string.Join(',', _random.Many(1, 3, item).Distinct())}]";

    private string NextSchema(int depth, bool mayRefer)
    {
        if (_random.Below(12) == 0)
        {
            return _random.Pick("true", "false", mayRefer ? """{"$ref":"#/$defs/shared"}""" : "{}");
        }

        var keywords = _random.Many(1, 3, () => depth > 0 && _random.Below(3) > 0 ? NextApplicator(depth, mayRefer) : NextAssertion());
        return $"{{{string.Join(',', keywords.DistinctBy(keyword => keyword.Split(':')[0]))}}}";
    }

    private string NextAssertion() => _random.Below(11) switch
    {
        0 => $"\"type\":{NextType()}",
        1 => $"\"type\":{NextSet(NextType)}",
        2 => $"\"const\":{NextValue(1)}",
        3 => $"\"enum\":{NextSet(() => NextValue(0))}",
        4 => $"\"{_random.Pick("minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum")}\":{NextNumber()}",
        5 => $"\"multipleOf\":{_random.Pick("2", "0.5", "1.25")}",
        6 => $"\"{_random.Pick("min", "max")}{_random.Pick("Length", "Items", "Properties")}\":{_random.Below(3)}",
        7 => $"\"pattern\":\"{_random.Pick("^a", "b$")}\"",
        8 => "\"uniqueItems\":true",
        9 => $"\"required\":{NextSet(NextName)}",
        _ => $"\"dependentRequired\":{NextObject(NextName, () => NextSet(NextName))}",
    };

    private string NextApplicator(int depth, bool mayRefer)
    {
        return _random.Below(9) switch
        {
            < 2 => $"\"{_random.Pick("allOf", "anyOf", "oneOf", "prefixItems")}\":{NextSet(Subschema)}",
            < 4 => $"\"{_random.Pick("not", "items", "additionalProperties", "propertyNames")}\":{Subschema()}",
            4 => $"\"{_random.Pick("properties", "dependentSchemas")}\":{NextObject(NextName, Subschema)}",
            5 => $"\"patternProperties\":{NextObject(() => _random.Pick("\"^a\"", "\"b$\""), Subschema)}",
            6 => $"\"if\":{Subschema()},\"{_random.Pick("then", "else")}\":{Subschema()}",
            7 => $"\"contains\":{Subschema()},\"{_random.Pick("min", "max")}Contains\":{_random.Below(3)}",
            _ => $"\"{_random.Pick("anyOf", "oneOf")}\":{NextSet(Tagged)}",
        };

        string Subschema() => NextSchema(depth - 1, mayRefer);

        string Tagged() => $$"""{"properties":{"a":{"const":{{NextValue(0)}}},"b":{{Subschema()}}} }""";
    }
}
