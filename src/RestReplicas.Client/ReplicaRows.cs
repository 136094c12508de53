using System.Linq.Expressions;
using RestReplicas.Client.Aggregations;

namespace RestReplicas.Client;

/// <summary>The elements of a list in all documents of a query, to be counted, added up or grouped.</summary>
public sealed class ReplicaRows<TRow>
{
    private readonly Aggregation _aggregation;

    internal ReplicaRows(Aggregation aggregation) => _aggregation = aggregation;

    /// <summary>Returns the groups with equal keys.</summary>
    /// <param name="key">
    /// A property, the <c>Date</c>, <c>Year</c> or <c>Month</c> of a time, or several of these from up to three properties:
    /// <c>o =&gt; new { o.Shop, o.At.Year, o.At.Month }</c>. For weeks, use <c>ISOWeek.GetYear</c> and <c>ISOWeek.GetWeekOfYear</c>.
    /// </param>
    public ReplicaGroups<TKey, TRow> GroupBy<TKey>(Expression<Func<TRow, TKey>> key) => new(_aggregation.GroupBy(key));

    /// <summary>Returns the number of elements.</summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<long> CountAsync(CancellationToken cancellationToken = default) =>
        (await _aggregation.Run(cancellationToken).ConfigureAwait(false)).Sum(group => group.Totals.Count);

    /// <summary>Returns the sum of a numeric property; 0 if there is no value.</summary>
    /// <inheritdoc cref="SummarizeAsync"/>
    public async Task<decimal> SumAsync<TNumber>(Expression<Func<TRow, TNumber>> number, CancellationToken cancellationToken = default) =>
        (await SummarizeAsync(number, cancellationToken).ConfigureAwait(false)).Sum;

    /// <summary>Returns the count, sum, minimum, maximum and average of a numeric property.</summary>
    /// <param name="number">The property: <c>p =&gt; p.Price</c>.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="NotSupportedException">The expression is not a property that is stored as a number.</exception>
    public async Task<Totals> SummarizeAsync<TNumber>(Expression<Func<TRow, TNumber>> number, CancellationToken cancellationToken = default)
    {
        var groups = await _aggregation.Of(number).Run(cancellationToken).ConfigureAwait(false);
        return groups is [var all] ? all.Totals : Totals.None;
    }
}
