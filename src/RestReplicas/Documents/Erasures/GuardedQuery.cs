using RestReplicas.Documents.BulkChanges;
using RestReplicas.Storage.Rows;

namespace RestReplicas.Documents.Erasures;

/// <summary>The query of an erasure, with its guard. Each node guards its own matches, because their content never leaves it.</summary>
/// <param name="Check">See <see cref="BulkChange.CheckFilters"/>.</param>
/// <param name="Judge">See <see cref="BulkChange.JudgeFilters"/>.</param>
public sealed record GuardedQuery(
    DocumentQuery Query,
    Func<IReadOnlyList<StoredDocument>, DocumentRefusal.Unclear?> Check,
    Func<GuardSample, ValueTask<DocumentRefusal.Unclear?>> Judge);
