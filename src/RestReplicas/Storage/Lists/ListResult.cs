using RestReplicas.Storage.History;

namespace RestReplicas.Storage.Lists;

/// <summary>The result of a list request. A closed set.</summary>
public abstract record ListResult(ListCost Cost)
{
    /// <summary>The restore point that was read; null for the present.</summary>
    public RestorePoint? At { get; init; }

    /// <param name="Next">The position after which the next page begins; null if this is the last page.</param>
    public sealed record Page(IReadOnlyList<StoredDocument> Items, ListPosition? Next, ListCost Cost) : ListResult(Cost)
    {
        /// <summary>Null if the query does not ask for the count.</summary>
        public ListCount? Count { get; init; }
    }

    /// <summary>
    /// The previous page had another order: since then, the cluster's level changed the comparison of times
    /// (<see cref="InstantKey"/>).
    /// </summary>
    public sealed record OtherOrder() : ListResult(new ListCost(0, Index: null));

    /// <summary>The list cannot be sorted, because that would exceed the number of documents that may be read.</summary>
    /// <param name="Building">The index that can sort the list once it is complete on this node; null if there is none.</param>
    public sealed record NeedsIndex(string? Building, ListCost Cost) : ListResult(Cost)
    {
        /// <summary>Whether the sort was given up because of <see cref="ListLimits.SortTime"/> instead.</summary>
        public bool IsOutOfTime { get; init; }
    }
}

/// <summary>The number of documents that match, on all pages.</summary>
/// <param name="IsExact">False if there may be more, because counting them would exceed the number of documents that may be read.</param>
public sealed record ListCount(long Documents, bool IsExact);

/// <param name="Rows">Number of documents read.</param>
/// <param name="Index">The names of the indexes that were used; null if none was.</param>
public sealed record ListCost(long Rows, string? Index);
