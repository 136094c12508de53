using RestReplicas.Api.Access;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Queries;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Configuration;
using RestReplicas.Model.Indexes;
using RestReplicas.Model.Values;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Cluster;

/// <summary>Handles GET <c>/cluster/queries</c>: this node's query shapes, the costliest first.</summary>
public sealed class QueryStatisticsHandler(QueryStatistics statistics, DocumentReader reader, NodeOptions node)
{
    /// <summary>
    /// The default number of shapes. Only these shapes get index advice, because the advice needs a sample of their collections.
    /// </summary>
    private const int Costliest = 20;

    public IResult Get(HttpContext context)
    {
        var query = new QueryStringReader(context.Request);
        var limit = (int?)query.Number("limit", 1, QueryStatistics.MaxShapes, "shapes") ?? Costliest;
        context.Response.Headers.CacheControl = "no-store";
        if (query.Finish() is { } problem)
        {
            return problem;
        }

        var key = ApiKey.Of(context);
        var items = statistics.Read().Where(totals => key?.Includes(totals.Shape.Collection) != false).Take(limit).Select(Describe);
        return TypedResults.Json(new QueryShapesBody(node.Name, statistics.Since, [.. items]));
    }

    private static IReadOnlyList<string> Split(string paths) => paths == "" ? [] : FieldPath.SplitList(paths);

    private QueryShapeItem Describe(QueryTotals totals, int rank) => new(
        totals.Shape.Collection,
        Split(totals.Shape.Filtered),
        Split(totals.Shape.Sorted),
        Split(totals.Shape.Grouped),
        totals.Shape.Index,
        totals.Shape.Key,
        totals.Count,
        Math.Round(totals.Time.TotalMilliseconds, 1),
        totals.Documents,
        rank < Costliest && totals.Documents / totals.Count >= QueryStatistics.ManyDocuments ? [.. SuggestIndexes(totals)] : []);

    /// <summary>Adds <c>[]</c> where the documents have arrays, and leaves out the indexes that exist.</summary>
    private IEnumerable<SuggestedIndex> SuggestIndexes(QueryTotals totals)
    {
        var sample = DocumentSample.Read(reader, totals.Shape.Collection);
        var existing = reader.Indexes(totals.Shape.Collection).Indexes;
        var sorted = Split(totals.Shape.Sorted);
        foreach (var index in totals.Candidates.Select(paths => IndexPaths.Of([.. paths.Select(Complete)], out _)).OfType<IndexPaths>())
        {
            var paths = index.Paths.Select(path => path.Text).ToList();
            if (!existing.Any(other => other.Paths.Take(paths.Count).SequenceEqual(paths)))
            {
                yield return new SuggestedIndex(index.SuggestName(), paths);
            }
        }

        FieldPath Complete(string text)
        {
            var path = FieldPath.ParseAnyLength(text, out _)!;
            return path.IsEach || path.IsMetadata || sorted.Contains(text) ? path : sample.IntoArray(path) ?? path;
        }
    }
}

/// <summary>The queries that one node has run.</summary>
/// <param name="Node">The node that responds.</param>
/// <param name="Since">The time when the node began to count.</param>
/// <param name="Items">The kinds of queries, the costliest first.</param>
public sealed record QueryShapesBody(string Node, DateTimeOffset Since, IReadOnlyList<QueryShapeItem> Items);

/// <summary>The totals of all queries that differ only in their values.</summary>
/// <param name="Collection">The collection that the queries read.</param>
/// <param name="FilteredBy">The paths in their filters.</param>
/// <param name="SortedBy">The paths by which they sort.</param>
/// <param name="GroupedBy">The paths by which they group.</param>
/// <param name="Index">The indexes that the queries used; null if they used none.</param>
/// <param name="Key">The name of the API key; null without one.</param>
/// <param name="Count">The number of requests.</param>
/// <param name="TotalMs">The time for which the queries ran, in milliseconds.</param>
/// <param name="DocumentsRead">The number of documents that the queries read together.</param>
/// <param name="SuggestedIndexes">Indexes that do not exist, and would serve these queries.</param>
public sealed record QueryShapeItem(
    string Collection,
    IReadOnlyList<string> FilteredBy,
    IReadOnlyList<string> SortedBy,
    IReadOnlyList<string> GroupedBy,
    string? Index,
    string? Key,
    long Count,
    double TotalMs,
    long DocumentsRead,
    IReadOnlyList<SuggestedIndex> SuggestedIndexes);

/// <summary>The name and the paths for a new index.</summary>
/// <param name="Name">A name for the index.</param>
/// <param name="Paths">The paths to index, in this order.</param>
public sealed record SuggestedIndex(string Name, IReadOnlyList<string> Paths);
