using RestReplicas.Model.Json;

namespace RestReplicas.Model.Filters;

/// <summary>Builds the tree of a <see cref="JsonFilter"/>. This part reads objects of fields, and their logic.</summary>
internal sealed partial class JsonFilterParser(JsonTree tree, CanonicalWriter canonical, FilterRules rules)
{
    private const string Example = """{"status": "open", "total": {"$gte": 10}}""";

    private const int BytesPerCondition = 400;
    private const int BytesPerName = 100;
    private const int BytesPerListedValue = 100;

    /// <summary>The names and positions that lead to the value that is being read.</summary>
    private readonly List<string> _place = [];

    private int _conditions;
    private int _names;
    private long _patternBytes;
    private int _depth;
    private bool _isNegated;
    private bool _isInElement;

    /// <inheritdoc cref="JsonFilter.Catchall"/>
    public FilterRemark? Catchall { get; private set; }

    /// <summary>The approximate memory that the tree needs, without the texts of its values.</summary>
    public long Bytes =>
        _patternBytes + (BytesPerCondition * _conditions) + ((long)BytesPerName * _names) + (BytesPerListedValue * _listedValues);

    /// <exception cref="RefusedException">The filter is not valid.</exception>
    public Filter Parse() => ReadFilter(JsonTree.Root);

    /// <exception cref="RefusedException">A condition is not valid.</exception>
    public Filter ParseForElements() => new Filter.AllOf(ReadMembers(JsonTree.Root, (_, value) => ReadPulled(value)));

    /// <exception cref="RefusedException">A filter is not valid.</exception>
    public Filter ParseList() => new Filter.AllOf(ReadItems(JsonTree.Root, ReadPart));

    private static bool IsLogic(string name) => name is "$and" or "$or" or "$nor";

    private Filter ReadFilter(int value)
    {
        Require(tree.TypeOf(value) == JsonTypes.Object, $"A filter is an object: {Example}.");
        return Filter.All(ReadMembers(value, (name, member) => name.StartsWith('$') ? ReadLogic(name, member) : ReadField(name, member)));
    }

    private Filter ReadLogic(string name, int list)
    {
        if (!IsLogic(name))
        {
            throw Refusal(Operators.Contains(name)
                ? $$$"""{{{name}}} belongs to a field: {"total": {"{{{name}}}": …}}. To negate a whole filter, write {"$nor": [FILTER]}."""
                : $"{Unknown(name)} Beside fields, a filter has $and, $or and $nor. "
                    + $"A field whose name begins with $ is written \\\\{Shorten(name)}.");
        }

        Require(tree.TypeOf(list) == JsonTypes.Array && tree.CountOf(list) > 0, $"{name} takes an array with at least one filter.");
        return Nested(() => name switch
        {
            "$and" => Filter.All(ReadItems(list, ReadPart)),
            "$or" => Filter.Any(ReadItems(list, ReadAlternative)),
            _ => Negated(() => Filter.Any(ReadItems(list, ReadAlternative))),
        });
    }

    private Filter ReadPart(int value)
    {
        var part = ReadFilter(value);
        return tree.CountOf(value) == 0 ? Counted(part) : part;
    }

    private Filter ReadAlternative(int value)
    {
        var alternative = ReadPart(value);
        if (alternative is Filter.AllOf([]) && !_isNegated)
        {
            NoteCatchall("An empty alternative matches every document.");
        }

        return alternative;
    }

    private Filter ReadField(string name, int value)
    {
        var isMetadata = name.StartsWith('.');
        Require(!isMetadata || !_isInElement, "In $elemMatch and $pull, paths begin at the element, so none begins with a dot.");
        Require(!isMetadata || !rules.IsForUniqueIndex, "The filter of a unique index takes no paths that begin with a dot.");
        if (name == FieldPath.Valid.Text)
        {
            Require(tree.TypeOf(value) == JsonTypes.Boolean, "'.valid' is true or false.");
            return Counted(tree.IsTrue(value) ? new Filter.FitsSchema() : new Filter.Negation(new Filter.FitsSchema()));
        }

        var path = FieldPath.ParseWithoutBrackets(rules.Normalize(name), out var error) ?? throw Refusal(error);
        _names += path.Names.Count;
        return HasOperators(value) ? ReadOperators(path, value) : Equal(path, [value]);
    }

