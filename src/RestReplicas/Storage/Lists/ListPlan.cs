using RestReplicas.Storage.Indexes;

namespace RestReplicas.Storage.Lists;

/// <summary>One way to find the documents of a list.</summary>
/// <param name="Ranges">The ranges to read, in ascending order: of index keys, or of ids without an index.</param>
/// <param name="Index">Null if the collection is read in the order of ids.</param>
internal sealed record ListPlan(ListWay Way, IReadOnlyList<KeyRange> Ranges, IndexDefinition? Index = null);

internal enum ListWay
{
    /// <summary>The documents in the ranges are read in the order of the list.</summary>
    InOrder,

    /// <summary>
    /// As <see cref="InOrder"/>, but documents can be up to a day away from their place, because the index is being converted.
    /// </summary>
    NearlyInOrder,

    /// <summary>Every range is a single key, whose documents are in the order of ids. The ranges are merged in that order.</summary>
    MergeKeys,

    /// <summary>All documents in the ranges are read, and sorted.</summary>
    Sort,
}
