using RestReplicas.Model.Json;
using RestReplicas.Model.RegularExpressions;

namespace RestReplicas.Model.Filters;

/// <summary>
/// Tells whether documents meet filters. It parses a document once, and only as far as the filters look. Once the budget is spent, its
/// answers mean nothing. For one thread.
/// </summary>
internal sealed class FilterEvaluator : IDisposable
{
    /// <summary>In place of a value of the tree, where a path leads nowhere.</summary>
    private const int Missing = -1;

    private const int ValueCost = 30;
    private const int NumberCost = 60;
    private const int InstantCost = 300;
    private const int SearchedByteCost = 4;
    private const int CopiedBytesPerUnit = 8;

    private readonly JsonTree _tree = new();
    private byte[] _key = [];
    private CanonicalWriter? _canonical;
    private NfaMatcher? _matcher;

    /// <summary>The result of <see cref="FitsSchema"/> for this document, because many conditions can ask for it.</summary>
    private bool? _fitsSchema;

    /// <summary>Without a limit, until the owner refills it.</summary>
    public WorkBudget Budget { get; init; } = new(long.MaxValue);

    /// <summary>Checks a body, for <see cref="Filter.FitsSchema"/>; null if there is no schema.</summary>
    public Func<ReadOnlyMemory<byte>, bool>? FitsSchema { get; init; }

    /// <summary>Evaluates without a limit of work, for filters whose size limits it.</summary>
    public static bool Holds(IReadOnlyList<Filter> filters, in ListedDocument document)
    {
        if (filters.Count == 0)
        {
            return true;
        }

        using var evaluator = new FilterEvaluator();
        return evaluator.MeetsAll(filters, document);
    }

    public bool MeetsAll(IReadOnlyList<Filter> filters, in ListedDocument document)
    {
        if (filters.Count == 0)
        {
            return true;
        }

        _tree.Open(document.Body);
        _fitsSchema = null;
        return !AnyIs(false, filters, JsonTree.Root, document);
    }

    /// <summary>Returns for each element of an array whether it meets a filter, whose paths begin at the element.</summary>
    public List<bool> TestElements(Filter filter, ReadOnlySpan<byte> array)
    {
        var elements = _tree.TryParse(array, Budget) ? _tree.ChildrenOf(JsonTree.Root).ToList() : [];
        return elements.ConvertAll(element => Budget.Spend(ValueCost) && Holds(filter, element, document: default));
    }

    public void Dispose()
    {
        _tree.Dispose();
        _canonical?.Dispose();
        _matcher?.Dispose();
        Pooled.Return(ref _key);
    }

    /// <param name="root">The value at which paths begin: the document, or an element of an array.</param>
    private bool Holds(Filter filter, int root, in ListedDocument document) => filter switch
    {
        Filter.Field { Path.IsMetadata: true } field => Passes(field.Test, document.KeyAt(field.Path)),
        Filter.Field field => HoldsAt(field, root, step: 0),
        Filter.AllOf(var parts) => !AnyIs(false, parts, root, document),
        Filter.AnyOf(var parts) => AnyIs(true, parts, root, document),
        Filter.Negation(var part) => !Holds(part, root, document),
        Filter.FitsSchema => _fitsSchema ??= FitsSchema?.Invoke(document.Body.ToArray()) ?? true,
        _ => throw new InvariantBrokenException("a filter is of a known kind"),
    };

    private bool AnyIs(bool truth, IReadOnlyList<Filter> filters, int root, in ListedDocument document)
    {
        for (var i = 0; i < filters.Count && Budget.Spend(ValueCost); i++)
        {
            if (Holds(filters[i], root, document) == truth)
            {
                return true;
            }
        }

        return false;
    }

    /// <param name="value">What the first names of the path lead to.</param>
    /// <param name="step">The number of those names.</param>
    private bool HoldsAt(Filter.Field field, int value, int step)
    {
        if (step == field.Path.Names.Count || value == Missing)
        {
            return Passes(field.Test, value) || (field.TriesElements && AnyElementPasses(field.Test, value));
        }

        return step == field.Path.ArrayAt && IsArray(value) ? HoldsInAnyElement(field, value, step) : HoldsBelow(field, value, step);
    }

    /// <summary>Follows the next name of the path.</summary>
    private bool HoldsBelow(Filter.Field field, int value, int step)
    {
        if (value == JsonTree.Root)
        {
            return HoldsAt(field, _tree.FindField(field.Path.NameAt(step), Budget) ?? Missing, step + 1);
        }

        return _tree.TypeOf(value) switch
        {
            JsonTypes.Object => HoldsAt(field, FindMember(value, field.Path.NameAt(step)), step + 1),
            JsonTypes.Array when field.Path.PositionAt(step) is { } position => HoldsAtPosition(field, FindElement(value, position), step),
            JsonTypes.Array when field.CrossesArrays && step > 0 => HoldsInAnyElement(field, value, step),
            _ => Passes(field.Test, Missing),
        };
    }

    /// <summary>
    /// In MongoDB, an element that a position selects is not looked into, and nothing is "missing" in an array. But the array at which a
    /// path begins, inside <c>$elemMatch</c>, counts as an object.
    /// </summary>
    private bool HoldsAtPosition(Filter.Field field, int element, int step)
    {
        if (!field.CrossesArrays || step == 0)
        {
            return HoldsAt(field, element, step + 1);
        }

        if (element == Missing)
        {
            return false;
        }

        var isLast = step + 1 == field.Path.Names.Count;
        return isLast ? Passes(field.Test, element) : _tree.IsContainer(element) && HoldsAt(field, element, step + 1);
    }

