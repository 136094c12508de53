using RestReplicas.Storage.Indexes;

namespace RestReplicas.Storage.Queries.Planning;

/// <summary>The entries of an index that the filters of a list allow.</summary>
/// <param name="Fixed">The number of leading paths for which the filters allow only single values.</param>
/// <param name="Prefixes">The beginnings of keys, in ascending order: one for each combination of those values.</param>
/// <param name="Next">The ranges of values that the filters allow at the following path, in ascending order; null for all values.</param>
internal sealed record IndexSlice(LocalIndex Index, int Fixed, IReadOnlyList<byte[]> Prefixes, IReadOnlyList<KeyRange>? Next)
{
    public long Number => Index.Definition.Number;

    public string Name => Index.Definition.Name;

    public IndexPaths Paths => Index.Definition.Paths;

    /// <summary>The paths that follow the fixed ones. The entries with one prefix are sorted by them, and then by id.</summary>
    public IEnumerable<FieldPath> FreePaths => Paths.Paths.Skip(Fixed);

    /// <summary>The number of leading paths whose filters the slice applies.</summary>
    public int Narrowed => Next is null ? Fixed : Fixed + 1;

    public IEnumerable<FieldPath> NarrowedPaths => Paths.Paths.Take(Narrowed);

    /// <summary>The ranges of whole keys, in ascending order.</summary>
    public IEnumerable<KeyRange> Ranges => Fixed == Paths.Count
        ? Prefixes.Select(KeyRange.Of)
        : from prefix in Prefixes from values in Next ?? [KeyRange.All] select Paths.Within(prefix, Fixed, values);
}
