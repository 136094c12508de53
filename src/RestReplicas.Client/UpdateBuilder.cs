using System.Linq.Expressions;
using System.Numerics;
using System.Text.Json.Serialization.Metadata;
using RestReplicas.Client.Json;
using RestReplicas.Client.Members;
using RestReplicas.Client.Patches;
using RestReplicas.Client.Queries;
using RestReplicas.Client.Updates;

namespace RestReplicas.Client;

/// <summary>
/// Changes of one document, which the cluster applies atomically. Each property may be changed once, but a list may get several elements.
/// </summary>
/// <remarks>
/// A missing field counts as the value that it reads as. A null number, list or dictionary counts as 0 or as empty, unless its property is
/// required or has an initializer. Then, and inside a null object, the write fails with <see cref="HttpStatusCode.Conflict"/>.
/// </remarks>
public sealed class UpdateBuilder<T>
    where T : notnull
{
    private readonly StoredMember _document;
    private readonly TypedUpdate _update = new();

    private UpdateBuilder(StoredMember document) => _document = document with { ExcludesOtherForms = true };

    /// <summary>Sets a property, an entry of a dictionary, or an existing element of a list.</summary>
    /// <param name="member">The property: <c>p =&gt; p.Price</c>, <c>p =&gt; p.Stock["north"]</c>.</param>
    /// <param name="value">The new value, which may be null. If the serializer would leave it out, the field is removed.</param>
    public UpdateBuilder<T> Set<TValue>(Expression<Func<T, TValue>> member, TValue value)
    {
        var target = Targets.Find(member, _document);
        var stored = Targets.Fit(value, target, member);
        var kind = Targets.IsLeftOut(stored, target) ? UpdateOperator.Unset : UpdateOperator.Set;
        return Add(new(kind, target, target.WriteToStore(stored)));
    }

    /// <summary>Sets a property only in the document that an upsert creates.</summary>
    /// <param name="member">The property: <c>t =&gt; t.Author</c>.</param>
    /// <param name="value">The first value.</param>
    public UpdateBuilder<T> SetOnInsert<TValue>(Expression<Func<T, TValue>> member, TValue value)
    {
        var target = Targets.Find(member, _document);
        return Add(new(UpdateOperator.SetOnInsert, target, target.WriteToStore(Targets.Fit(value, target, member))));
    }

    /// <summary>Adds to a number. Concurrent increments are not lost. A sum that does not fit the type is a conflict.</summary>
    /// <param name="member">The property: <c>p =&gt; p.Sold</c>.</param>
    /// <param name="amount">Negative to subtract.</param>
    public UpdateBuilder<T> Increment<TNumber>(Expression<Func<T, TNumber>> member, TNumber amount)
        where TNumber : INumber<TNumber> => AddIncrement(member, amount);

    /// <summary>Adds to a nullable number. Concurrent increments are not lost.</summary>
    /// <param name="member">The property: <c>p =&gt; p.Rank</c>.</param>
    /// <param name="amount">Negative to subtract.</param>
    public UpdateBuilder<T> Increment<TNumber>(Expression<Func<T, TNumber?>> member, TNumber amount)
        where TNumber : struct, INumber<TNumber> => AddIncrement(member, amount);

    /// <summary>Sets a property if it is greater than the value, or null.</summary>
    /// <param name="member">A property by which a query can sort.</param>
    /// <param name="value">The value to compare it with.</param>
    public UpdateBuilder<T> Min<TValue>(Expression<Func<T, TValue>> member, TValue value) => AddBound(UpdateOperator.Min, member, value);

    /// <summary>Sets a property if it is less than the value, or null.</summary>
    /// <inheritdoc cref="Min"/>
    public UpdateBuilder<T> Max<TValue>(Expression<Func<T, TValue>> member, TValue value) => AddBound(UpdateOperator.Max, member, value);

    /// <summary>Adds an element at the end of a list.</summary>
    /// <param name="list">The list or array: <c>p =&gt; p.Tags</c>.</param>
    /// <param name="element">The new element.</param>
    public UpdateBuilder<T> Append<TElement>(Expression<Func<T, IEnumerable<TElement>?>> list, TElement element) =>
        AddElement(UpdateOperator.Push, list, element);

    /// <summary>Adds a single value, such as a string or a number, at the end of a list that does not have it.</summary>
    /// <inheritdoc cref="Append"/>
    public UpdateBuilder<T> AddToSet<TElement>(Expression<Func<T, IEnumerable<TElement>?>> list, TElement element) =>
        AddElement(UpdateOperator.AddToSet, list, element);

    /// <summary>Removes all elements that meet a predicate.</summary>
    /// <param name="list">The list or array: <c>c =&gt; c.Lines</c>.</param>
    /// <param name="predicate">The condition, as in a query's <c>Any</c>: <c>l =&gt; l.Sku == sku</c>.</param>
    public UpdateBuilder<T> RemoveAll<TElement>(
        Expression<Func<T, IEnumerable<TElement>?>> list, Expression<Func<TElement, bool>> predicate)
    {
        ArgumentNullException.ThrowIfNull(predicate);
        var end = Targets.FindEnd(list, _document, typeof(TElement));
        return Add(Removal.Of(end, element => PredicateTranslator.Translate(predicate, element), predicate));
    }

    /// <summary>Removes all elements that equal a single value, such as a string or a number.</summary>
    /// <param name="list">The list or array: <c>p =&gt; p.Tags</c>.</param>
    /// <param name="value">The value to remove.</param>
    public UpdateBuilder<T> RemoveAll<TElement>(Expression<Func<T, IEnumerable<TElement>?>> list, TElement value)
    {
        var end = Targets.FindEnd(list, _document, typeof(TElement));
        return Add(Removal.Of(end, element => Comparisons.Equal(list, element, [value]), list));
    }

    /// <summary>Removes an entry of a dictionary, if it exists.</summary>
    /// <param name="entry">The entry: <c>p =&gt; p.Stock["north"]</c>.</param>
    public UpdateBuilder<T> Remove<TValue>(Expression<Func<T, TValue>> entry)
    {
        var target = Targets.Find(entry, _document);
        return target.Parent!.Kind == JsonTypeInfoKind.Dictionary
            ? Add(new(UpdateOperator.Unset, target, "null"))
            : throw Unsupported.Because(entry, "It is no entry of a dictionary. Set a property to null, or call RemoveAll for a list.");
    }

    /// <summary>Moves a stored field into a property, and replaces the property's value. Does nothing if the field is missing.</summary>
    /// <param name="oldPath">The field as it is stored, from the top of the document: <c>"zip"</c>, <c>"address.zip"</c>.</param>
    /// <param name="member">The property: <c>c =&gt; c.PostalCode</c>.</param>
    public UpdateBuilder<T> Rename<TValue>(string oldPath, Expression<Func<T, TValue>> member)
    {
        ArgumentException.ThrowIfNullOrEmpty(oldPath);
        return Add(new(UpdateOperator.Rename, Targets.Find(member, _document), oldPath));
    }

    /// <summary>Lets the changed document expire. Without this call, the document keeps its expiry.</summary>
    /// <param name="lifetime">Counts from when the update is applied. Rounded up to whole seconds.</param>
    public UpdateBuilder<T> ExpireAfter(TimeSpan lifetime)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(lifetime, TimeSpan.Zero);
        _update.Expires = WireFormat.Write(lifetime);
        return this;
    }

    /// <summary>Changes each element of a list that meets a predicate. Does nothing if there is none.</summary>
    /// <param name="list">The list of objects: <c>c =&gt; c.Lines</c>.</param>
    /// <param name="predicate">The condition, as in a query's <c>Any</c>: <c>l =&gt; l.Sku == sku</c>.</param>
    /// <param name="changes">The changes: <c>line =&gt; line.Increment(l =&gt; l.Count, 1)</c>.</param>
    public UpdateBuilder<T> ModifyElements<TElement>(
        Expression<Func<T, IEnumerable<TElement>?>> list,
        Expression<Func<TElement, bool>> predicate,
        Action<UpdateBuilder<TElement>> changes)
        where TElement : notnull
    {
        ArgumentNullException.ThrowIfNull(predicate);
        var end = Targets.FindEnd(list, _document, typeof(TElement));
        var element = end.Parent!.Element(end.Type);
        if (element.Kind != JsonTypeInfoKind.Object)
        {
            throw Unsupported.Because(list, "Its elements are not objects. Use RemoveAll and Append, or UpdateAsync.");
        }

        var update = UpdateBuilder<TElement>.Build(changes, element with { IsElement = false });
        return Add(new ElementUpdate(PredicateTranslator.Translate(predicate, element), update).On(end.Parent, list));
    }

    internal static TypedUpdate Build(Action<UpdateBuilder<T>> update, DocumentFormat<T> format) => Build(update, format.Document);

    private static TypedUpdate Build(Action<UpdateBuilder<T>> update, StoredMember document)
    {
        ArgumentNullException.ThrowIfNull(update);
        var builder = new UpdateBuilder<T>(document);
        update(builder);
        return builder._update;
    }

    private UpdateBuilder<T> AddIncrement<TNumber>(LambdaExpression member, TNumber amount)
        where TNumber : INumber<TNumber>
    {
        var target = Targets.Find(member, _document);
        return Add(new(UpdateOperator.Inc, target, Targets.WriteAmount(amount, target, member)));
    }

    private UpdateBuilder<T> AddBound(UpdateOperator kind, LambdaExpression member, object? value)
    {
        ArgumentNullException.ThrowIfNull(value);
        var target = Targets.Find(member, _document);
        return target.IsOrdered
            ? Add(new(kind, target, target.WriteToStore(Targets.Fit(value, target, member))))
            : throw Unsupported.Because(member, $"{Comparisons.IsNotOrdered} Change it with UpdateAsync.");
    }

    private UpdateBuilder<T> AddElement<TElement>(UpdateOperator kind, LambdaExpression list, TElement element)
    {
        var end = Targets.FindEnd(list, _document, typeof(TElement));
        var json = end.WriteToStore(Targets.Fit(element, end, list));
        if (kind == UpdateOperator.AddToSet && json is ['{' or '[', ..])
        {
            throw Unsupported.Because(
                list, "Equal objects may be stored in different forms. Append to the matches of Where(d => !d.List.Any(e => …)).");
        }

        return Add(new(kind, end.Parent!, json));
    }

    private UpdateBuilder<T> Add(UpdateOperation operation)
    {
        _update.Add(operation);
        return this;
    }
}
