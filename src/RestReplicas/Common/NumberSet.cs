namespace RestReplicas.Common;

/// <summary>A set of the numbers of pages or rows. Numbers that are close together take a few bits each.</summary>
internal sealed class NumberSet
{
    private const int WordShift = 6;

    private readonly Dictionary<long, ulong> _words = [];

    public bool Contains(long number) => (_words.GetValueOrDefault(number >> WordShift) & BitOf(number)) != 0;

    /// <summary>Returns false if the number was there already.</summary>
    public bool Add(long number)
    {
        ref var word = ref CollectionsMarshal.GetValueRefOrAddDefault(_words, number >> WordShift, out _);
        var isNew = (word & BitOf(number)) == 0;
        word |= BitOf(number);
        return isNew;
    }

    public void Clear() => _words.Clear();

    private static ulong BitOf(long number) => 1UL << (int)(number & 63);
}
