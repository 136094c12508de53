namespace RestReplicas.Storage.Lists;

/// <summary>One way to find the documents of a list. A closed set.</summary>
internal abstract record ListPlan
{
    /// <summary>The maximum number of documents to read, if it is lower than that of a page.</summary>
    public long MaxRows { get; init; } = long.MaxValue;

    /// <summary>The slice whose entries are joined with their documents; null if there is none.</summary>
    public IndexSlice? Scanned => this switch
    {
        InOrder plan => plan.Slice,
        PartlyInOrder plan => plan.Slice,
        NearlyInOrder plan => plan.Slice,
        Unordered plan => plan.Slice,
        _ => null,
    };

    /// <summary>Null if the plan uses no index.</summary>
    public string? IndexNames =>
        this is Search search ? string.Join(", ", search.Sources.Select(source => source.Slice.Name).Distinct()) : Scanned?.Name;

    /// <summary>Reads ranges of the collection, in the order of ids.</summary>
    public sealed record ByIds(IReadOnlyList<KeyRange> Ranges) : ListPlan;

    /// <summary>Reads a slice of an index whose free paths are those of the sort.</summary>
    public sealed record InOrder(IndexSlice Slice) : ListPlan;

    /// <summary>Reads a slice whose free paths begin as the sort does, and sorts the documents that have the same values there.</summary>
    /// <param name="SortedPaths">The number of paths that both begin with.</param>
    public sealed record PartlyInOrder(IndexSlice Slice, int SortedPaths) : ListPlan;

    /// <summary>Reads an index on the sort's first path that is being converted: documents can be up to a day from their place.</summary>
    public sealed record NearlyInOrder(IndexSlice Slice) : ListPlan;

    /// <summary>Reads all documents in a slice, and sorts them.</summary>
    public sealed record Unordered(IndexSlice Slice) : ListPlan;

    /// <summary>Looks for a part of a text in the keys of indexes, and reads the documents that may contain it.</summary>
    /// <param name="Sources">An index for each path of a filter.</param>
    public sealed record Search(IReadOnlyList<SearchSource> Sources) : ListPlan;
}

/// <param name="Part">The number of the searched path among those of the index.</param>
/// <param name="Filter">The filter on that path.</param>
internal sealed record SearchSource(IndexSlice Slice, int Part, Filter Filter);
