using System.Linq.Expressions;
using RestReplicas.Client.Aggregations;

namespace RestReplicas.Client;

/// <summary>Groups of documents or elements with equal keys. Except for top groups, they come in the order of their keys.</summary>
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

    /// <summary>Returns the largest groups with their sizes, the largest first. Ties come in the order of their keys.</summary>
    /// <param name="count">The most groups to return.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<IReadOnlyList<KeyValuePair<TKey, long>>> TopAsync(int count, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        return Run(_aggregation with { Top = count }, totals => totals.Count, cancellationToken);
    }

    /// <summary>Returns the groups with the greatest sums, the greatest first. Ties come in the order of their keys.</summary>
    /// <param name="count">The most groups to return.</param>
    /// <param name="number">The property to add up: <c>o =&gt; o.Total</c>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task<IReadOnlyList<KeyValuePair<TKey, decimal>>> TopAsync<TNumber>(
        int count, Expression<Func<TRow, TNumber>> number, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        return Run(_aggregation.Of(number) with { Top = count }, totals => totals.Sum, cancellationToken);
    }

    /// <summary>Returns the same groups with all elements of a list in their documents, to count them or add them up.</summary>
    /// <param name="list">The list: <c>o =&gt; o.Lines</c>.</param>
    public ReplicaGroups<TKey, TElement> SelectMany<TElement>(Expression<Func<TRow, IEnumerable<TElement>?>> list) =>
        new(_aggregation.SelectMany(list, typeof(TElement)));

    private static async Task<IReadOnlyList<KeyValuePair<TKey, TValue>>> Run<TValue>(
        Aggregation aggregation, Func<Totals, TValue> select, CancellationToken cancelled)
    {
        var groups = await aggregation.Run(cancelled).ConfigureAwait(false);
        return groups.ConvertAll(group => KeyValuePair.Create(aggregation.Key.Create<TKey>(group.Values), select(group.Totals)));
    }
}
