namespace RestReplicas.Client;

/// <summary>One of the numbered pages of a query.</summary>
/// <param name="Items">The documents; none on a page after the last.</param>
/// <param name="TotalCount">The exact number of documents on all pages.</param>
/// <param name="PageNumber">From 1.</param>
/// <param name="PageSize">The number of documents on a full page.</param>
public sealed record NumberedPage<T>(IReadOnlyList<Document<T>> Items, long TotalCount, int PageNumber, int PageSize)
{
    /// <summary>The number of pages; 0 if no document matches.</summary>
    public long PageCount => (TotalCount + PageSize - 1) / PageSize;
}
