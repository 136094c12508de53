using RestReplicas.Api.Http.Parameters;

namespace RestReplicas.Api.Queries.Requests;

/// <summary>Points out a filter on <c>.id</c> that probably selects other documents than the client means.</summary>
internal static class IdHints
{
    private const string OfPlus = " In a URL's query, + means a space: write %2B for a plus.";

    public static string? Of(QueryRequest list, Func<string, bool> canCreate)
    {
        if (list.Filters.Any(IsRangeOfNumbers))
        {
            return "Ids sort as strings, so 100 is below 20. For a range of numbers, filter by a field that has the number. "
                + "In double quotes, the value gets no hint.";
        }

        if (list.Filters.Any(given => given.Name == ".id[prefix]" && given.Value is not ['"', ..] && !NameRules.CanBeginId(given.Value)))
        {
            return $"No id can have that prefix. A prefix takes no wildcard.{OfPlus}";
        }

        var hints = list.AllFilters.SelectMany(given => NamedIds(given.Filter)).Select(id => OfValue(id, canCreate));
        return hints.FirstOrDefault(hint => hint is not null);
    }

    private static bool IsRangeOfNumbers(GivenFilter given) =>
        given.Name is ".id[gt]" or ".id[gte]" or ".id[lt]" or ".id[lte]"
        && given.Value.All(char.IsAsciiDigit)
        && given.Value is not ['0', _, ..]; // padded numbers sort as they should

    private static IEnumerable<string> NamedIds(Filter filter) =>
        from field in filter.Leaves.OfType<Filter.Field>()
        where field.Path == FieldPath.Id
        from range in (field.Test as ValueTest.InRanges)?.Ranges ?? []
        where range.IsPoint
        select Encoding.UTF8.GetString(ValueKey.TextOf(range.From));

    private static string? OfValue(string id, Func<string, bool> canCreate)
    {
        if (NameRules.CheckId(id) is null)
        {
            return canCreate(id)
                ? null
                : $"'{id}' cannot be a new id in this cluster: that needs Documents:ExtendedIds and level {ClusterLevel.ExtendedIds}. "
                    + "Import stores such an id with escapes, such as ~40 for @.";
        }

        var value = id.Length <= NameRules.MaxIdLength ? $"'{id}'" : "A value of .id";
        var ofPlus = id.Contains(' ', StringComparison.Ordinal) ? OfPlus : "";
        return $"{value} cannot be an id, so it selects or excludes no document.{ofPlus}";
    }
}
