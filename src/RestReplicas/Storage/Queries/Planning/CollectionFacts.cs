using RestReplicas.Storage.Indexes;

namespace RestReplicas.Storage.Queries.Planning;

/// <summary>Returns the number of a source's entries; null if there are more than <paramref name="most"/>, or time is over.</summary>
internal delegate long? CountEntries(SearchSource source, long most);

/// <summary>Whether the index with this number has an entry in one of the ranges.</summary>
internal delegate bool HasEntries(long index, IEnumerable<KeyRange> ranges);

/// <summary>
/// All that <see cref="QueryPlanner"/> knows of a collection. Each fact costs a read, so the planner asks only for those that it needs.
/// </summary>
internal sealed class CollectionFacts
{
    /// <summary>The indexes, ordered by name. Some may be incomplete.</summary>
    public required Lazy<List<LocalIndex>> Indexes { get; init; }

    /// <summary>The numbers of damaged indexes, which are not used.</summary>
    public required IReadOnlySet<long> Distrusted { get; init; }

    /// <summary>The number of documents.</summary>
    public required Lazy<long> Documents { get; init; }

    /// <summary>The rows of the whole table, which all collections share, in ascending order.</summary>
    public required Lazy<ScanRange.OfNumbers> Table { get; init; }

    public required CountEntries Count { get; init; }

    public required HasEntries HasEntries { get; init; }
}
