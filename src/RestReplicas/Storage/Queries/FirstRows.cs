using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

/// <summary>Keeps the addresses of the rows that come first in an order.</summary>
/// <param name="after">The position after which rows count; null for all.</param>
internal sealed class FirstRows(QueryOrder order, QueryPosition? after, int count)
{
    private readonly PriorityQueue<RowAddress, QueryPosition> _lastFirst =
        new(Comparer<QueryPosition>.Create((one, other) => order.Compare(other, one)));

    public long Offered { get; private set; }

    /// <summary>The position that a row must precede to be kept; null while there is room.</summary>
    public QueryPosition? Last => _lastFirst.Count == count && _lastFirst.TryPeek(out _, out var last) ? last : null;

    public IEnumerable<RowAddress> Sorted => _lastFirst.UnorderedItems.OrderBy(item => item.Priority, order).Select(item => item.Element);

    /// <param name="document">The document. It needs to have only the first value of the sort, which rules out most rows.</param>
    public void Offer(DocumentRow row, in ListedDocument document)
    {
        Offered++;
        if (order.IsClearlyAfter(document, Last))
        {
            return;
        }

        var position = order.PositionOf(document.Id.Length > 0 ? document : row.ToListed());
        if (after is not null && order.Compare(position, after) <= 0)
        {
            return;
        }

        if (_lastFirst.Count < count)
        {
            _lastFirst.Enqueue(row.Address, position);
        }
        else
        {
            _lastFirst.EnqueueDequeue(row.Address, position);
        }
    }
}
