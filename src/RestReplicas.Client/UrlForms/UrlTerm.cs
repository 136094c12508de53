using RestReplicas.Client.Filters;
using RestReplicas.Client.Members;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client.UrlForms;

/// <summary>One comparison in a <see cref="UrlCondition"/>. Its filters look for what the serializer writes today.</summary>
internal sealed record UrlTerm(StoredMember Member, ValueTest Test, bool IsNegated)
{
    /// <summary>The unquoted <c>null</c> of a filter also matches this string.</summary>
    private const string NullText = "\"null\"";

    public IReadOnlyList<object?>? Values => Test.Values;

    public bool MatchesMissing => Filters()?.TrueForAll(filter => filter.Parameters.Any(parameter => parameter.HoldsIfMissing)) == true;

    public bool HoldsFor(Absence absence) => absence.Meets(Test.Holds) != IsNegated;

    /// <summary>Whether the term holds only where the member of a null check has a value.</summary>
    public bool Needs(UrlTerm check) =>
        !IsNegated
        && Values?.Any(value => value is null || Member.Omits(value)) != true
        && Filters()!.TrueForAll(filter => filter.IsInside(check.Member) || (filter.Path == check.Member.Path && Values is not null));

    /// <summary>Returns the term for "this or the other"; null unless both compare one field with values.</summary>
    public UrlTerm? Union(UrlTerm other)
    {
        if ((Values, IsNegated, other.IsNegated) is (null, false, false)
            && UrlFilter.Either(UrlFilter.Of(Test.Stored), UrlFilter.Of(other.Test.Stored))
                is { Operator: FilterOperator.In, Paths: [_] } either)
        {
            var types = FieldTest.In(either.Path, either.Values);
            return this with { Test = new(types, value => Test.Holds(value) || other.Test.Holds(value)) };
        }

        if (Values is null || other.Values is null || Member.Path != other.Member.Path)
        {
            return null;
        }

        List<object?> values = (IsNegated, other.IsNegated) switch
        {
            (false, false) => [.. Values.Union(other.Values)],
            (true, true) => [.. Values.Intersect(other.Values)],
            (true, false) => [.. Values.Except(other.Values)],
            (false, true) => [.. other.Values.Except(Values)],
        };
        return new(Member, Test with { Values = values, Holds = values.Contains }, IsNegated || other.IsNegated);
    }

    /// <summary>Returns null if a unique index has no URL filters for the comparison.</summary>
    public List<UrlFilter>? Filters() => UrlFilter.Of(Test.Stored) switch
    {
        _ when Values is { } values => IsNegated ? Excluding(values) : Including(values),
        { Operator: FilterOperator.Exists } filter => [UrlFilter.Exists(filter.Path, !IsNegated)],
        { Operator: FilterOperator.In } filter => IsNegated ? UrlFilter.NoneOf(filter.Path, filter.Values) : [filter],
        _ => null,
    };

    private List<UrlFilter>? Including(IReadOnlyList<object?> values)
    {
        if (!values.Any(Member.Omits))
        {
            var forms = FormsOf(values);
            var excludesText = Member.IsText && values.Contains(null) && !forms.Contains(NullText);
            return [UrlFilter.OneOf(Member.Path, forms), .. UrlFilter.NoneOf(Member.Path, excludesText ? [NullText] : [])];
        }

        // A number that is left out when it is 0 is stored nevertheless when an increment makes it 0.
        var isMissing = values.All(value => Member.Omits(value) && (value is null || !Numbers.IsNumber(Member.ValueType)));
        if (isMissing && Member.ValueType != typeof(bool))
        {
            return [UrlFilter.Exists(Member.Path, false)];
        }

        return Member.HasFewValues ? Excluding([.. Member.AllValues.Except(values)]) : null;
    }

    private List<UrlFilter> Excluding(IReadOnlyList<object?> values)
    {
        var filters = UrlFilter.NoneOf(Member.Path, FormsOf(values));
        var excludesDefault = values.Any(value => value is null || value.Equals(Member.Default) || Member.Omits(value));
        return excludesDefault ? [UrlFilter.Exists(Member.Path, true), .. filters] : filters;
    }

    private string[] FormsOf(IEnumerable<object?> values) => [.. values.SelectMany(value => Comparisons.FormsOf(Member, value))];
}
