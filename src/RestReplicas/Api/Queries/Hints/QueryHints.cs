using RestReplicas.Api.Access;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Configuration.Loading;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Queries.Hints;

/// <summary>
/// Explains why a list is empty or in an unexpected order: no document has such a member or value, but perhaps one with another spelling.
/// A page with documents gets a hint only if it is cut short, or lacks a requested member.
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
        return StopHints.Join(ofStop, ofMistake);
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

    private static string? AdviseOnParameter(string name)
    {
        var meant = Array.Find(ShortParameters, known => Spelling.DiffersByOneSlip(name, known));
        return ForeignParameters.ForList(name) ?? (meant is null ? null : $"Did you mean the parameter '{meant}'?");
    }

    /// <summary>Returns a hint about the paths in 'sort', 'fields' and 'omit' that no document has.</summary>
    public static string? OfItems(QueryRequest list, QueryResult.Page page, DocumentReader reader)
    {
        var shown = new DocumentSample(page.Items);
        var paths = list.Query.Order.Paths.Select(by => by.Path).Concat(list.Fields ?? list.Omitted?.Paths ?? []);
        var missing = paths.Where(path => list.Query.After is null && !path.IsMetadata && !shown.Has(path)).Take(MaxWords).ToList();
        return missing is [] ? null : FieldHints.OfMissing(missing, DocumentSample.Read(reader, list.Query, page.Cost));
    }

    private static string? OfFilters(QueryRequest list, DocumentSample sample, Func<string, string?> advise, DocumentReader reader)
    {
        if (list.Query.UsesSchema && reader.GetSchema(list.Query.Collection).Schema is null)
        {
            return $"The collection has no schema, so all documents are valid. PUT /v1/{list.Query.Collection}/_schema defines one.";
        }

        var inUrl = list.Filters.Select(given => FilterHints.Of(given, sample, advise(given.Name)));
        return inUrl.FirstOrDefault(hint => hint is not null) ?? (list.Where is null ? null : FilterHints.Of(list.Where.Filter, sample));
    }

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
