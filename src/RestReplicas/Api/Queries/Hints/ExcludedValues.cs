namespace RestReplicas.Api.Queries.Hints;

/// <summary>
/// In a URL, <c>tags[ne]=vip</c> compares the whole array with the value, so it matches <c>{"tags": ["vip"]}</c>.
/// Hardly anybody means that.
/// </summary>
internal static class ExcludedValues
{
    /// <summary>The filters that a document meets if it has the excluded value of a filter only inside an array.</summary>
    public static IEnumerable<Filter> InArrays(GivenFilter given) => FieldsOf(given).Select(InArray);

    /// <summary>Returns a filter that has selected a document with the excluded value, and the advice; null if there is none.</summary>
    public static (GivenFilter Given, string Hint)? Find(IReadOnlyList<GivenFilter> filters, DocumentSample selected)
    {
        foreach (var given in filters)
        {
            foreach (var field in FieldsOf(given))
            {
                if (selected.Matching(InArray(field).WithInstants(InstantForms.ShortOffsets)) is { Count: > 0 } having)
                {
                    return (given, Hint(given, field.Path, having));
                }
            }
        }

        return null;
    }

    private static IEnumerable<Filter.Field> FieldsOf(GivenFilter given) =>
        given.ExcludesValues ? given.Filter.Leaves.OfType<Filter.Field>().Where(field => !field.Path.IsMetadata) : [];

    private static Filter InArray(Filter.Field field) =>
        Filter.All([new Filter.Negation(field), field with { Path = field.Path.Plain, TriesElements = true, CrossesArrays = true }]);

    private static string Hint(GivenFilter given, FieldPath path, DocumentSample having)
    {
        var each = having.IntoArray(path);
        var ofElements = $"{each}[{given.Operator}]";
        var excludesAll = each is not null && having.Matching(UrlFilter.Parse(ofElements, given.Value, out _)!).Count == 0;
        var remedy = excludesAll
            ? $"write {ofElements}={given.Value}"
            : $$$"""send the filter in a body, with "where": {"{{{path.Plain}}}": {"${{{given.Operator}}}": …}}""";
        var value = given.Operator == "nin" ? $"one of {given.Value}" : given.Value;
        return $"The document '{having.FirstId}' has {value} inside an array, where {given.Name} does not look, so it matches. "
            + $"To leave such documents out, {remedy}.";
    }
}
