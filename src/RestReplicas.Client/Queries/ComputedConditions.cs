using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;

namespace RestReplicas.Client.Queries;

/// <summary>The conditions of a query on computed properties. The cluster tests their stored values, which no patch updates.</summary>
internal sealed class ComputedConditions(Condition predicate)
{
    private readonly Condition _condition = Condition.And(predicate.Conjuncts().Where(part => ComputedPathsOf(part).Any()));

    public bool IsEmpty => _condition.IsTrue;

    /// <summary>Throws if there are such conditions. A patch may itself outdate the values, and could then not be repeated.</summary>
    public void RefuseForPatch()
    {
        if (ComputedPathsOf(_condition).FirstOrDefault() is { } path)
        {
            throw new NotSupportedException(
                $"'{path}' is computed when a document is read, and a patch does not update its stored value. Nothing was changed. "
                + "Select by the properties that it is computed from.");
        }
    }

    /// <summary>Throws if a document that the cluster has selected does not meet the conditions once it is read.</summary>
    public void Check(string id, object document)
    {
        if (_condition.Replace(leaf => Evaluate(leaf, document)).IsFalse)
        {
            var paths = string.Join("' or '", ComputedPathsOf(_condition).Distinct());
            throw new InvalidOperationException(
                $"The document '{id}' matches only because its stored value of the computed property '{paths}' is outdated. "
                + "Nothing was changed. Write the document again with UpdateAsync(id, d => d), "
                + "or select by the properties that the value is computed from.");
        }
    }

    private static IEnumerable<string> ComputedPathsOf(Condition condition) => Matches.FindComparisons(condition)
        .SelectMany(comparison => comparison.Member.Fields)
        .Where(field => field.IsComputed)
        .Select(field => field.Path);

    private static Condition Evaluate(Condition leaf, object document)
    {
        if (leaf is not Comparison comparison)
        {
            return leaf;
        }

        var value = comparison.Member.ValueIn(outer: null, document);
        return Condition.Constant(value != StoredMember.Unreachable && comparison.Test.Holds(value));
    }
}
