using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents;

/// <summary>
/// Reads the pages of one request's bulk change, and adds up their cost. Steps go by id, so each would search a whole range of an index
/// again. Instead, the ids from one search serve many steps. Each step still reads its documents, and tests them against the filters.
/// </summary>
public sealed class MatchSearch
{
    private const int IdsAhead = 10_000;

    private IReadOnlyList<byte[]> _candidates = [];

    /// <summary>The id after which the candidates begin. A step that is computed again may begin before it.</summary>
    private string _candidatesAfter = "";

    public QueryCost Cost { get; private set; } = new(Rows: 0, Index: null);

    public TimeSpan Time { get; private set; }

    /// <param name="query">A query in the order of ids, with a position.</param>
    internal QueryResult.Page Read(DocumentReader reader, DocumentQuery query)
    {
        var started = Stopwatch.GetTimestamp();
        var page = ReadCandidates(reader, query) ?? Search(reader, query);
        Cost = Cost.Add(page.Cost);
        Time += Stopwatch.GetElapsedTime(started);
        return page;
    }

    internal void ForgetCandidates() => _candidates = [];

    private static QueryResult.Page List(DocumentReader reader, DocumentQuery query) =>
        (QueryResult.Page)reader.List(query, CancellationToken.None).Result;

    private QueryResult.Page Search(DocumentReader reader, DocumentQuery query)
    {
        var page = List(reader, query with { IdsAhead = IdsAhead });
        _candidates = page.CandidateIds;
        _candidatesAfter = page.Next?.Id ?? "";
        return page;
    }

    /// <summary>Returns null if no candidates are known for the page.</summary>
    private QueryResult.Page? ReadCandidates(DocumentReader reader, DocumentQuery query)
    {
        var after = Encoding.UTF8.GetBytes(query.After!.Id);
        var ids = _candidates.SkipWhile(id => id.AsSpan().SequenceCompareTo(after) <= 0).Take(query.Limits.Documents + 1).ToList();

        // The last candidates are left to a search, which also tells whether any document follows them.
        if (ids.Count <= query.Limits.Documents || string.CompareOrdinal(query.After.Id, _candidatesAfter) < 0)
        {
            return null;
        }

        var hasId = new Filter.Field(FieldPath.Id, new ValueTest.InRanges(ids.ConvertAll(id => KeyRange.Of(ValueKey.OfString(id)))));
        var page = List(reader, query with { Filters = [hasId, .. query.Filters] });
        return page with { Next = page.Next ?? new QueryPosition([], Encoding.UTF8.GetString(ids[^1])) };
    }
}
