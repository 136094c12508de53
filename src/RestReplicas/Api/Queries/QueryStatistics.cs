using RestReplicas.Model.Lists;

namespace RestReplicas.Api.Queries;

/// <summary>The total costs of this node's queries by their shapes, since its start. It keeps no value of a query.</summary>
public sealed class QueryStatistics
{
    public const int MaxShapes = 500;

    /// <summary>A query that reads fewer documents needs no further index.</summary>
    public const int ManyDocuments = 1000;

    /// <summary>
    /// The number of shapes that are dropped together. Dropping many gives a new shape time to add up before it is compared.
    /// </summary>
    private const int DroppedTogether = MaxShapes / 5;

    private readonly Lock _lock = new();
    private readonly Dictionary<QueryShape, QueryTotals> _shapes = [];

    public DateTime Since { get; } = DateTime.UtcNow;

    public void Add(QueryShape shape, DocumentQuery query, TimeSpan time, long documents)
    {
        var candidates = documents >= ManyDocuments ? IndexAdvice.FindCandidates(query) : null;
        lock (_lock)
        {
            if (!_shapes.TryGetValue(shape, out var totals))
            {
                MakeRoom();
                totals = new QueryTotals(shape, Candidates: []);
            }

            _shapes[shape] = totals with
            {
                Count = totals.Count + 1,
                Time = totals.Time + time,
                Documents = totals.Documents + documents,
                Candidates = candidates is [_, ..] ? candidates : totals.Candidates,
            };
        }
    }

    /// <summary>Returns all shapes, the costliest first.</summary>
    public List<QueryTotals> Read()
    {
        lock (_lock)
        {
            return [.. _shapes.Values.OrderByDescending(totals => totals.Time)];
        }
    }

    private void MakeRoom()
    {
        if (_shapes.Count < MaxShapes)
        {
            return;
        }

        foreach (var cheap in Read().TakeLast(DroppedTogether))
        {
            _shapes.Remove(cheap.Shape);
        }
    }
}

/// <summary>The parts of a query that stay the same when its values change. Lists of paths are separated by commas.</summary>
/// <param name="Index">The indexes that the query used; null if it used none.</param>
/// <param name="Key">The name of the API key; null without one.</param>
public readonly record struct QueryShape(string Collection, string Filtered, string Sorted, string Grouped, string? Index, string? Key);

/// <param name="Candidates">The paths of each index that would serve the query, whether or not that index exists.</param>
public readonly record struct QueryTotals(QueryShape Shape, IReadOnlyList<string[]> Candidates)
{
    public long Count { get; init; }

    public TimeSpan Time { get; init; }

    public long Documents { get; init; }
}
