using RestReplicas.Model.Json;
using RestReplicas.Storage.Indexes;

namespace RestReplicas.Storage.Queries.Planning;

/// <summary>Applies filters to the keys of indexes.</summary>
/// <param name="collation">The collation of the indexes' keys.</param>
internal sealed class IndexSlicer(HasEntries hasEntries, Collation collation)
{
    /// <summary>The maximum number of combinations of the values at several paths. Each one takes a search in the index.</summary>
    public const int MaxCombinations = 1024;

    /// <summary>One value in a filter may stand for so many keys, which do not count as combinations.</summary>
    private const int KeysOfOneValue = 4;

    private readonly WorkBudget _budget = new(AllowedKeys.MaxWork);

    public AllowedKeys KeysOf(LocalIndex index) => new(collation, index.State == IndexState.Converting, index.IsFlat, _budget);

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

    /// <summary>Returns the entries of a slice whose documents meet the whole filter. No document has two of them.</summary>
    public IReadOnlyList<KeyRange> CertainIn(IndexSlice slice, Filter filter)
    {
        var keys = KeysOf(slice.Index);
        var paths = slice.NarrowedPaths.ToList();
        var byPath = filter.Conjuncts.ToLookup(condition => paths.FindIndex(path => keys.At(path, condition) is not null));
        var each = slice.Paths.Paths.Where(path => path.IsEach).ToList();
        if (byPath.Contains(-1) || each.Count > 1 || !each.TrueForAll(paths.Contains))
        {
            return [];
        }

        var certain = paths.Select((path, part) => keys.CertainAt(path, Filter.All(byPath[part]))).ToList();
        var next = slice.Next is null ? null : KeyRange.Intersect(slice.Next, certain[^1]);
        return KeyRange.Merge((slice with { Prefixes = [.. slice.Prefixes.Where(IsCertain)], Next = next }).Ranges);

        bool IsCertain(byte[] prefix) =>
            Enumerable.Range(0, slice.Fixed).All(part => KeyRange.AnyContains(certain[part], slice.Paths.ValueIn(prefix, part)));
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
        return slice with { Next = path.IsEach ? [.. ranges.Where(range => range.IsPoint || HasValues(slice, range))] : ranges };
    }

    private bool HasValues(IndexSlice slice, KeyRange values) =>
        hasEntries(slice.Number, (slice with { Next = [values] }).Ranges);
}
