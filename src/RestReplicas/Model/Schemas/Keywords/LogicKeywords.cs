using RestReplicas.Model.Json;

namespace RestReplicas.Model.Schemas.Keywords;

/// <summary><c>allOf</c>, and <c>$ref</c>, which means the same for one schema.</summary>
internal sealed class AllOfKeyword(SchemaNode[] schemas) : Keyword(JsonTypes.Any)
{
    public SchemaNode First => schemas[0];

    public override IEnumerable<SchemaNode> InPlaceSchemas => schemas;

    public override bool Check(Evaluation run, int value)
    {
        var fits = true;
        for (var index = 0; index < schemas.Length && !run.IsSettled(fits); index++)
        {
            fits &= run.Check(schemas[index], value);
        }

        return fits;
    }
}

/// <summary><c>not</c>.</summary>
internal sealed class NotKeyword(SchemaNode schema) : Assertion(JsonTypes.Any)
{
    public override IEnumerable<SchemaNode> InPlaceSchemas => [schema];

    protected override bool Holds(Evaluation run, int value) => !run.Fits(schema, value);

    protected override string Describe(Evaluation run, int value) =>
        schema.Keywords.Length == 0 ? "The schema allows no value here." : "The schema forbids this value with the keyword not.";
}

/// <summary><c>if</c>, <c>then</c> and <c>else</c>.</summary>
internal sealed class ConditionKeyword(SchemaNode condition, SchemaNode? then, SchemaNode? otherwise) : Keyword(JsonTypes.Any)
{
    public override IEnumerable<SchemaNode> InPlaceSchemas => new[] { condition, then, otherwise }.OfType<SchemaNode>();

    public override bool Check(Evaluation run, int value)
    {
        var consequence = run.Fits(condition, value) ? then : otherwise;
        return consequence is null || run.Check(consequence, value);
    }
}
