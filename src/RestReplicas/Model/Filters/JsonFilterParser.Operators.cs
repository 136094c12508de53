using RestReplicas.Model.Json;
using RestReplicas.Model.RegularExpressions;

namespace RestReplicas.Model.Filters;

// Reads the operators of one field.
internal sealed partial class JsonFilterParser
{
    /// <summary>The work of compiling all patterns of a filter, and again of making them faster, and of trying them.</summary>
    private const long MaxPatternWork = 20_000_000;

    private static readonly string[] Operators =
    [
        "$eq", "$ne", "$gt", "$gte", "$lt", "$lte", "$in", "$nin", "$not", "$exists", "$type", "$all", "$elemMatch", "$size", "$regex",
        "$like", "$prefix", "$ieq",
    ];

    private static readonly Dictionary<string, ValueKey.Kind> Types = new(StringComparer.Ordinal)
    {
        ["string"] = ValueKey.Kind.String,
        ["number"] = ValueKey.Kind.Number,
        ["bool"] = ValueKey.Kind.False,
        ["null"] = ValueKey.Kind.Null,
        ["array"] = ValueKey.Kind.Array,
        ["object"] = ValueKey.Kind.Object,
    };

    private static readonly byte[] PrintableAscii = [.. Enumerable.Range(' ', '~' - ' ' + 1).Select(character => (byte)character)];

    private readonly WorkBudget _patternWork = new(MaxPatternWork);
    private readonly WorkBudget _fasterPatternWork = new(MaxPatternWork);
    private readonly WorkBudget _trialWork = new(MaxPatternWork);
    private int _listedValues;

    /// <summary>The work that the patterns have taken.</summary>
    public long PatternWork => new[] { _patternWork, _fasterPatternWork, _trialWork }.Sum(work => work.Units - work.Remaining);

    private static string Unknown(string name) => $"The operator {Shorten(name)} is not supported.";

    private Filter ReadOperators(FieldPath path, int operators) =>
        Filter.All(ReadMembers(operators, (name, value) => ReadOperator(path, name, value, operators)));

    private Filter ReadOperator(FieldPath path, string name, int value, int operators)
    {
        var isForArrays = name is "$type" or "$all" or "$elemMatch" or "$size";
        Require(!isForArrays || !path.IsMetadata, $"'{path}' is a single value of a known type, so it takes no {name}.");
        Require(
            name is not ("$regex" or "$like") || !rules.IsForUniqueIndex,
            $"The filter of a unique index takes no {name}, whose meaning depends on the version of Unicode.");
        return name switch
        {
            "$eq" => Equal(path, [value]),
            "$ne" => Negated(() => Equal(path, [value])),
            "$in" => Equal(path, ReadList(name, value)),
            "$nin" => Negated(() => Equal(path, ReadList(name, value))),
            "$gt" or "$gte" or "$lt" or "$lte" => Compare(path, name, value),
            "$not" => Nested(() => Negated(() => ReadNegated(path, value))),
            "$exists" => ReadExists(path, value),
            "$type" => OfAny(path, new ValueTest.InRanges(tree.TypeOf(value) == JsonTypes.Array ? ReadTypes(value) : [ReadType(value)])),
            "$all" => ReadAll(path, value),
            "$elemMatch" => ReadElementMatch(path, value),
            "$size" => OfValue(path, ReadSize(value)),
            "$regex" => OfAny(path, ReadPattern(path, value, tree.FindMember(operators, "$options"u8))),
            "$options" => ReadOptions(value, operators),
            "$like" => OfAny(path, ReadLike(path, value)),
            "$prefix" => OfAny(path, ReadPrefix(path, value)),
            "$ieq" => OfAny(path, ReadCaseless(path, value)),
            _ when IsLogic(name) =>
                throw Refusal($$$"""{{{name}}} stands beside fields: {"{{{name}}}": [{"total": 1}, {"total": {"$gt": 9}}]}."""),
            ['$', ..] => throw Refusal($"{Unknown(name)} A field takes {string.Join(", ", Operators)}."),
            _ => throw Refusal("""An object has either operators or fields. To compare with an object as it is, write {"$eq": OBJECT}."""),
        };
    }

    /// <summary>A condition on the value at a path, or on an element if it is an array.</summary>
    private Filter OfAny(FieldPath path, ValueTest test) =>
        Counted(FieldOf(path, test) with { TriesElements = path == FieldPath.Element ? !_isInElement : !path.IsMetadata });

    private Filter OfValue(FieldPath path, ValueTest test) => Counted(FieldOf(path, test));

    private static Filter.Field FieldOf(FieldPath path, ValueTest test) => new(path, test) { CrossesArrays = !path.IsMetadata };

