using RestReplicas.Storage.Rows;

namespace RestReplicas.Storage.Queries;

/// <summary>A set of row numbers, with one bit for each row where many are close together.</summary>
internal sealed class RowSet
{
    private const int RowsInWord = 64;

    private readonly Dictionary<long, ulong> _words = [];

    public static IEnumerable<DocumentRow> Distinct(IEnumerable<DocumentRow> rows)
    {
        var seen = new RowSet();
        return rows.Where(row => seen.Add(row.Number));
    }

    /// <summary>Returns false if the set has the number already.</summary>
    public bool Add(long number)
    {
        ref var word = ref CollectionsMarshal.GetValueRefOrAddDefault(_words, number / RowsInWord, out _);
        var before = word;
        word |= 1UL << (int)(number % RowsInWord);
        return word != before;
    }
}
