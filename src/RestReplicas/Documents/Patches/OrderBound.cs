using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.Patches;

/// <summary>The condition that a document has not moved behind a place in an order since a search found it.</summary>
public sealed record OrderBound(QueryOrder Order, QueryPosition Last)
{
    /// <inheritdoc cref="DocumentFilter.NeedsCommitted"/>
    internal bool NeedsCommitted => Order.ValuePaths.Any(path => path.IsMetadata);

    internal bool Includes(StoredDocument document) => Order.Compare(Order.PositionOf(document.ToListed()), Last) <= 0;
}
