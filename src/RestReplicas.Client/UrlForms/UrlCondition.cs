using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.UrlForms;

/// <summary>
/// The condition of a unique index as URL filters. Stored indexes have these, and the cluster refuses another definition under
/// the same name, so the filters for a lambda must never change.
/// </summary>
internal sealed class UrlCondition(List<UrlTerm> allTerms)
{
    private const int MaxFilterConditions = 16;
    private const int MaxFilterLength = 2048;

    public string Text => QueryParameter.Join(AllFilters.SelectMany(filter => filter.Parameters));

    /// <summary>Whether the filters agree with the lambda about null and missing fields.</summary>
    public bool IsExact => allTerms.TrueForAll(IsExactFor);

    /// <summary>Whether the filters select documents that lack a field, although the lambda is false for them.</summary>
    private bool SelectsTooMany => allTerms.Exists(term =>
        term.MatchesMissing && Absence.AllOf(term.Member).Any(absence => absence.IsKnown && !term.HoldsFor(absence)));

    private IEnumerable<UrlFilter> AllFilters => allTerms.SelectMany(term => term.Filters()!);

    /// <summary>Returns null if URL filters cannot express the condition.</summary>
    public static UrlCondition? Of(Condition condition)
    {
        if (TermsOf(condition, isNegated: false) is not { } terms || terms.Exists(term => term.Filters() is null))
        {
            return null;
        }

        // C# needs the first half of `a != null && a.City == x`, but the cluster does not.
        var needed = terms.FindAll(term => term is not { Values: [null], IsNegated: true } || !terms.Exists(other => other.Needs(term)));
        var filters = needed.SelectMany(term => term.Filters()!).ToList();
        var byName = filters.Where(filter => filter.Operator != FilterOperator.Ne).GroupBy(filter => filter.Name);
        var hasAlternatives = byName.Any(same => same.Count() > 1);
        return hasAlternatives ? null : new(needed);
    }

    /// <summary>
    /// Adds these filters to the exact condition as an alternative, if they are not too wide and fit. Stored indexes have that form.
    /// </summary>
    public Condition AddTo(Condition exact)
    {
        var both = SelectsTooMany ? exact : Condition.Or(exact, Condition.And(AllFilters.Select(filter => filter.ToCondition())));
        var fits = both.Leaves().Count() <= MaxFilterConditions && WhereJson.Write(both).Length <= MaxFilterLength;
        return fits ? both : exact;
    }

    private static bool IsExactFor(UrlTerm term) =>
        !(term is { IsNegated: false, Values: { } values } && values.Any(value => value is null || term.Member.Omits(value)))
        && Absence.AllOf(term.Member).All(absence => !absence.IsKnown || term.HoldsFor(absence) == term.MatchesMissing);

    /// <summary>Returns the comparisons that must all hold.</summary>
    private static List<UrlTerm>? TermsOf(Condition condition, bool isNegated) => condition switch
    {
        Negation(var part) => TermsOf(part, !isNegated),
        Comparison { Member: { CanBeNull: false } member, Test: { Values: [bool truth] } test } when isNegated =>
            [new(member, test with { Values = [!truth], Holds = value => Equals(value, !truth) }, IsNegated: false)],
        Comparison comparison => [new(comparison.Member, comparison.Test, isNegated)],
        { IsTrue: true } => [],
        AllOf(var parts) => parts.Select(part => TermsOf(part, isNegated)).Aggregate(isNegated ? Either : Both),
        AnyOf(var parts) => parts.Select(part => TermsOf(part, isNegated)).Aggregate(isNegated ? Both : Either),
        _ => null,
    };

    private static List<UrlTerm>? Both(List<UrlTerm>? left, List<UrlTerm>? right) =>
        left is null || right is null ? null : [.. left, .. right];

    private static List<UrlTerm>? Either(List<UrlTerm>? left, List<UrlTerm>? right) => (left, right) switch
    {
        (null, _) or (_, null) => null,
        _ when IncludesNull(left, right) => left,
        _ when IncludesNull(right, left) => right,
        ([var one], [var other]) when one.Union(other) is { } union => [union],
        _ => null,
    };

    /// <summary>Whether the check is <c>a == null</c>, and the terms hold then anyway, as <c>a.City != x</c> does.</summary>
    private static bool IncludesNull(List<UrlTerm> terms, List<UrlTerm> check) =>
        check is [{ Values: [null], IsNegated: false, Member: { Kind: not JsonTypeInfoKind.None } member }]
        && terms.TrueForAll(term => term.MatchesMissing && term.Filters()!.TrueForAll(filter => filter.IsInside(member)));
}
