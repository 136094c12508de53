using System.Collections.Immutable;

namespace RestReplicas.Storage.Queries;

/// <summary>
/// A sorted part of a list, for its next pages. Each document that matches at <see cref="Through"/>, and belongs between
/// <see cref="After"/> and <see cref="Last"/>, has its position here. Other positions are those that changed documents have had.
/// </summary>
/// <param name="After">The position after which the part begins.</param>
/// <param name="Last">The position with which it ends; null if it reaches the end of the list.</param>
/// <param name="Sorted">The packed positions that the sort has found.</param>
internal sealed record KeptSort(ListName List, PackedOrder Order, QueryPosition After, QueryPosition? Last, byte[][] Sorted)
{
    /// <summary>The bytes of a node in <see cref="Added"/>.</summary>
    private const int NodeBytes = 48;

    /// <summary>The last entry of the log whose changes are included.</summary>
    public required Position Through { get; init; }

    /// <summary>The number of documents that the sort has read.</summary>
    public required long RowsRead { get; init; }

    /// <summary>The approximate size in memory.</summary>
    public long Bytes { get; private init; } = Sorted.Sum(PackedOrder.SizeOf);

    /// <summary>The positions that documents have got since the sort.</summary>
    private ImmutableSortedSet<byte[]> Added { get; init; } = ImmutableSortedSet<byte[]>.Empty.WithComparer(Order);

    /// <summary>Whether the part has the documents that directly follow a cursor.</summary>
    public bool Continues(byte[] cursor) =>
        Order.Compare(PackedOrder.Pack(After), cursor) <= 0 && (Last is null || Order.Compare(cursor, PackedOrder.Pack(Last)) < 0);

    public KeptSort With(byte[] position) => Array.BinarySearch(Sorted, position, Order) >= 0 || Added.Contains(position)
        ? this
        : this with { Added = Added.Add(position), Bytes = Bytes + PackedOrder.SizeOf(position) + NodeBytes };

    /// <summary>Returns the positions after a cursor, in order.</summary>
    public IEnumerable<byte[]> PositionsAfter(byte[] cursor)
    {
        var sorted = IndexAfter(Array.BinarySearch(Sorted, cursor, Order));
        var added = IndexAfter(Added.IndexOf(cursor));
        while (sorted < Sorted.Length || added < Added.Count)
        {
            var isSortedFirst = added == Added.Count || (sorted < Sorted.Length && Order.Compare(Sorted[sorted], Added[added]) < 0);
            yield return isSortedFirst ? Sorted[sorted++] : Added[added++];
        }
    }

    private static int IndexAfter(int found) => found >= 0 ? found + 1 : ~found;
}

/// <summary>Everything that decides which documents a list has, and their order.</summary>
/// <param name="QueryHash">The hash of the parts of the request that all pages share.</param>
/// <param name="State">The name of the earlier state that is read; null for the present.</param>
internal sealed record ListName(string QueryHash, Collation Collation, string? State);