    /// <summary>Matches any of the values.</summary>
    private Filter Equal(FieldPath path, List<int> values)
    {
        if (_isNegated && values.Exists(value => tree.TypeOf(value) == JsonTypes.Array && tree.CountOf(value) > 0))
        {
            NoteCatchall("""An array is excluded only as a whole. To exclude its values, use $nin with a flat list: "$nin": ["a", "b"].""");
        }

        var containers = path.IsMetadata ? [] : values.FindAll(tree.IsContainer);
        var scalars = OfAny(path, new ValueTest.InRanges([.. values.Except(containers).SelectMany(value => RangesOf(path, value))]));
        if (containers is [])
        {
            return scalars;
        }

        Require(
            !rules.IsForUniqueIndex || containers.TrueForAll(container => tree.CountOf(container) == 0),
            "The filter of a unique index compares with arrays and objects only if they are empty. Name their elements or fields.");
        var test = new ValueTest.OneOfContainers(
            containers.Select(container => canonical.Write(container).ToArray()).ToHashSet(ValueKey.Comparer),
            [.. containers.Select(container => tree.After(container) - container)]);
        var whole = (Filter.Field)scalars with { Test = test };
        return containers.Count == values.Count ? whole : Filter.Any([scalars, whole]);
    }

    private List<KeyRange> RangesOf(FieldPath path, int scalar) => tree.TypeOf(scalar) switch
    {
        JsonTypes.Null when !path.IsMetadata || path == FieldPath.UpdatedBy =>
            [KeyRange.Of([(byte)ValueKey.Kind.Missing]), KeyRange.Of([(byte)ValueKey.Kind.Null])],
        JsonTypes.String when path == FieldPath.Version || path == FieldPath.UpdatedAt =>
            FilterValue.Read(path, tree.StringOf(scalar), rules, out var error) ?? throw Refusal(error),
        JsonTypes.String => [KeyRange.Of(ValueKey.OfString(tree.TextOf(scalar)))],
        _ when path.IsMetadata => throw Refusal($"'{path}' is compared with strings, in quotes."),
        JsonTypes.Number => [KeyRange.Of(ValueKey.OfNumber(tree.TextOf(scalar)))],
        _ => [KeyRange.Of([(byte)(tree.IsTrue(scalar) ? ValueKey.Kind.True : ValueKey.Kind.False)])],
    };

    private Filter Compare(FieldPath path, string name, int value)
    {
        var isNull = tree.TypeOf(value) == JsonTypes.Null;
        if (isNull && name is "$gte" or "$lte")
        {
            return Equal(path, [value]);
        }

        Require(!isNull && !tree.IsContainer(value), $"{name} takes a number, a string, true or false.");
        Require(
            path != FieldPath.Id || tree.TypeOf(value) != JsonTypes.Number,
            "'.id' is compared with strings, in quotes. Ids sort as strings, so 100 is below 20.");
        if (name is "$gt" or "$gte" && tree.TextOf(value).IsEmpty && !_isNegated)
        {
            NoteCatchall($"{name} with an empty string matches every string.");
        }

        return OfAny(path, RangeTest.Of(path, RangesOf(path, value)[0], relation: name[1..], rules, isFromUrl: false));
    }

    private List<int> ReadList(string name, int list)
    {
        Require(tree.TypeOf(list) == JsonTypes.Array, $"{name} takes an array of values.");
        _listedValues += tree.CountOf(list);
        Require(
            _listedValues <= FilterRules.MaxValues,
            $"All $in and $nin of a filter have at most {FilterRules.MaxValues} values.");
        NoteEmptyList(name, list);
        return ReadItems(list, ReadPlainValue);
    }

    private void NoteEmptyList(string name, int list)
    {
        if (tree.CountOf(list) == 0 && _isNegated)
        {
            NoteCatchall($"An empty {name} excludes no document.");
        }
    }

    private int ReadPlainValue(int value)
    {
        Require(!HasOperators(value), "A list has values, not operators. For alternatives with operators, use $or.");
        return value;
    }

    private Filter ReadAll(FieldPath path, int list)
    {
        Require(tree.TypeOf(list) == JsonTypes.Array, "$all takes an array of values.");
        NoteEmptyList("$all", list);
        return tree.CountOf(list) == 0 ? Equal(path, []) : Filter.All(ReadItems(list, ReadItem));

        Filter ReadItem(int item) =>
            tree.TypeOf(item) == JsonTypes.Object && tree.CountOf(item) == 1 && tree.FindMember(item, "$elemMatch"u8) is { } match
                ? At("$elemMatch", () => ReadElementMatch(path, match))
                : Equal(path, [ReadPlainValue(item)]);
    }

