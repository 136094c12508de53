using RestReplicas.Documents.BulkChanges;

namespace RestReplicas.Documents.Erasures;

/// <summary>The query of an erasure, with its guard. Each node guards its own matches, because their content never leaves it.</summary>
/// <param name="Judge">See <see cref="BulkChange.JudgeFilters"/>.</param>
public sealed record GuardedQuery(DocumentQuery Query, Func<GuardSample, ValueTask<DocumentRefusal.Unclear?>> Judge);
