using RestReplicas.Model.Json;
using RestReplicas.Model.RegularExpressions;

namespace RestReplicas.Model.Schemas.Keywords;

/// <summary>The state of one validation.</summary>
internal sealed class Evaluation(JsonTree document, WorkBudget budget) : IDisposable
{
    private const int MaxFailures = 10;
    private const int SchemaCost = 45;
    private const int KeywordCost = 15;
    private const int FailureCost = 3_500;
    private const int NumberCost = 30;
    private const int NameComparisonCost = 12;

    /// <summary>Null while only the answer counts.</summary>
    private List<Failure>? _failures;

    private NfaMatcher? _matcher;
    private CanonicalWriter? _canonical;

    public JsonTree Document => document;

    public WorkBudget Budget => budget;

    public CanonicalWriter Canonical => _canonical ??= new(document, budget);

    public bool WantsFailures => _failures is { Count: < MaxFailures } && !budget.IsSpent;

    /// <summary>Returns whether a loop can end, because the value does not fit and no more reasons are wanted.</summary>
    public bool IsSettled(bool fits) => !fits && !WantsFailures;

    /// <summary>Applies a schema whose failures are failures of the document.</summary>
    public bool Check(SchemaNode schema, int value)
    {
        if (!budget.TryEnter(SchemaCost + (schema.Keywords.Length * KeywordCost)))
        {
            return false;
        }

        var type = document.TypeOf(value);
        var fits = true;
        foreach (var keyword in schema.Keywords)
        {
            if ((keyword.AppliesTo & type) == 0 || keyword.Check(this, value))
            {
                continue;
            }

            // One message is enough for a scalar, and for a value of the wrong type.
            fits = false;
            if (!WantsFailures || !document.IsContainer(value) || keyword is TypeKeyword)
            {
                break;
            }
        }

        budget.Leave();
        return fits;
    }

    /// <summary>Applies a schema without reporting failures.</summary>
    public bool Fits(SchemaNode schema, int value)
    {
        var outer = _failures;
        _failures = null;
        var fits = Check(schema, value);
        _failures = outer;
        return fits;
    }

    /// <summary>Applies a schema, and returns its failures instead of reporting them.</summary>
    public List<Failure> Explain(SchemaNode schema, int value)
    {
        var outer = _failures;
        var failures = _failures = [];
        Check(schema, value);
        _failures = outer;
        return failures;
    }

    public void Report(int value, string detail)
    {
        if (WantsFailures && budget.Spend(FailureCost))
        {
            _failures!.Add(new(value, detail));
        }
    }

    public bool Matches(Pattern pattern, int text) => pattern.IsMatch(document.TextOf(text), budget, ref _matcher);

    public ExactNumber ReadNumber(int value)
    {
        var number = document.NumberOf(value);
        budget.Spend(NumberCost + ((long)number.Text.Length * ExactNumber.ByteCost));
        return number;
    }

    /// <summary>Returns the value of a member, or null.</summary>
    public int? FindMember(int value, byte[] name)
    {
        long costOfMember = NameComparisonCost + (name.Length / 16);
        return budget.Spend(document.CountOf(value) * costOfMember) ? document.FindMember(value, name) : null;
    }

    public void Dispose()
    {
        _matcher?.Dispose();
        _canonical?.Dispose();
    }
}

/// <summary>An error whose pointer has not been computed yet.</summary>
internal readonly record struct Failure(int Value, string Detail);
