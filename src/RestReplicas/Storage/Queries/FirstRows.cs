using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

/// <summary>Keeps the rows that come first in an order: at least a number of them, and more as long as their positions fit.</summary>
/// <param name="after">The position after which rows count; null for all.</param>
/// <param name="maxBytes">The memory for positions, up to which more than <paramref name="count"/> rows are kept.</param>
internal sealed class FirstRows(QueryOrder order, QueryPosition? after, int count, long maxBytes)
{
    private readonly PackedOrder _order = new(order);
    private readonly PriorityQueue<RowAddress, byte[]> _lastFirst = new(new LastFirst(new(order)));
    private QueryPosition? _last;
    private long _bytes;
    private long _maxRows = long.MaxValue;

    public long Offered { get; private set; }

    /// <summary>Whether rows after <see cref="Last"/> are dropped.</summary>
    public bool IsFull { get; private set; }

    /// <summary>The position of the last row; null while there are too few rows.</summary>
    public QueryPosition? Last =>
        _last ??= _lastFirst.Count >= count && _lastFirst.TryPeek(out _, out var last) ? _order.Unpack(last) : null;

    /// <summary>The position that a row must precede to be kept; null while there is room.</summary>
    public QueryPosition? Bound => IsFull ? Last : null;

    private bool IsTooLarge => _bytes > maxBytes || _lastFirst.Count > _maxRows;

    /// <param name="document">The document. It needs to have only the first value of the sort, which rules out most rows.</param>
    public void Offer(DocumentRow row, in ListedDocument document)
    {
        Offered++;
        if (order.IsClearlyOutside(document, after, Bound))
        {
            return;
        }

        var position = order.PositionOf(document.Id.Length > 0 ? document : row.ToListed());
        if (order.IsBetween(position, after, Bound))
        {
            Add(row.Address, PackedOrder.Pack(position));
        }
    }

    /// <summary>Keeps at most this many rows from now on, unless more are needed.</summary>
    public void Limit(long rows)
    {
        _maxRows = Math.Max(count, rows);
        if (_lastFirst.Count <= _maxRows)
        {
            return;
        }

        var first = _lastFirst.UnorderedItems.OrderBy(item => item.Priority, _order).Take((int)_maxRows).ToList();
        _lastFirst.Clear();
        _lastFirst.EnqueueRange(first);
        _bytes = first.Sum(item => PackedOrder.SizeOf(item.Priority));
        _last = null;
        IsFull = true;
    }

    /// <summary>Removes all rows, and returns them in order.</summary>
    /// <param name="budget">Lets other work pass meanwhile.</param>
    public (RowAddress[] Addresses, byte[][] Positions) TakeSorted(QueryBudget budget)
    {
        const int WorkPerRow = 256;
        var addresses = new RowAddress[_lastFirst.Count];
        var positions = new byte[_lastFirst.Count][];
        while (_lastFirst.TryDequeue(out var address, out var position))
        {
            addresses[_lastFirst.Count] = address;
            positions[_lastFirst.Count] = position;
            budget.CountWork(WorkPerRow);
        }

        return (addresses, positions);
    }

    private void Add(RowAddress address, byte[] position)
    {
        _lastFirst.Enqueue(address, position);
        _bytes += PackedOrder.SizeOf(position);
        _last = null;
        IsFull |= _lastFirst.Count >= count && IsTooLarge;
        while (_lastFirst.Count > count && IsTooLarge && _lastFirst.TryDequeue(out _, out var dropped))
        {
            _bytes -= PackedOrder.SizeOf(dropped);
        }
    }

    private sealed class LastFirst(PackedOrder order) : IComparer<byte[]>
    {
        public int Compare(byte[]? x, byte[]? y) => order.Compare(y, x);
    }
}
