using System.Linq.Expressions;
using RestReplicas.Client.Aggregations;

namespace RestReplicas.Client;

/// <summary>Groups of documents or elements with equal keys. Each method returns all groups, in the order of their keys.</summary>
public sealed class ReplicaGroups<TKey, TRow>
{
    private readonly Aggregation _aggregation;

    internal ReplicaGroups(Aggregation aggregation) => _aggregation = aggregation;

    /// <summary>Returns the size of each group.</summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<IReadOnlyList<KeyValuePair<TKey, long>>> CountAsync(CancellationToken cancellationToken = default) =>
        Run(_aggregation, totals => totals.Count, cancellationToken);

    /// <inheritdoc cref="ReplicaRows{TRow}.SumAsync"/>
    public Task<IReadOnlyList<KeyValuePair<TKey, decimal>>> SumAsync<TNumber>(
        Expression<Func<TRow, TNumber>> number, CancellationToken cancellationToken = default) =>
        Run(_aggregation.Of(number), totals => totals.Sum, cancellationToken);

    /// <inheritdoc cref="ReplicaRows{TRow}.SummarizeAsync"/>
    public Task<IReadOnlyList<KeyValuePair<TKey, Totals>>> SummarizeAsync<TNumber>(
        Expression<Func<TRow, TNumber>> number, CancellationToken cancellationToken = default) =>
        Run(_aggregation.Of(number), totals => totals, cancellationToken);

    private static async Task<IReadOnlyList<KeyValuePair<TKey, TValue>>> Run<TValue>(
        Aggregation aggregation, Func<Totals, TValue> select, CancellationToken cancelled)
    {
        var groups = await aggregation.Run(cancelled).ConfigureAwait(false);
        return groups.ConvertAll(group => KeyValuePair.Create(aggregation.Key.Create<TKey>(group.Values), select(group.Totals)));
    }
}
