using System.Linq.Expressions;

namespace RestReplicas.Client;

/// <summary>Changes and adds up the elements of lists in documents.</summary>
public static class ReplicaListExtensions
{
    /// <summary>Changes each element of a list that meets a predicate. Does nothing if there is none.</summary>
    /// <param name="update">The document's update.</param>
    /// <param name="list">The list of objects: <c>c =&gt; c.Lines</c>.</param>
    /// <param name="predicate">The condition, as in a query's <c>Any</c>: <c>l =&gt; l.Sku == sku</c>.</param>
    /// <param name="changes">The changes: <c>line =&gt; line.Increment(l =&gt; l.Count, 1)</c>.</param>
    public static UpdateBuilder<T> ModifyElements<T, TElement>(
        this UpdateBuilder<T> update,
        Expression<Func<T, IEnumerable<TElement>?>> list,
        Expression<Func<TElement, bool>> predicate,
        Action<UpdateBuilder<TElement>> changes)
        where T : notnull
        where TElement : notnull
    {
        ArgumentNullException.ThrowIfNull(update);
        ArgumentNullException.ThrowIfNull(predicate);
        return update.AddElementUpdate(list, predicate, changes);
    }

    /// <summary>Returns the same groups with all elements of a list in their documents, to count them or add them up.</summary>
    /// <param name="groups">Groups of documents.</param>
    /// <param name="list">The list: <c>o =&gt; o.Lines</c>.</param>
    public static ReplicaGroups<TKey, TElement> SelectMany<TKey, T, TElement>(
        this ReplicaGroups<TKey, T> groups, Expression<Func<T, IEnumerable<TElement>?>> list)
    {
        ArgumentNullException.ThrowIfNull(groups);
        return groups.WithElementsOf<TElement>(list);
    }
}
