using RestReplicas.Tests.ReferenceModel.Naive;
using static RestReplicas.Tests.ReferenceModel.Generated.Dice;

namespace RestReplicas.Tests.ReferenceModel.Generated;

/// <summary>Draws JSON filters. Most operands are values that a document has at the path.</summary>
/// <param name="isPortable">Whether to leave out what MongoDB lacks.</param>
internal sealed class FilterGenerator(Dice dice, IReadOnlyList<SampleDocument> documents, bool isPortable)
{
    private static readonly string[] PortablePaths =
    [
        "a", "a", "a", "b", "n", "name", "at", "tags", "tags", "lines", "lines", "lines.sku", "lines.size", "lines.price", "nowhere",
        "a.a", "a.b", "a.b", "b.a", "a.a.b", "a.b.a", "a.0", "a.1", "a.0.b", "a.0.0", "a.b.0",
        "tags.0", "tags.33", "lines.0.sku", "lines.1",
    ];

    private static readonly string[] AllPaths = [.. PortablePaths, ".id", @"x\.y", @"\$type", "tags[]", "lines[].sku"];
    private static readonly string[] ElementPaths = ["a", "b", "a", "b", "a.b", "0", "1", "0.a", "b.0"];
    private static readonly string[] LinePaths = ["sku", "sku", "size", "size", "price"];
    private static readonly string[] Types = ["string", "number", "bool", "null", "array", "object"];

    /// <summary>Several only seem to have a fixed beginning.</summary>
    private static readonly string[] Patterns =
    [
        "a", "^a", "^A", "b$", "^ab?$", "^ab*", "^a|b", "^(a|t)", "^a{0,1}b", "^$", "^é", "^m.ller$", "^tea-[12]$", "^tea-2",
        @"^item-3\d", "^[a-c]", @"\d", "^2026-12-22", "^2026-12-21T23", "Z$", "^l+a$", $"^{DocumentGenerator.LongText}a",
    ];

    private readonly DocumentGenerator _values = new(dice, isPortable);

    /// <summary>The paths of each index. Most filters have conditions on the first paths of one.</summary>
    public IReadOnlyList<string[]> Indexes { get; init; } = [];

    /// <summary>Returns a filter that, in most cases, selects some documents but not all.</summary>
    public string Filter()
    {
        while (true)
        {
            var filter = Indexes.Count > 0 && dice.Chance(80) ? ForIndexes() : Conditions(AnyPath, within: "", depth: 2);
            var parsed = JsonElement.Parse(filter);
            var outcomes = documents.Select(document => NaiveFilter.Ours.Matches(document, parsed)).Distinct();
            if (dice.Chance(10) || outcomes.Take(2).Count() == 2)
            {
                return filter;
            }
        }
    }

    /// <summary>Returns one or two conditions that the entries of an index can decide for most documents.</summary>
    public string SimpleFilter()
    {
        var index = Indexes.Count > 0 ? dice.Pick(Indexes) : ["n", "at"];
        var paths = Array.ConvertAll(
            index, path => path.Replace("[folded]", "", StringComparison.Ordinal).Replace("[]", "", StringComparison.Ordinal));
        var first = paths[0];
        return dice.Below(10) switch
        {
            < 2 => ObjectOf((dice.Pick("$or", "$or", "$and", "$nor"), ArrayOf([OnFirst(), OnFirst()]))),
            < 5 when paths.Length > 1 => ObjectOf((first, Bound(first)), (paths[1], SimpleTest(paths[1]))),
            < 7 when paths.Length > 1 => ObjectOf((first, SimpleTest(first)), (paths[^1], SimpleTest(paths[^1]))),
            < 3 => ObjectOf((first, SimpleTest(first)), ("n", SimpleTest("n"))),
            _ => OnFirst(),
        };

        string OnFirst() => ObjectOf((first, SimpleTest(first)));
    }

