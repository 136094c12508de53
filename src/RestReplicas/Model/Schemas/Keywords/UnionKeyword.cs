using RestReplicas.Model.Json;

namespace RestReplicas.Model.Schemas.Keywords;

/// <summary>
/// <c>anyOf</c> and <c>oneOf</c>. The type of a value and its discriminator usually tell which alternative was meant. Only that one is
/// checked and explained, which also keeps recursive unions from taking exponential time.
/// </summary>
internal sealed class UnionKeyword(SchemaNode[] schemas, bool isExclusive) : Keyword(JsonTypes.Any)
{
    private const int AlternativeCost = 10;
    private const int ExplainedAlternativeCost = 500;

    private Alternative[] _alternatives = [];
    private byte[]? _discriminator;

    public override IEnumerable<SchemaNode> InPlaceSchemas => schemas;

    private string Name => isExclusive ? "oneOf" : "anyOf";

    /// <summary>Looks into the alternatives. The compiler calls it once all schemas have their keywords.</summary>
    public void Prepare(WorkBudget budget)
    {
        _discriminator = Alternative.FindDiscriminator(schemas, budget);
        _alternatives = Array.ConvertAll(schemas, schema => new Alternative(schema, _discriminator, budget));
    }

    public override bool Check(Evaluation run, int value)
    {
        var type = run.Document.TypeOf(value);
        var tag = type == JsonTypes.Object && _discriminator is not null ? run.FindMember(value, _discriminator) : null;
        int? fitting = null;
        for (var index = 0; index < _alternatives.Length && run.Budget.Spend(AlternativeCost); index++)
        {
            var alternative = _alternatives[index];
            if (!alternative.AdmitsType(type) || !alternative.AdmitsTag(run, tag) || !run.Fits(alternative.Schema, value))
            {
                continue;
            }

            if (!isExclusive)
            {
                return true;
            }

            if (fitting is { } earlier)
            {
                ReportAmbiguity(run, value, earlier, index);
                return false;
            }

            fitting = index;
        }

        if (fitting is null && run.WantsFailures && run.Budget.Spend((long)_alternatives.Length * ExplainedAlternativeCost))
        {
            ReportNoneFits(run, value, tag);
        }

        return fitting is not null;
    }

    private static void ReportAmbiguity(Evaluation run, int value, int first, int second)
    {
        if (run.WantsFailures)
        {
            run.Report(value, $"The value must fit only one alternative of oneOf, but fits those at the indexes {first} and {second}.");
        }
    }

    private void ReportNoneFits(Evaluation run, int value, int? tag)
    {
        var type = run.Document.TypeOf(value);
        var ofType = Array.FindAll(_alternatives, alternative => alternative.AdmitsType(type));
        var candidates = Array.FindAll(ofType, alternative => alternative.AdmitsTag(run, tag));
        if (Array.TrueForAll(_alternatives, alternative => alternative.Values?.Contains(run, value) == false))
        {
            run.Report(value, EnumKeyword.DescribeMismatch(_alternatives.Select(alternative => alternative.Values!)));
        }
        else if (ofType.Length == 0)
        {
            var expected = _alternatives.Aggregate(JsonTypes.None, (types, alternative) => types | alternative.Types);
            run.Report(value, TypeKeyword.DescribeMismatch(expected, type));
        }
        else if (candidates.Length == 0)
        {
            run.Report(tag!.Value, EnumKeyword.DescribeMismatch(ofType.Select(alternative => alternative.Tags!)));
        }
        else if (candidates.Length == 1)
        {
            run.Check(candidates[0].Schema, value);
        }
        else
        {
            ReportClosest(run, value, candidates);
        }
    }

    private void ReportClosest(Evaluation run, int value, Alternative[] candidates)
    {
        run.Report(value, $"The value fits no alternative of {Name}. The next errors are those of the closest one.");
        var closest = candidates.Select(candidate => run.Explain(candidate.Schema, value)).MinBy(failures => failures.Count)!;
        foreach (var failure in closest)
        {
            run.Report(failure.Value, failure.Detail);
        }
    }
}
