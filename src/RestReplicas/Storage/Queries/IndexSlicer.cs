using RestReplicas.Json;
using RestReplicas.Storage.Disk;
using RestReplicas.Storage.Indexes;

namespace RestReplicas.Storage.Queries;

/// <summary>Applies filters to the keys of indexes.</summary>
/// <param name="instants">The times that the indexes have as instants.</param>
internal sealed class IndexSlicer(SqliteConnection connection, InstantForms instants)
{
    internal const string CountEntriesQuery =
        "SELECT count(*) FROM (SELECT 1 FROM index_entries WHERE number = ?1 AND key >= ?2 AND key < ?3 LIMIT ?4)";

    /// <summary>The maximum number of combinations of the values at several paths. Each one takes a search in the index.</summary>
    public const int MaxCombinations = 1024;

    /// <summary>One value in a filter may stand for so many keys, which do not count as combinations.</summary>
    private const int KeysOfOneValue = 4;

    private readonly WorkBudget _budget = new(AllowedKeys.MaxWork);

    public AllowedKeys KeysOf(LocalIndex index) => new(instants, index.State == IndexState.Converting, index.IsFlat, _budget);

    /// <inheritdoc cref="AllowedKeys.OfIds"/>
    public IReadOnlyList<KeyRange>? IdsOf(Filter filter) => AllowedKeys.OfIds(filter, _budget);

    /// <summary>Returns a slice with no fixed path, then one with one fixed path, and so on, as far as the filter allows.</summary>
    public List<IndexSlice> SlicesOf(LocalIndex index, Filter filter)
    {
        var allowed = RangesOfPaths(index, filter);
        var slices = new List<IndexSlice> { Slice(index, fixedPaths: 0, prefixes: [[]], allowed) };
        while (slices[^1] is { Next: { } next } last && AllowedKeys.AreSingle(next))
        {
            var prefixes = last.Paths.Append(last.Prefixes, last.Fixed, [.. next.Select(range => range.From)]);
            slices.Add(Slice(index, last.Fixed + 1, prefixes, allowed));
        }

        return slices;
    }

    /// <summary>Counts the entries in ranges of keys, up to <paramref name="most"/>.</summary>
    public long CountEntries(long index, IEnumerable<KeyRange> ranges, long most)
    {
        using var count = connection.Rent(CountEntriesQuery);
        long entries = 0;
        foreach (var range in ranges.TakeWhile(_ => entries < most))
        {
            count.Bind(1, index).Bind(2, range.From).Bind(3, range.To).Bind(4, most - entries).Step();
            entries += count.Long(0);
            count.Reset();
        }

        return entries;
    }

    /// <summary>
    /// Returns a function from the number of a path to the keys that the filter allows there. An entry pairs the values of one element, so
    /// several paths into the array are narrowed only by a condition on one element.
    /// </summary>
    private Func<int, IReadOnlyList<KeyRange>?> RangesOfPaths(LocalIndex index, Filter filter)
    {
        var keys = KeysOf(index);
        var paths = index.Definition.Paths.Paths;
        var paired = paths.Where(path => path.IsEach).ToList();
        var ofOneElement = paired is [var first, var second, ..]
            ? filter.Conjuncts.FirstOrDefault(part =>
                AllowedKeys.IsOnElementsOf(first, part) && AllowedKeys.AreSingle(keys.At(first, part)) && keys.At(second, part) is not null)
            : null;
        return part => paths[part] switch
        {
            { IsEach: true } path when ofOneElement is not null => keys.At(path, ofOneElement),
            { IsEach: true } path when !path.Equals(paired[0]) => null,
            var path => keys.At(path, filter),
        };
    }

    private IndexSlice Slice(LocalIndex index, int fixedPaths, List<byte[]> prefixes, Func<int, IReadOnlyList<KeyRange>?> allowed)
    {
        var slice = new IndexSlice(index, fixedPaths, prefixes, Next: null);
        if (slice.FreePaths.FirstOrDefault() is not { } path
            || allowed(fixedPaths) is not { } ranges
            || (prefixes.Count > KeysOfOneValue && (long)prefixes.Count * ranges.Count > MaxCombinations))
        {
            return slice;
        }

        // 'contains' also allows all texts, of which an index on the members of arrays usually has none.
        return slice with { Next = path.IsEach ? [.. ranges.Where(range => range.IsPoint || HasEntries(slice, range))] : ranges };
    }

    private bool HasEntries(IndexSlice slice, KeyRange values) =>
        CountEntries(slice.Number, (slice with { Next = [values] }).Ranges, 1) > 0;
}