    private string SimpleTest(string path) => dice.Below(12) switch
    {
        < 4 => ObjectOf((dice.Pick("$eq", "$ne"), dice.Chance(60) ? Bound(path) : Operand(path))),
        < 6 => ObjectOf((dice.Pick("$in", "$nin"), ArrayOf(dice.Repeat(1, 3, () => dice.Chance(15) ? "null" : Bound(path))))),
        < 8 => ObjectOf((dice.Pick("$gt", "$gte", "$lt", "$lte"), Bound(path))),
        < 9 => ObjectOf((dice.Pick("$gt", "$gte"), Bound(path)), (dice.Pick("$lt", "$lte"), Bound(path))),
        < 11 => ObjectOf(("$not", ObjectOf((dice.Pick("$eq", "$gt", "$gte", "$lt", "$lte"), Bound(path))))),
        _ => Operators(path, depth: 0),
    };

    private string AnyPath() => dice.Pick(isPortable ? PortablePaths : AllPaths);

    private string ForIndexes() => dice.Below(10) switch
    {
        < 7 => ForIndex(),
        < 9 => ObjectOf(("$or", ArrayOf(dice.Repeat(2, 3, ForIndex)))),
        _ => ObjectOf(("$and", ArrayOf([ForIndex(), dice.Chance(50) ? ForIndexes() : Conditions(AnyPath, within: "", depth: 1)]))),
    };

    /// <summary>Conditions on paths into an array are either apart, or together in one <c>$elemMatch</c>.</summary>
    private string ForIndex()
    {
        var index = dice.Pick(Indexes);
        var paths = index.Take(dice.Chance(70) ? index.Length : 1).Select(path => path.Replace("[folded]", "", StringComparison.Ordinal));
        var conditions = new List<(string Name, string? Json)>();
        foreach (var array in paths.GroupBy(path => path.Split("[]")[0]))
        {
            var names = array.Select(path => path.Replace("[]", "", StringComparison.Ordinal)).ToList();
            if (names[0] != array.Key && dice.Chance(50))
            {
                var inElement = ObjectOf(names.Select(name => (name[(array.Key.Length + 1)..], (string?)NarrowingTest(name))));
                conditions.Add((array.Key, ObjectOf(("$elemMatch", inElement))));
            }
            else
            {
                conditions.AddRange(names.Select(name => (name, (string?)NarrowingTest(name))));
            }
        }

        return ObjectOf(conditions);
    }

    private string NarrowingTest(string path) => dice.Below(10) switch
    {
        < 2 => Operand(path),
        < 4 => ObjectOf(("$in", ArrayOf(dice.Repeat(1, 4, () => Operand(path))))),
        < 5 => ObjectOf((dice.Pick("$gt", "$gte"), Bound(path)), (dice.Pick("$lt", "$lte"), Bound(path))),
        _ => Operators(path, depth: 1),
    };

    /// <param name="within">The path of the array whose elements are tested, with a dot; empty for the document.</param>
    private string Conditions(Func<string> drawPath, string within, int depth) => ObjectOf(dice.Repeat(1, dice.Pick(1, 1, 2, 3), () =>
    {
        if (depth > 0 && dice.Chance(20))
        {
            var parts = dice.Repeat(1, 3, () => dice.Chance(2) ? "{}" : Conditions(drawPath, within, depth - 1));
            return (dice.Pick("$and", "$or", "$or", "$nor"), (string?)ArrayOf(parts));
        }

        var path = drawPath();
        if (path == ".id")
        {
            return (path, IdTest());
        }

        return (path, dice.Chance(20) ? Operand(within + path) : Operators(within + path, depth));
    }));

