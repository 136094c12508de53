using RestReplicas.Model.Json;
using RestReplicas.Model.RegularExpressions;

namespace RestReplicas.Model.Schemas.Keywords;

/// <summary><c>properties</c>, <c>patternProperties</c> and <c>additionalProperties</c>.</summary>
internal sealed class PropertiesKeyword(ByteTable<SchemaNode> named, (Pattern Names, SchemaNode Schema)[] patterned, SchemaNode? additional)
    : Keyword(JsonTypes.Object)
{
    public ByteTable<SchemaNode> Named => named;

    public override bool Check(Evaluation run, int value)
    {
        var fits = true;
        for (var names = run.Document.ChildrenOf(value); !run.IsSettled(fits) && names.MoveNext();)
        {
            fits &= CheckMember(run, names.Current);
        }

        return fits;
    }

    private bool CheckMember(Evaluation run, int name)
    {
        var ownSchema = named.Find(run.Document.TextOf(name), run.Budget);
        var isDescribed = ownSchema is not null;
        var fits = Apply(run, ownSchema, name);
        for (var index = 0; index < patterned.Length && !run.Budget.IsSpent; index++)
        {
            if (run.Matches(patterned[index].Names, name))
            {
                isDescribed = true;
                fits = fits && Apply(run, patterned[index].Schema, name);
            }
        }

        return (isDescribed ? fits : Apply(run, additional, name)) && !run.Budget.IsSpent;
    }

    private static bool Apply(Evaluation run, SchemaNode? schema, int name)
    {
        if (run.WantsFailures && schema is { IsFalse: true })
        {
            run.Report(name, $"The schema does not allow the field {Wording.Quote(run.Document.TextOf(name))}.");
            return false;
        }

        return schema is null || run.Check(schema, name + 1);
    }
}

/// <summary><c>required</c>, and one list of <c>dependentRequired</c>.</summary>
/// <param name="cause">The member whose presence requires the others, in quotes. Null for <c>required</c>.</param>
internal sealed class RequiredKeyword(ByteTable<bool> names, string? cause) : Keyword(JsonTypes.Object)
{
    private const int SearchCost = 30;

    public ByteTable<bool> Names => names;

    public override bool Check(Evaluation run, int value)
    {
        var missing = names.Count;
        for (var members = run.Document.ChildrenOf(value); missing > 0 && !run.Budget.IsSpent && members.MoveNext();)
        {
            missing -= names.Find(run.Document.TextOf(members.Current), run.Budget) ? 1 : 0;
        }

        if (missing > 0 && run.WantsFailures)
        {
            ReportMissing(run, value);
        }

        return missing == 0;
    }

    private void ReportMissing(Evaluation run, int value)
    {
        var condition = cause is null ? "" : $" if {cause} is present";
        foreach (var (name, _) in names.Entries.TakeWhile(_ => run.Budget.Spend(SearchCost) && run.WantsFailures))
        {
            if (run.FindMember(value, name) is null)
            {
                run.Report(value, $"The field {Wording.Quote(name)} is required{condition}.");
            }
        }
    }
}

/// <summary><c>dependentSchemas</c>, <c>dependentRequired</c> and <c>dependencies</c>.</summary>
internal sealed class DependenciesKeyword(ByteTable<SchemaNode> schemas) : Keyword(JsonTypes.Object)
{
    public override IEnumerable<SchemaNode> InPlaceSchemas => schemas.Entries.Select(entry => entry.Value);

    public override bool Check(Evaluation run, int value)
    {
        var fits = true;
        for (var names = run.Document.ChildrenOf(value); !run.IsSettled(fits) && !run.Budget.IsSpent && names.MoveNext();)
        {
            if (schemas.Find(run.Document.TextOf(names.Current), run.Budget) is { } schema)
            {
                fits &= run.Check(schema, value);
            }
        }

        return fits;
    }
}

/// <summary><c>propertyNames</c>.</summary>
internal sealed class PropertyNamesKeyword(SchemaNode schema) : Keyword(JsonTypes.Object)
{
    public override bool Check(Evaluation run, int value)
    {
        var fits = true;
        for (var names = run.Document.ChildrenOf(value); !run.IsSettled(fits) && names.MoveNext();)
        {
            if (run.Fits(schema, names.Current))
            {
                continue;
            }

            fits = false;
            if (run.WantsFailures && run.Explain(schema, names.Current) is [var reason, ..])
            {
                run.Report(names.Current, $"The field's name is not allowed. {reason.Detail}");
            }
        }

        return fits;
    }
}
