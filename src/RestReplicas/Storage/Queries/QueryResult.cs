using RestReplicas.Storage.History;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

/// <summary>The result of a list request. A closed set.</summary>
public abstract record QueryResult(QueryCost Cost)
{
    /// <summary>The state that was read; null for the present.</summary>
    public PastState? At { get; init; }

    /// <summary>The reason why the page is short, its count inexact, or the query refused; null if the answer is whole.</summary>
    public QueryStop? Stop { get; init; }

    /// <param name="Next">The position after which the next page begins; null if this is the last page.</param>
    public sealed record Page(IReadOnlyList<StoredDocument> Items, QueryPosition? Next, QueryCost Cost) : QueryResult(Cost)
    {
        /// <summary>Null if the query does not ask for the count.</summary>
        public MatchCount? Count { get; init; }

        /// <summary>In order, ids among which are all matches after <see cref="Next"/>, up to the last of them.</summary>
        /// <seealso cref="DocumentQuery.IdsAhead"/>
        public IReadOnlyList<byte[]> CandidateIds { get; init; } = [];
    }

    /// <summary>The previous page had another order: since then, the cluster's level has changed the <see cref="Collation"/>.</summary>
    public sealed record OtherOrder() : QueryResult(new QueryCost(0, Index: null));

    /// <summary>The query had to stop while it sorted, or while it skipped its offset.</summary>
    /// <param name="Building">The index that can sort the list once it is complete on this node; null if there is none.</param>
    public sealed record NeedsIndex(string? Building, QueryCost Cost) : QueryResult(Cost)
    {
        public bool WasSkipping { get; init; }
    }
}

/// <summary>The number of documents that match, on all pages.</summary>
/// <param name="IsExact">False if there may be more, because the query had to stop.</param>
public sealed record MatchCount(long Documents, bool IsExact);

/// <param name="Rows">Number of documents read.</param>
/// <param name="Index">The names of the indexes that were used; null if none was.</param>
public sealed record QueryCost(long Rows, string? Index)
{
    /// <summary>The additional cost of the count; null if it had none.</summary>
    public QueryCost? OfCount { get; init; }

    /// <summary>Adds the cost of a later page of the same request.</summary>
    public QueryCost Add(QueryCost more) => new(Rows + more.Rows, Index ?? more.Index);
}
