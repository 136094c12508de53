namespace RestReplicas.Storage.Queries.Planning;

/// <summary>One way to find the documents of a list. A closed set.</summary>
internal abstract record QueryPlan
{
    /// <summary>The number of documents after which the plan gives way to the next one.</summary>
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

    /// <summary>The names of the plan's indexes; null if the plan uses no index.</summary>
    public string? IndexNames => this is Search(var sources) && sources.OfType<SearchSource.OfIndex>().ToList() is [_, ..] indexes
        ? string.Join(", ", indexes.Select(source => source.Slice.Name).Distinct())
        : Scanned?.Name;

    /// <summary>Reads ranges of the collection, in the order of ids.</summary>
    public sealed record ByIds(IReadOnlyList<KeyRange> Ranges) : QueryPlan;

    /// <summary>Reads the whole table in its own order, and skips the rows of other collections.</summary>
    public sealed record WholeTable(ScanRange Rows) : QueryPlan;

    /// <summary>Reads a slice of an index whose free paths are those of the sort.</summary>
    public sealed record InOrder(IndexSlice Slice) : QueryPlan;

    /// <summary>Reads a slice whose free paths begin as the sort does, and sorts the documents that have the same values there.</summary>
    /// <param name="SortedPaths">The number of paths that the slice and the sort begin with.</param>
    public sealed record PartlyInOrder(IndexSlice Slice, int SortedPaths) : QueryPlan;

    /// <summary>Reads a slice that begins as the sort does, while it is converted: documents can be up to a day from their place.</summary>
    public sealed record NearlyInOrder(IndexSlice Slice) : QueryPlan;

    /// <summary>Reads all documents in a slice, and sorts them.</summary>
    public sealed record Unordered(IndexSlice Slice) : QueryPlan;

    /// <summary>Collects ids from the keys of indexes, and reads those documents.</summary>
    /// <param name="Sources">One for each alternative of a filter.</param>
    public sealed record Search(IReadOnlyList<SearchSource> Sources) : QueryPlan
    {
        /// <summary>The most ids that one search holds in memory.</summary>
        public const int MaxIdsInMemory = 65_536;

        /// <summary>In the order of ids, the search finds only the first so many documents. The next plan continues there.</summary>
        public long MaxIds { get; init => field = Math.Clamp(value, 1, MaxIdsInMemory); } = MaxIdsInMemory;
    }
}

/// <summary>The plans of a query. Each one continues where the one before it has given way.</summary>
/// <param name="InTurn">Produced only as far as they are needed, because choosing a later plan takes work.</param>
/// <param name="Resumable">A plan that can end anywhere with a cursor; null if the query cannot answer in part.</param>
internal sealed record QueryPlans(IEnumerable<QueryPlan> InTurn, QueryPlan? Resumable);

/// <summary>Where a search finds the documents that may meet one alternative. A closed set.</summary>
internal abstract record SearchSource
{
    /// <param name="Text">Null if all entries of the slice count.</param>
    public sealed record OfIndex(IndexSlice Slice, SearchedText? Text) : SearchSource;

    public sealed record OfIds(IReadOnlyList<KeyRange> Ranges) : SearchSource;
}