    /// <summary>Whether the value is an object of operators, and not one to compare with.</summary>
    private bool HasOperators(int value) =>
        tree.TypeOf(value) == JsonTypes.Object && tree.ChildrenOf(value).ToList().Exists(name => tree.TextOf(name) is [(byte)'$', ..]);

    private bool BeginsWithOperator(int value) => tree.CountOf(value) > 0 && tree.StringOf(value + 1) is ['$', ..] first && !IsLogic(first);

    /// <summary>Reads a value, operators, or a filter for objects. As in MongoDB, operators treat an element like a field.</summary>
    private Filter ReadPulled(int value)
    {
        var isObject = tree.TypeOf(value) == JsonTypes.Object;
        if (isObject && BeginsWithOperator(value))
        {
            return ReadOperators(FieldPath.Element, value);
        }

        _isInElement = true;
        var filter = isObject ? Filter.All([Filter.ElementIs(ValueKey.Kind.Object), ReadFilter(value)]) : Equal(FieldPath.Element, [value]);
        _isInElement = false;
        return filter;
    }

    private Filter ReadElementMatch(FieldPath path, int value)
    {
        Require(tree.TypeOf(value) == JsonTypes.Object, """$elemMatch takes an object: {"sku": "a"}, or {"$gt": 1} for plain values.""");
        var isOfValues = BeginsWithOperator(value);
        var wasInElement = _isInElement;
        _isInElement = true;
        var filter = Nested(() => isOfValues ? ReadOperators(FieldPath.Element, value) : ReadFilter(value));
        _isInElement = wasInElement;
        if (filter is Filter.AllOf([]) && !_isNegated)
        {
            NoteCatchall("An empty $elemMatch matches every object in the array.");
        }

        return OfValue(path, new ValueTest.AnyElement(filter, NeedsFields: !isOfValues));
    }

    private List<Filter> ReadMembers(int container, Func<string, int, Filter> read) =>
        tree.ChildrenOf(container).ToList().ConvertAll(name => At(tree.StringOf(name), () => read(tree.StringOf(name), name + 1)));

    private List<T> ReadItems<T>(int array, Func<int, T> read) =>
        [.. tree.ChildrenOf(array).ToList().Select((item, i) => At(i.ToString(CultureInfo.InvariantCulture), () => read(item)))];

    private T At<T>(string name, Func<T> read)
    {
        _place.Add(name);
        var result = read();
        _place.RemoveAt(_place.Count - 1);
        return result;
    }

    private Filter Nested(Func<Filter> read)
    {
        Require(++_depth <= rules.MaxDepth, $"A filter has at most {rules.MaxDepth} levels of nested operators.");
        var filter = read();
        _depth--;
        return filter;
    }

    private Filter.Negation Negated(Func<Filter> read)
    {
        _isNegated = !_isNegated;
        var filter = read();
        _isNegated = !_isNegated;
        return new(filter);
    }

    private Filter Counted(Filter condition)
    {
        Require(
            ++_conditions <= rules.MaxConditions,
            $"A filter has at most {rules.MaxConditions} conditions. Many values of one field are one condition with $in or $nin.");
        return condition;
    }

    private void NoteCatchall(string detail) => Catchall ??= Remark(detail);

    private void Require([System.Diagnostics.CodeAnalysis.DoesNotReturnIf(false)] bool isValid, string detail)
    {
        if (!isValid)
        {
            throw Refusal(detail);
        }
    }

    private RefusedException Refusal(string detail) => new(Remark(detail));

    private FilterRemark Remark(string detail) => new(string.Concat(_place.Select(name => "/" + Escape(Shorten(name)))), detail);

    private static string Escape(string name) =>
        name.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal);

    private static string Shorten(string name) => name.Length > FieldPath.MaxLength ? Wording.Shorten(Encoding.UTF8.GetBytes(name)) : name;

    public sealed class RefusedException(FilterRemark remark) : Exception(remark.Detail)
    {
        public FilterRemark Remark => remark;
    }
}
