using RestReplicas.Documents.Guard;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>The documents that match filters, and what is done to each of them.</summary>
/// <param name="Query">The filters, in the order of ids. For a restore, it reads the history.</param>
/// <param name="MaxDocuments">The maximum number of documents to change.</param>
public sealed record BulkChange(DocumentQuery Query, BulkOperation Operation, int MaxDocuments)
{
    /// <summary>
    /// The mistakes that the filters may have. They are judged once, before the first step, because a change may remove the values that
    /// the filters fitted.
    /// </summary>
    public Func<IReadOnlyList<Rule>> ListRules { get; init; } = () => [];

    public GuardedQuery Guarded => new(Query, ListRules);

    /// <summary>Whether the client has asked for parts by its header, so that a success may come before the guard has finished.</summary>
    public bool AcceptsPart { get; init; }

    /// <summary>Whether the client has not asked for parts, so that the request fails unless it does all that was asked.</summary>
    public bool MustFinish { get; init; }

    /// <inheritdoc cref="RecordMark.PatchHash"/>
    public int PatchHash { get; init; }

    /// <summary>The counts of the whole change when the request's cursor was issued. The request's own counts run from there.</summary>
    public BulkCounts CountsOfCursor => Start.Record?.Counts ?? default;

    /// <summary>The position after which the first document follows.</summary>
    public QueryPosition Start => Query.After ?? new QueryPosition([], "");
}