    private bool HoldsInAnyElement(Filter.Field field, int array, int step)
    {
        for (var elements = _tree.ChildrenOf(array); elements.MoveNext() && Budget.Spend(ValueCost);)
        {
            var isEntered = !field.CrossesArrays || _tree.TypeOf(elements.Current) == JsonTypes.Object;
            if (isEntered && HoldsBelow(field, elements.Current, step))
            {
                return true;
            }
        }

        return false;
    }

    private bool AnyElementPasses(ValueTest test, int value)
    {
        if (!IsArray(value))
        {
            return false;
        }

        for (var elements = _tree.ChildrenOf(value); elements.MoveNext() && Budget.Spend(ValueCost);)
        {
            if (Passes(test, elements.Current))
            {
                return true;
            }
        }

        return false;
    }

    private bool AnyElementMeets(ValueTest.AnyElement test, int array)
    {
        for (var elements = _tree.ChildrenOf(array); elements.MoveNext() && Budget.Spend(ValueCost);)
        {
            if ((!test.NeedsFields || _tree.IsContainer(elements.Current)) && Holds(test.Filter, elements.Current, document: default))
            {
                return true;
            }
        }

        return false;
    }

    private bool Passes(ValueTest test, int value) => test switch
    {
        ValueTest.InRanges ranges => IsIn(ranges, KeyOf(value)),
        ValueTest.Size size => IsArray(value) && _tree.CountOf(value) == size.Elements,
        ValueTest.AnyElement element => IsArray(value) && AnyElementMeets(element, value),
        ValueTest.OneOfContainers containers => IsOneOf(containers, value),
        ValueTest.Contains { Elements: { } elements } when IsArray(value) => AnyElementPasses(elements, value),
        _ => Passes(test, KeyOf(value)),
    };

    private bool Passes(ValueTest test, ReadOnlySpan<byte> key)
    {
        var isText = key is [(byte)ValueKey.Kind.String, ..];
        return test switch
        {
            ValueTest.InRanges ranges => IsIn(ranges, key),
            ValueTest.TextSearch search => isText && Finds(search, key),
            ValueTest.Matches(var pattern) => isText && pattern.IsMatch(ValueKey.TextOf(key), Budget, ref _matcher),
            _ => false,
        };
    }

    private bool IsIn(ValueTest.InRanges ranges, ReadOnlySpan<byte> key)
    {
        var isConverted = ranges.Collation != Collation.Plain && InstantKey.MayBeTime(key);
        return (!isConverted || Budget.Spend(InstantCost)) && ranges.Include(key);
    }

    /// <summary>A search also reads what it looks for, unless that cannot fit into the folded text.</summary>
    private bool Finds(ValueTest.TextSearch search, ReadOnlySpan<byte> key)
    {
        var sought = Math.Min(search.Text.Length, (long)key.Length * FoldedText.MaxGrowth);
        return Budget.Spend((key.Length + sought) * SearchedByteCost) && search.Finds(key);
    }

    private bool IsOneOf(ValueTest.OneOfContainers containers, int value)
    {
        if (value == Missing || !_tree.IsContainer(value) || !containers.Sizes.Contains(_tree.After(value) - value))
        {
            return false;
        }

        _canonical ??= new(_tree, Budget);
        return containers.Canonical.Contains(_canonical.Write(value).ToArray());
    }

    private bool IsArray(int value) => value != Missing && _tree.TypeOf(value) == JsonTypes.Array;

    private int FindMember(int container, ReadOnlySpan<byte> name) =>
        Budget.Spend((long)_tree.CountOf(container) * JsonTree.NameCost) ? _tree.FindMember(container, name) ?? Missing : Missing;

    private int FindElement(int array, int position)
    {
        if (position >= _tree.CountOf(array) || !Budget.Spend((long)position * JsonTree.NameCost))
        {
            return Missing;
        }

        var element = array + 1;
        for (var i = 0; i < position; i++)
        {
            element = _tree.After(element);
        }

        return element;
    }

    /// <summary>The result is valid until the next call.</summary>
    private ReadOnlySpan<byte> KeyOf(int value)
    {
        switch (value == Missing ? JsonTypes.None : _tree.TypeOf(value))
        {
            case JsonTypes.String:
                var text = _tree.TextOf(value);
                Budget.Spend(text.Length / CopiedBytesPerUnit);
                return KeyOf(ValueKey.Kind.String, text);
            case JsonTypes.Number:
                var number = _tree.TextOf(value);
                Budget.Spend(NumberCost + ((long)number.Length * SearchedByteCost));
                return ValueKey.OfNumber(number);
            case JsonTypes.Boolean:
                return KeyOf(_tree.IsTrue(value) ? ValueKey.Kind.True : ValueKey.Kind.False);
            case JsonTypes.Null:
                return KeyOf(ValueKey.Kind.Null);
            case JsonTypes.Array:
                return KeyOf(ValueKey.Kind.Array);
            case JsonTypes.Object:
                return KeyOf(ValueKey.Kind.Object);
            default:
                return KeyOf(ValueKey.Kind.Missing);
        }
    }

    private ReadOnlySpan<byte> KeyOf(ValueKey.Kind kind, ReadOnlySpan<byte> text = default)
    {
        Pooled.Reserve(ref _key, 1 + text.Length);
        _key[0] = (byte)kind;
        text.CopyTo(_key.AsSpan(1));
        return _key.AsSpan(0, 1 + text.Length);
    }
}
