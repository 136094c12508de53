using RestReplicas.Model.Schemas.Keywords;

namespace RestReplicas.Model.Schemas.Compiling;

/// <summary>Refuses schemas that apply each other to the same value for ever, or in a chain that is too long for the stack.</summary>
internal sealed class CycleCheck(SchemaSource source)
{
    private const int MaxChain = 200;
    private const int InProgress = -1;

    /// <summary>The length of the longest chain that begins at each visited schema.</summary>
    private readonly int[] _chainLengths = new int[source.Tree.Size];

    public void Check(SchemaNode schema) => MeasureChain(schema, depth: 0);

    private int MeasureChain(SchemaNode schema, int depth)
    {
        var known = _chainLengths[schema.Source];
        if (known == InProgress)
        {
            throw source.Refusal(
                schema.Source,
                "The schema refers to itself with $ref without descending into a field or an element, so a check would never end.");
        }

        if (depth + Math.Max(known, 1) > MaxChain)
        {
            throw source.Refusal(
                schema.Source, $"More than {MaxChain} levels of $ref, allOf and similar keywords apply to one value. Nest fewer.");
        }

        if (known > 0)
        {
            return known;
        }

        _chainLengths[schema.Source] = InProgress;
        var longest = 0;
        foreach (var keyword in schema.Keywords)
        {
            foreach (var applied in keyword.InPlaceSchemas)
            {
                longest = Math.Max(longest, MeasureChain(applied, depth + 1));
            }
        }

        _chainLengths[schema.Source] = longest + 1;
        return longest + 1;
    }
}
