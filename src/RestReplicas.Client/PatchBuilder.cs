using System.Linq.Expressions;
using System.Numerics;
using RestReplicas.Client.Json;
using RestReplicas.Client.Members;
using RestReplicas.Client.Patches;
using RestReplicas.Client.Queries;
using RestReplicas.Client.Updates;

namespace RestReplicas.Client;

/// <summary>
/// Changes of one document, which the cluster applies in order, all or none. A missing field counts as the value that it reads as. If the
/// object or list around a changed value is null, the write fails with <see cref="HttpStatusCode.Conflict"/>.
/// </summary>
public sealed class PatchBuilder<T>
    where T : notnull
{
    private readonly StoredMember _document;
    private readonly List<PatchStep> _steps = [];

    /// <summary>The pointers of the fields that are in today's form after the steps so far.</summary>
    private readonly HashSet<string> _prepared = [];

    private int _calls;

    private PatchBuilder(StoredMember document) => _document = document with { ExcludesOtherForms = true };

    /// <summary>Sets a property, an entry of a dictionary, or an existing element of a list.</summary>
    /// <param name="member">The property: <c>p =&gt; p.Price</c>, <c>p =&gt; p.Stock["north"]</c>.</param>
    /// <param name="value">The new value. If the serializer would leave it out, the field is removed.</param>
    public PatchBuilder<T> Set<TValue>(Expression<Func<T, TValue>> member, TValue value)
    {
        var target = Targets.Find(member, _document);
        var stored = Targets.Fit(value, target, member);
        var isLeftOut = Targets.IsLeftOut(stored, target);
        var put = PatchStep.Operation(target.IsElement ? "replace" : "add", target.Pointer, target.WriteToStore(stored));
        string[] putAndRemove = [put, PatchStep.Operation("remove", target.Pointer)]; // "remove" alone fails for a missing field
        var withoutOther = target.OtherPointer is { } other ? PatchStep.Discard(other) : [];
        var step = PatchStep.Of(target, [.. withoutOther, .. isLeftOut ? putAndRemove : [put]]);
        Prepare(target.Parent!);
        _prepared.RemoveWhere(pointer => $"{pointer}/".StartsWith($"{target.Pointer}/", StringComparison.Ordinal));
        return Add(step);
    }

    /// <summary>Adds to a number. Concurrent increments are not lost. A stored null is refused.</summary>
    /// <param name="member">The property: <c>p =&gt; p.Sold</c>.</param>
    /// <param name="amount">Negative to subtract.</param>
    public PatchBuilder<T> Increment<TNumber>(Expression<Func<T, TNumber>> member, TNumber amount)
        where TNumber : INumber<TNumber> => AddIncrement(member, amount);

    /// <summary>Adds to a nullable number. Concurrent increments are not lost. A stored null is refused.</summary>
    /// <param name="member">The property: <c>p =&gt; p.Rank</c>.</param>
    /// <param name="amount">Negative to subtract.</param>
    public PatchBuilder<T> Increment<TNumber>(Expression<Func<T, TNumber?>> member, TNumber amount)
        where TNumber : struct, INumber<TNumber> => AddIncrement(member, amount);

    /// <summary>Adds an element at the end of a list.</summary>
    /// <param name="list">The list or array: <c>p =&gt; p.Tags</c>.</param>
    /// <param name="element">The new element.</param>
    public PatchBuilder<T> Append<TElement>(Expression<Func<T, IEnumerable<TElement>?>> list, TElement element)
    {
        var end = Targets.FindEnd(list, _document, typeof(TElement));
        var array = end.Parent!;
        Prepare(array);
        return Add(array, PatchStep.Operation("add", end.Pointer, end.WriteToStore(Targets.Fit(element, end, list))));
    }

    /// <summary>Removes an existing entry of a dictionary, or an element of a list. To clear a property, set it to null.</summary>
    /// <param name="item">The entry or element: <c>p =&gt; p.Stock["north"]</c>, <c>p =&gt; p.Tags[0]</c>.</param>
    public PatchBuilder<T> Remove<TValue>(Expression<Func<T, TValue>> item)
    {
        var target = Targets.Find(item, _document);
        if (target.Property is not null)
        {
            throw Unsupported.Because(item, "Only entries of dictionaries and elements of lists can be removed. Set a property to null.");
        }

        Prepare(target);
        _prepared.RemoveWhere(pointer => pointer.StartsWith($"{target.Parent!.Pointer}/", StringComparison.Ordinal)); // elements move up
        return Add(target, PatchStep.Operation("remove", target.Pointer));
    }

    internal static TypedPatch Build(Action<PatchBuilder<T>> patch, DocumentFormat<T> format)
    {
        ArgumentNullException.ThrowIfNull(patch);
        var builder = new PatchBuilder<T>(format.Document);
        patch(builder);
        return new(builder._steps);
    }

    private PatchBuilder<T> AddIncrement<TNumber>(LambdaExpression member, TNumber amount)
        where TNumber : INumber<TNumber>
    {
        var target = Targets.Find(member, _document);
        var json = Targets.WriteAmount(amount, target, member);
        Prepare(target, isCounter: true);
        var value = NumberLimits.Of(target.ValueType) is { } limits ? $"{json},{limits.ToFields()}" : json;
        return Add(target, PatchStep.Operation("increment", target.Pointer, value));
    }

    private void Prepare(StoredMember member, bool isCounter = false)
    {
        foreach (var field in member.Fields)
        {
            if (_prepared.Add(field.Pointer))
            {
                _steps.Add(PatchStep.Prepare(field, isCounter && ReferenceEquals(field, member)) with { Call = _calls });
            }
        }
    }

    private PatchBuilder<T> Add(StoredMember target, string operation) => Add(PatchStep.Of(target, operation));

    private PatchBuilder<T> Add(PatchStep step)
    {
        _steps.Add(step with { Call = _calls });
        _calls++;
        return this;
    }
}
