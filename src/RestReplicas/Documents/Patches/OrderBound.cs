using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.Patches;

/// <summary>The condition that a document has not moved behind a place in an order since a search found it.</summary>
public sealed record OrderBound(QueryOrder Order, QueryPosition Last)
{
    /// <inheritdoc cref="DocumentFilter.NeedsCommitted"/>
    internal bool NeedsCommitted => Order.ValuePaths.Any(path => path.IsMetadata);

    /// <summary>Returns the earlier bound. Null is no bound.</summary>
    internal static OrderBound? Min(OrderBound? one, OrderBound? other) =>
        one is null || (other is not null && one.Order.Compare(other.Last, one.Last) < 0) ? other : one;

    internal bool Includes(StoredDocument document) => Order.Compare(Order.PositionOf(document.ToListed()), Last) <= 0;
}
