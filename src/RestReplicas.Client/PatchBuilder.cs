using System.Linq.Expressions;
using System.Numerics;
using RestReplicas.Client.Json;
using RestReplicas.Client.Queries;

namespace RestReplicas.Client;

/// <summary>
/// Changes of one document, which the cluster applies in order, all or none. The object or list that contains a changed member must exist.
/// Otherwise the write fails with <see cref="HttpStatusCode.Conflict"/>.
/// </summary>
public sealed class PatchBuilder<T>
    where T : notnull
{
    private readonly StoredMember _document;
    private readonly List<string> _operations = [];

    private PatchBuilder(StoredMember document) => _document = document;

    /// <summary>Sets a property, an entry of a dictionary, or an existing element of a list.</summary>
    /// <param name="member">The member: <c>p =&gt; p.Price</c>, <c>p =&gt; p.Stock["north"]</c>.</param>
    /// <param name="value">The new value. If the serializer would leave it out, the member is removed.</param>
    public PatchBuilder<T> Set<TValue>(Expression<Func<T, TValue>> member, TValue value)
    {
        var target = Find(member);
        var stored = Fit(value, target, member);
        Add(target.IsElement ? "replace" : "add", target.Pointer, target.Write(stored));

        // "remove" alone would fail if the member is missing already.
        return target.Omits(stored) ? Add("remove", target.Pointer) : this;
    }

    /// <summary>Adds to a number. Concurrent increments are not lost. A missing member counts as 0, but null is refused.</summary>
    /// <param name="member">The member: <c>p =&gt; p.Sold</c>.</param>
    /// <param name="amount">Negative to subtract.</param>
    public PatchBuilder<T> Increment<TNumber>(Expression<Func<T, TNumber>> member, TNumber amount)
        where TNumber : INumber<TNumber> => AddIncrement(member, amount);

    /// <summary>Adds to a nullable number. Concurrent increments are not lost. A missing member counts as 0, but null is refused.</summary>
    /// <param name="member">The member: <c>p =&gt; p.Rank</c>.</param>
    /// <param name="amount">Negative to subtract.</param>
    public PatchBuilder<T> Increment<TNumber>(Expression<Func<T, TNumber?>> member, TNumber amount)
        where TNumber : struct, INumber<TNumber> => AddIncrement(member, amount);

    /// <summary>Adds an element at the end of a list.</summary>
    /// <param name="list">The list or array: <c>p =&gt; p.Tags</c>.</param>
    /// <param name="element">The new element.</param>
    public PatchBuilder<T> Append<TElement>(Expression<Func<T, IEnumerable<TElement>?>> list, TElement element)
    {
        ArgumentNullException.ThrowIfNull(list);
        var array = new MemberFinder(list, _document).FindArray(list.Body);

        // The compiler infers the type of the element, which may be a base type of the list's own.
        var declared = array.ValueType.GetElementType() ?? array.ValueType.GenericTypeArguments.FirstOrDefault();
        var end = MemberFinder.ItemOf(array, declared?.IsAssignableTo(typeof(TElement)) == true ? declared : typeof(TElement), "-");
        return Add("add", end.Pointer, end.Write(Fit(element, end, list)));
    }

    /// <summary>Removes an existing entry of a dictionary, or an element of a list. To clear a property, set it to null.</summary>
    /// <param name="item">The entry or element: <c>p =&gt; p.Stock["north"]</c>, <c>p =&gt; p.Tags[0]</c>.</param>
    public PatchBuilder<T> Remove<TValue>(Expression<Func<T, TValue>> item)
    {
        var target = Find(item);
        return target.Property is null
            ? Add("remove", target.Pointer)
            : throw Unsupported.Because(item, "Only entries of dictionaries and elements of lists can be removed. Set a property to null.");
    }

    /// <summary>Returns the JSON Patch (RFC 6902) that a program builds.</summary>
    internal static string Build(Action<PatchBuilder<T>> patch, DocumentFormat<T> format)
    {
        ArgumentNullException.ThrowIfNull(patch);
        var builder = new PatchBuilder<T>(format.Document);
        patch(builder);
        return $"[{string.Join(',', builder._operations)}]";
    }

    /// <summary>The compiler accepts a value of a wider type, but a document with it could not be read again.</summary>
    private static object? Fit(object? value, StoredMember target, Expression member)
    {
        if (value is null && target.CanBeNull)
        {
            return null;
        }

        var nearest = value is null ? null : Numbers.Fit(value, target.ValueType);
        return nearest is { IsExact: true }
            ? nearest.Value
            : throw new ArgumentException($"The value does not fit '{member}', whose type is {target.ValueType.Name}.", nameof(value));
    }

    private StoredMember Find(LambdaExpression member)
    {
        ArgumentNullException.ThrowIfNull(member);
        return MemberFinder.Find(member, _document);
    }

    private PatchBuilder<T> AddIncrement<TNumber>(LambdaExpression member, TNumber amount)
        where TNumber : INumber<TNumber>
    {
        var target = Find(member);
        if (!Numbers.IsNumber(target.ValueType) || target.HasOwnConverter || target.IsNumberAsText)
        {
            throw Unsupported.Because(member, "The member is not stored as a plain number. Change it with UpdateAsync.");
        }

        if (!TNumber.IsFinite(amount) || (Numbers.IsInteger(target.ValueType) && !Numbers.IsInteger(typeof(TNumber))))
        {
            throw new ArgumentException($"The amount does not fit '{target.Path}', whose type is {target.ValueType.Name}.", nameof(amount));
        }

        return Add("increment", target.Pointer, amount.ToString(null, CultureInfo.InvariantCulture));
    }

    private PatchBuilder<T> Add(string operation, string pointer, string? json = null)
    {
        var value = json is null ? "" : $",\"value\":{json}";
        _operations.Add($$"""{"op":"{{operation}}","path":{{JsonText.Quote(pointer)}}{{value}}}""");
        return this;
    }
}
