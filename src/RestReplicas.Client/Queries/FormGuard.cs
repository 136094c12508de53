using RestReplicas.Client.Filters;

namespace RestReplicas.Client.Queries;

/// <summary>Finds the matches of a bulk change that may match only because their values have another form than the query's.</summary>
internal static partial class FormGuard
{
    /// <param name="written">The paths that a patch writes. A migration may exclude the value that it stores there.</param>
    public static IEnumerable<(Condition Documents, string Reason)> FindSuspects(QueryParts query, IEnumerable<string> written) =>
        FindCutoffs(query.Given).Concat(FindBooleans(query.Given, written)).Distinct();

    private static IEnumerable<(Condition, string)> FindCutoffs(IEnumerable<QueryParameter> filters) =>
        from filter in filters
        where filter.Operator?.IsRange() == true && !filter.HasListOfPaths && !filter.Name.StartsWith('.')
        let value = filter.Value
        where !BeginningOfTime().IsMatch(value.Trim('"'))
        let path = filter.Paths[0].Replace("[]", "", StringComparison.Ordinal)
        select (
            (Condition)Patterns.Test(path, @"^\d{4}-\d\d-\d\d"),
            $"Documents have times at '{path}', but '{value}' is no time. Interpolate a DateTimeOffset, or write it as 2026-06-01.");

    private static IEnumerable<(Condition, string)> FindBooleans(IEnumerable<QueryParameter> filters, IEnumerable<string> written) =>
        from filter in filters
        where filter.Operator is FilterOperator.Ne or FilterOperator.Nin && !filter.HasListOfPaths && !filter.Name.StartsWith('.')
        let values = filter.Value.Split(',', StringSplitOptions.TrimEntries)
        where values.Any(OtherBoolean().IsMatch) && !values.Any(value => value is "true" or "false")
        let path = filter.Paths[0].Replace("[]", "", StringComparison.Ordinal)
        where !written.Contains(path)
        select (
            (Condition)FieldTest.In(path, ["true", "false"]),
            $"Matches have Booleans at '{path}', which '{filter.Value}' does not exclude. Interpolate a bool, or write true or false.");

    [GeneratedRegex(@"\A(0|1|True|False|TRUE|FALSE)\z")]
    private static partial Regex OtherBoolean();

    /// <summary>Matches a date or its prefix. Allows the month 13, which is a common upper bound for a year.</summary>
    [GeneratedRegex(@"\A(\d{4}(-((0\d|1[0-3])(-\d\d.*)?)?)?)?\z")]
    private static partial Regex BeginningOfTime();
}
