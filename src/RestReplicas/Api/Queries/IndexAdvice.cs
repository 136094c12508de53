using System.Text.Encodings.Web;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Storage.Queries;

namespace RestReplicas.Api.Queries;

/// <summary>Finds the index that would serve a query, and explains why a list could not be sorted without it.</summary>
internal static class IndexAdvice
{
    private static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static Problem For(DocumentQuery query, QueryResult.NeedsIndex refusal, DocumentSample sample)
    {
        var stop = refusal.Stop ?? QueryStop.Time;
        var limit = StopHints.Of("The sort was not finished", stop);
        return Problems.NeedsIndex($"{limit} {Remedy(query, refusal.Building, sample)}", stop) with { Parameter = "sort" };
    }

    /// <summary>Returns the paths of indexes that would serve a query. It reads no document, so a path may lack its <c>[]</c>.</summary>
    public static List<string[]> FindCandidates(DocumentQuery query)
    {
        if (query.At is not null || query.VersionsOf is not null)
        {
            return [];
        }

        var noSample = new DocumentSample([]);
        var sorted = query.Order.ValuePaths.ToList();
        var first = FixedPaths(query, sorted, noSample).ToList();
        var ranges = query.Filters.Where(filter => filter is not Filter.Field field || !first.Contains(field.Path)).ToList();
        var last = sorted is [] ? new WantedIndexes(noSample).Missing(ranges, indexes: []) : [];
        var indexes = last is [] ? [TextsOf([.. first, .. sorted])] : last.ConvertAll(path => TextsOf([.. first, path]));
        return indexes.FindAll(paths => paths.Length > 0);

        static string[] TextsOf(FieldPath[] paths) => [.. paths.Distinct().Take(IndexPaths.MaxPaths).Select(path => path.Text)];
    }

    private static string Remedy(DocumentQuery query, string? building, DocumentSample sample)
    {
        if (query.At is not null)
        {
            return "Indexes do not contain the history. Read the list without sort and sort it yourself, "
                + "or narrow it to a range of ids: .id[gte]=a&.id[lt]=b.";
        }

        if (building is not null)
        {
            return $"The index '{building}' will serve this sort once it is filled on this node: "
                + $"GET /v1/{query.Collection}/_indexes/{building} shows its progress.";
        }

        var sorted = query.Order.ValuePaths.ToList();
        var first = FixedPaths(query, sorted, sample);
        var paths = IndexPaths.Of([.. first, .. sorted], out _)!;
        object body = paths.Count == 1 ? new { path = paths.Text } : new { paths = paths.Paths.Select(path => path.Text) };
        return $"PUT /v1/{query.Collection}/_indexes/{paths.SuggestName()} with Content-Type: application/json and the body "
            + $"{JsonSerializer.Serialize(body, Readable)} makes an index that serves this sort.";
    }

    /// <summary>The paths of filters for one value, as many as an index has room for before the sorted paths.</summary>
    private static IEnumerable<FieldPath> FixedPaths(DocumentQuery query, List<FieldPath> sorted, DocumentSample sample)
    {
        var paths = new WantedIndexes(sample).OfSingleValues(query.Filters).Except(sorted)
            .Where(path => IndexPaths.Of([path], out _) is not null)
            .ToList();
        return paths.Where(path => !path.IsEach).Concat(paths.Where(path => path.IsEach).Take(1)).Take(IndexPaths.MaxPaths - sorted.Count);
    }
}