    private Filter ReadNegated(FieldPath path, int operators)
    {
        Require(HasOperators(operators), """$not takes operators: {"$not": {"$gt": 10}}. To exclude a value, use $ne.""");
        return ReadOperators(path, operators);
    }

    private Filter ReadExists(FieldPath path, int value)
    {
        // MongoDB's users often write 1 and 0.
        var flag = tree.TypeOf(value) is JsonTypes.Boolean or JsonTypes.Number ? tree.StringOf(value) : "";
        Require(flag is "true" or "false" or "1" or "0", "$exists is true or false.");
        var exists = OfValue(path, ValueTest.Exists);
        return flag is "true" or "1" ? exists : new Filter.Negation(exists);
    }

    private List<KeyRange> ReadTypes(int list)
    {
        Require(tree.CountOf(list) > 0, "$type takes at least one type.");
        return ReadItems(list, ReadType);
    }

    private KeyRange ReadType(int value) =>
        tree.TypeOf(value) == JsonTypes.String && Types.TryGetValue(tree.StringOf(value), out var kind)
            ? KeyRange.OfType(kind)
            : throw Refusal($"$type is one of: {string.Join(", ", Types.Keys)}.");

    private ValueTest.Size ReadSize(int value) =>
        tree.TypeOf(value) == JsonTypes.Number
        && int.TryParse(tree.TextOf(value), NumberStyles.Float, CultureInfo.InvariantCulture, out var size)
        && size >= 0
            ? new(size)
            : throw Refusal("""$size takes a whole number. For more than two elements, write {"tags.2": {"$exists": true}}.""");

    private ReadOnlySpan<byte> ReadText(FieldPath path, string name, int value)
    {
        Require(
            path != FieldPath.Version && path != FieldPath.UpdatedAt, $"'{path}' is not a string: compare it with $eq, $in, $gt or $lt.");
        Require(tree.TypeOf(value) == JsonTypes.String, $"{name} takes a string.");
        return tree.TextOf(value);
    }

    private ValueTest.Resembles ReadLike(FieldPath path, int value)
    {
        var part = FoldedText.Of(ReadText(path, "$like", value));
        Require(part.Length > 0, "$like takes a part of a string, which is not empty.");
        return new(part);
    }

    private ValueTest.SameIgnoringCase ReadCaseless(FieldPath path, int value) =>
        new(ValueKey.OfString(ReadText(path, "$ieq", value)), Collations.Newest);

    private ValueTest.InRanges ReadPrefix(FieldPath path, int value)
    {
        var prefix = ReadText(path, "$prefix", value);
        if (prefix.IsEmpty && !_isNegated)
        {
            NoteCatchall("An empty $prefix matches every string.");
        }

        return new([KeyRange.WithPrefix(ValueKey.OfString(prefix))]);
    }

    private ValueTest.Matches ReadPattern(FieldPath path, int value, int? options)
    {
        var ignoresCase = options is { } flags && tree.TypeOf(flags) == JsonTypes.String && tree.StringOf(flags) == "i";
        var pattern = Compile(ReadText(path, "$regex", value), ignoresCase);
        _patternBytes += pattern.Bytes;
        if (!_isNegated && MatchesAnyText(pattern))
        {
            NoteCatchall("This pattern matches any string, as an empty pattern does.");
        }

        return new(pattern);
    }

    private Pattern Compile(ReadOnlySpan<byte> source, bool ignoresCase)
    {
        try
        {
            return new(source, _patternWork, _fasterPatternWork, ignoresCase);
        }
        catch (FormatException e)
        {
            throw Refusal(e.Message);
        }
    }

    /// <summary>Tries two texts, because an empty variable leaves many forms: <c>.*.*</c>, <c>^()</c>, <c>tea|</c>.</summary>
    private bool MatchesAnyText(Pattern pattern)
    {
        NfaMatcher? matcher = null;
        var matchesBoth = pattern.IsMatch([], _trialWork, ref matcher) && pattern.IsMatch(PrintableAscii, _trialWork, ref matcher);
        matcher?.Dispose();
        return matchesBoth && !_trialWork.IsSpent;
    }

    /// <summary>Checks what <see cref="ReadPattern"/> uses. It is no condition of its own.</summary>
    private Filter ReadOptions(int value, int operators)
    {
        Require(tree.FindMember(operators, "$regex"u8) is not null, "$options belongs to a $regex.");
        var isKnown = tree.TypeOf(value) == JsonTypes.String && tree.StringOf(value) is "" or "i";
        Require(isKnown, """$options is "i", to ignore case, or empty.""");
        return Filter.All([]);
    }
}
