using RestReplicas.Api.Access;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Configuration.Loading;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Api.Queries.Hints;

/// <summary>
/// Explains why a list is empty or in an unexpected order: no document has such a member or value, but perhaps one with another spelling.
/// A page with documents gets a hint only if it is cut short, lacks a requested member, or shows that a filter's value is misread.
/// </summary>
internal static class QueryHints
{
    /// <summary>
    /// The maximum number of missing members to find, because each takes a search of the whole page, which may have megabytes.
    /// </summary>
    private const int MaxWords = 4;

    /// <summary>The maximum number of collections whose names are compared.</summary>
    private const int MaxCollections = 1000;

    /// <summary>The parameters whose misspellings count as filters, because fields have similar names. Longer ones are refused.</summary>
    private static readonly string[] ShortParameters = ["limit", "cursor", "sort", "fields", "timeout"];

    public static string? Of(QueryRequest list, QueryResult.Page page, DocumentReader reader, HttpContext context)
    {
        var ofStop = StopHints.OfPart(page.Stop, list.Query, reader);
        var ofMistake = page.Items is [] ? OfEmpty(list, page, AdviseOnParameter, reader, context) : OfItems(list, page, reader);
        return StopHints.Join(ofStop, StopHints.Join(list.Hint, ofMistake));
    }

    /// <param name="advise">Returns what this route takes in place of a parameter of another API.</param>
    public static string? OfEmpty(
        QueryRequest list, QueryResult.Page page, Func<string, string?> advise, DocumentReader reader, HttpContext context) =>
        OfEmpty(list, page.Cost, isComplete: page.Next is null, advise, reader, context);

    /// <param name="isComplete">Whether the search has reached the end of the collection.</param>
    public static string? OfEmpty(
        QueryRequest list, QueryCost cost, bool isComplete, Func<string, string?> advise, DocumentReader reader, HttpContext context)
    {
        var sample = list.HasFilter ? DocumentSample.Read(reader, list.Query, cost) : null;
        var ofFilters = sample is { Count: > 0 } ? OfFilters(list, sample, advise, reader) : null;
        var mayBeEmpty = cost.Rows == 0 && isComplete && list.Query.After is null;
        return ofFilters ?? (mayBeEmpty ? OfCollection(list, reader, context) : null);
    }

    /// <summary>Returns the hint about the sort by which a document was the first match.</summary>
    public static string? OfSort(QueryRequest list, StoredDocument first, QueryCost cost, DocumentReader reader) =>
        OfSortAndFields(list, new DocumentSample([first]), new(() => DocumentSample.Read(reader, list.Query, cost)));

    private static string? AdviseOnParameter(string name)
    {
        var meant = Array.Find(ShortParameters, known => Spelling.DiffersByOneSlip(name, known));
        return ForeignParameters.ForList(name) ?? (meant is null ? null : $"Did you mean the parameter '{meant}'?");
    }

    private static string? OfItems(QueryRequest list, QueryResult.Page page, DocumentReader reader)
    {
        var sample = new Lazy<DocumentSample>(() => DocumentSample.Read(reader, list.Query, page.Cost));
        var shown = new DocumentSample(page.Items);
        return ValueHints.OfBoolean(list.Filters.Where(given => given.ExcludesValues), shown)
            ?? OfSortAndFields(list, shown, sample);
    }

    /// <summary>Returns a hint about the paths in 'sort' and 'fields'. 'fields' looks into arrays by itself, and a sort does not.</summary>
    private static string? OfSortAndFields(QueryRequest list, DocumentSample shown, Lazy<DocumentSample> sample)
    {
        if (list.Query.After is not null)
        {
            return null;
        }

        // Arrays sort after other values, so they are at one end of the page.
        if (list.Query.Order.Paths.FirstOrDefault(by => shown.HasArrayAtAnEnd(by.Path)) is { Path.Plain: var array })
        {
            return $"'{array}' holds arrays, and all arrays are equal in a sort. To sort by the first element, write {array}.0.";
        }

        var unsorted = list.Query.Order.Paths.Select(by => by.Path).Where(path => !path.IsMetadata && !shown.Has(path));
        var unselected = (list.Fields ?? list.Omitted?.Paths ?? []).Where(path =>
            !path.IsMetadata && !shown.Matches(new Filter.Field(path.Plain, ValueTest.Exists) { CrossesArrays = true }));
        var missing = unsorted.Concat(unselected).Take(MaxWords).ToList();
        var unwanted = missing.Where(path => path.Text is ['\\', '-', ..] && list.Fields?.Contains(path) == true).ToList();
        if (unwanted is not [])
        {
            var names = string.Join(',', unwanted.Select(path => path.Text[2..])); // a path's text escapes the minus
            return $"To leave a field out, write .omit={names} in place of 'fields'. In a body, it is named 'omit'.";
        }

        return missing is [] ? null : FieldHints.OfMissing(missing, sample.Value, takesArrays: false);
    }

    private static string? OfFilters(QueryRequest list, DocumentSample sample, Func<string, string?> advise, DocumentReader reader)
    {
        if (list.Query.UsesSchema && reader.GetSchema(list.Query.Collection).Schema is null)
        {
            return $"The collection has no schema, so all documents are valid. PUT /v1/{list.Query.Collection}/_schema defines one.";
        }

        var unmatched = list.Filters.Where(given => given.Field is not null && !sample.Matches(given.Filter));
        return ValueHints.OfBoolean(list.Filters, sample)
            ?? unmatched.Select(given => Of(given, sample, advise)).FirstOrDefault(hint => hint is not null)
            ?? (list.Where is null ? null : JsonFilterHints.Of(list.Where.Filter, sample));
    }

    private static string? Of(GivenFilter given, DocumentSample sample, Func<string, string?> advise) => sample.Has(given.Field!.Path)
        ? ValueHints.Of(given, sample)
        : FieldHints.None(given.Field.Path, sample.Count)
            + FieldHints.Suggest(given.Field.Path, sample, takesArrays: true, advise(given.Name));

    /// <summary>Suggests a collection with a similar name if the requested one has no documents.</summary>
    private static string? OfCollection(QueryRequest list, DocumentReader reader, HttpContext context)
    {
        var asked = list.Query.Collection;
        var key = ApiKey.Of(context);
        var collections = reader.Collections().Collections;
        if (collections.Any(other => other.Collection == asked))
        {
            return null;
        }

        var filled = collections.Where(other => other.Count > 0 && key?.Includes(other.Collection) != false);
        var names = filled.Take(MaxCollections).Select(other => other.Collection).ToList();
        var hint = SpellingSuggestion.Suggest(asked, names, $"There are no documents in '{asked}', but there are in '{{0}}'.");
        return hint.Length > 0 ? hint : null;
    }
}
