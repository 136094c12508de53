namespace RestReplicas.Storage.Log;

/// <summary>
/// Counts the pages that rows take when they are appended to a table (https://sqlite.org/fileformat2.html#b_tree_pages). Rows of a little
/// more than half a page take twice their size.
/// </summary>
internal sealed class AppendedPages(int pageSize)
{
    private long _freeInLeaf;

    /// <summary>The size of all pages so far.</summary>
    public long Bytes { get; private set; }

    private int MaxInLeaf => pageSize - 35;

    private int MinInLeaf => ((pageSize - 12) * 32 / 255) - 23;

    private int OverflowBytes => pageSize - 4;

    public void Add(long rowBytes)
    {
        var inLeaf = PartInLeaf(rowBytes);
        var overflowPages = (rowBytes - inLeaf + OverflowBytes - 1) / OverflowBytes;
        Bytes += overflowPages * pageSize;
        if (inLeaf > _freeInLeaf)
        {
            Bytes += pageSize;
            _freeInLeaf = pageSize;
        }

        _freeInLeaf -= inLeaf;
    }

    private long PartInLeaf(long rowBytes)
    {
        if (rowBytes <= MaxInLeaf)
        {
            return rowBytes;
        }

        var rest = MinInLeaf + ((rowBytes - MinInLeaf) % OverflowBytes);
        return rest <= MaxInLeaf ? rest : MinInLeaf;
    }
}