    /// <summary>An id is always one string. Operators for arrays and operands of other types are refused.</summary>
    private string IdTest()
    {
        var ids = dice.Repeat(1, 4, () => Quote(dice.Pick(documents).Id));
        return dice.Below(4) switch
        {
            0 => ObjectOf((dice.Pick("$in", "$nin"), ArrayOf(ids))),
            1 => ObjectOf((dice.Pick("$prefix", "$like", "$regex", "$ieq"), Quote(dice.Pick("d01", "1", "D002")))),
            _ => ObjectOf((dice.Pick("$eq", "$ne", "$gt", "$gte", "$lt", "$lte"), ids[0])),
        };
    }

    private string Operators(string path, int depth)
    {
        var operators = dice.Repeat(1, dice.Pick(1, 1, 2, 3), () => Operator(path, depth));
        if (operators.Exists(one => one.Name == "$regex") && dice.Chance(40))
        {
            operators.Add(("$options", Quote("i")));
        }

        return ObjectOf(operators);
    }

    private (string Name, string? Json) Operator(string path, int depth) => dice.Below(depth > 0 ? 28 : 20) switch
    {
        < 4 => (dice.Pick("$eq", "$ne"), Operand(path)),
        < 8 => (dice.Pick("$gt", "$gte", "$lt", "$lte"), Bound(path)),
        < 9 when dice.Chance(40) => (dice.Pick("$gte", "$lte"), "null"),
        < 12 => (dice.Pick("$in", "$nin", "$all"), ArrayOf(dice.Repeat(dice.Chance(5) ? 0 : 1, 3, () => Operand(path)))),
        < 14 => ("$exists", dice.Pick("true", "false")),
        < 15 => ("$type", dice.Chance(70) ? Quote(dice.Pick(Types)) : ArrayOf(dice.Repeat(1, 2, () => Quote(dice.Pick(Types))))),
        < 16 => ("$size", dice.Pick("0", "1", "1", "2", "3", "33")),
        < 18 when !isPortable => TextOperator(path),
        < 20 => ("$regex", Quote(dice.Pick(Patterns))),
        < 22 => ("$not", Operators(path, depth - 1)),
        < 23 => ("$all", ArrayOf(dice.Repeat(1, 2, () => ObjectOf(("$elemMatch", ElementTest(path, depth - 1)))))),
        _ => ("$elemMatch", ElementTest(path, depth - 1)),
    };

    private string ElementTest(string path, int depth) => dice.Below(path == "lines" ? 12 : 30) switch
    {
        < 1 => "{}",
        < 11 => Conditions(() => dice.Pick(path == "lines" ? LinePaths : ElementPaths), $"{path}.", depth),
        _ => Operators(path, depth),
    };

    private (string Name, string? Json) TextOperator(string path)
    {
        var text = JsonElement.Parse(Operand(path, kind => kind == JsonValueKind.String)).GetString()!;
        var letters = text.EnumerateRunes().ToList();
        var beginning = string.Concat(letters.Take(dice.Pick(1, 2, 4, 11, 13, 256)));
        return dice.Below(3) switch
        {
            0 => ("$prefix", Quote(beginning)),
            1 => ("$like", Quote(dice.Pick(text is "" ? "b" : beginning.TrimEnd(), "mul", "ECL", "a", "la", "tea"))),
            _ => ("$ieq", Quote(dice.Pick(text, text.ToUpperInvariant()))),
        };
    }

    private string Bound(string path) =>
        Operand(path, kind => kind is JsonValueKind.Number or JsonValueKind.String or JsonValueKind.True or JsonValueKind.False);

    private string Operand(string path) => dice.Chance(12) ? "null" : Operand(path, _ => true);

    private string Operand(string path, Func<JsonValueKind, bool> fits)
    {
        while (true)
        {
            var document = dice.Pick(documents);
            var stored = NaiveFilter.Ours.ValuesAt(document.Json, path).Select(value => value.GetRawText()).ToList();
            var operand = dice.Chance(15) ? _values.Value(depth: 1) : stored.ElementAtOrDefault(dice.Below(stored.Count));
            if (operand is not null && fits(JsonElement.Parse(operand).ValueKind))
            {
                return operand;
            }
        }
    }
}
