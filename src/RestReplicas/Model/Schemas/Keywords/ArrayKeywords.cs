using RestReplicas.Model.Json;

namespace RestReplicas.Model.Schemas.Keywords;

/// <summary><c>prefixItems</c> and <c>items</c>; in draft 7, <c>items</c> and <c>additionalItems</c>.</summary>
internal sealed class ItemsKeyword(SchemaNode[] prefix, SchemaNode? rest) : Keyword(JsonTypes.Array)
{
    public IEnumerable<SchemaNode> Schemas => rest is null ? prefix : prefix.Append(rest);

    public override bool Check(Evaluation run, int value)
    {
        var fits = true;
        var position = 0;
        foreach (var item in run.Document.ChildrenOf(value))
        {
            var schema = position < prefix.Length ? prefix[position] : rest;
            if (schema is null || run.IsSettled(fits))
            {
                break;
            }

            fits &= run.Check(schema, item);
            position++;
        }

        return fits;
    }
}

/// <summary><c>contains</c>, <c>minContains</c> and <c>maxContains</c>.</summary>
internal sealed class ContainsKeyword(SchemaNode schema, long min, long max) : Assertion(JsonTypes.Array)
{
    protected override bool Holds(Evaluation run, int value)
    {
        var count = CountFitting(run, value, enough: max == long.MaxValue ? min : max + 1);
        return min <= count && count <= max;
    }

    protected override string Describe(Evaluation run, int value)
    {
        var hasTooFew = CountFitting(run, value, enough: min) < min;
        var limit = hasTooFew ? $"at least {Wording.Count(min, "item")}" : $"at most {Wording.Count(max, "item")}";
        return $"The array must have {limit} of the kind that the keyword contains describes.";
    }

    private int CountFitting(Evaluation run, int array, long enough)
    {
        var count = 0;
        for (var items = run.Document.ChildrenOf(array); count < enough && !run.Budget.IsSpent && items.MoveNext();)
        {
            count += run.Fits(schema, items.Current) ? 1 : 0;
        }

        return count;
    }
}
