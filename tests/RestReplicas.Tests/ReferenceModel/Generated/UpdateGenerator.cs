using RestReplicas.Tests.ReferenceModel.Naive;
using static RestReplicas.Tests.ReferenceModel.Generated.Dice;

namespace RestReplicas.Tests.ReferenceModel.Generated;

/// <summary>Generates small documents with few names and values, and updates whose paths mostly follow them.</summary>
/// <param name="isPortable">Whether to leave out the differences that docs/start/coming-from-mongodb.md lists.</param>
internal sealed class UpdateGenerator(int seed, bool isPortable)
{
    private const int CasesPerSeed = 1000;

    private static readonly string[] Operators =
    [
        "$set", "$unset", "$inc", "$mul", "$min", "$max", "$rename", "$push", "$addToSet", "$pop", "$pull", "$pull", "$pullAll",
        "$setOnInsert",
    ];

    private static readonly string[] FilterNames = ["x", "y"];

    private readonly Dice _dice = new(seed);

    public static IEnumerable<UpdateCase> Cases(int seeds, bool isPortable) => Seeds(seeds)
        .Select(seed => new UpdateGenerator(seed, isPortable))
        .SelectMany(generator => Enumerable.Range(0, CasesPerSeed).Select(_ => generator.Case()));

    private UpdateCase Case()
    {
        if (_dice.Chance(15))
        {
            return WithArrayFilters(document: null, UpsertFilter(), Update(document: null, matched: null));
        }

        var document = ObjectOf(("a", Value(3)), ("b", Elements(3)), ("c", ObjectOf(("a", Elements(2)), ("b", Number()))));
        var array = _dice.Pick("b", "c.a");
        var where = _dice.Repeat(0, 4, () => WithNegation(ConditionOn(array), array))
            .Find(filter => NaiveFilter.Ours.Matches(new("", JsonElement.Parse(document)), JsonElement.Parse(filter)));
        return WithArrayFilters(document, where ?? "{}", Update(JsonNode.Parse(document), where is null ? null : array));
    }

    private UpdateCase WithArrayFilters(string? document, string where, string update)
    {
        var names = FilterNames.Where(name => update.Contains($"$[{name}]", StringComparison.Ordinal) != _dice.Chance(1));
        var filters = names.Select(name => ObjectOf((_dice.Chance(60) ? name : $"{name}.{Name()}", _dice.Chance(20) ? Scalar() : Test())));
        return new(seed, document, where, update, ArrayOf(filters));
    }

    private string WithNegation(string filter, string array)
    {
        var path = Quote($"{array}.{Name()}");
        var isAdded = _dice.Chance(30) && !filter.Contains(path, StringComparison.Ordinal);
        return isAdded ? $$$"""{{{filter[..^1]}}},{{{path}}}:{"$ne":{{{Scalar()}}}}}""" : filter;
    }

    private string Name() => _dice.Pick("a", "b", "c");

    private string Number() =>
        isPortable || _dice.Chance(80) ? _dice.Pick("0", "1", "1.0", "2", "-3", "2.5", "1e1") : _dice.Pick("0.1", "9007199254740993");

    private string Scalar() =>
        _dice.Chance(55) ? Number() : _dice.Pick("null", "true", "false", "\"\"", "\"x\"", "\"xy\"", "\"é\"", "\"1\"");

    private string Value(int depth) => _dice.Below(depth <= 0 ? 1 : 4) switch
    {
        2 => Fields(depth),
        3 => Elements(depth),
        _ => Scalar(),
    };

    private string Fields(int depth) => ObjectOf(_dice.Repeat(0, 4, () => (Name(), (string?)Value(depth - 1))));

    private string Elements(int depth) =>
        ArrayOf(_dice.Repeat(0, 4, _dice.Pick<Func<string>>(Number, () => Fields(depth - 1), () => Value(depth - 1))));

    private string Comparison() => _dice.Below(6) switch
    {
        0 => ObjectOf(("$in", ArrayOf(_dice.Repeat(1, 3, Scalar)))),
        1 => ObjectOf(("$eq", Scalar())),
        2 => _dice.Pick("""{"$regex":"^x"}""", """{"$type":"number"}"""),
        _ => ObjectOf((_dice.Pick("$gt", "$gte", "$lt", "$lte"), Number())),
    };

    private string Test() => _dice.Below(8) switch
    {
        0 => ObjectOf(("$ne", Value(1))),
        1 => ObjectOf(("$elemMatch", Comparison())),
        2 => _dice.Pick("""{"$size":1}""", """{"$exists":true}""", """{"$gt":0,"$lt":3}""", """{"$nin":[1,null]}"""),
        _ => Comparison(),
    };

    private string ElementFilter() => _dice.Chance(10)
        ? ObjectOf((_dice.Pick("$or", "$nor", "$and"), ArrayOf(_dice.Repeat(1, 2, ElementFilter))))
        : ObjectOf((_dice.Chance(85) ? Name() : $"{Name()}.{Name()}", _dice.Chance(40) ? Scalar() : Test()));

    private string ConditionOn(string array) => _dice.Chance(30)
        ? ObjectOf((array, ObjectOf(("$elemMatch", _dice.Chance(50) ? Test() : ElementFilter()))))
        : ObjectOf((_dice.Chance(50) ? array : $"{array}.{Name()}", _dice.Chance(40) ? Scalar() : Comparison()));

    private string UpsertFilter() => ObjectOf(_dice.Repeat<(string, string?)>(1, 2, () => _dice.Below(10) switch
    {
        0 => (_dice.Pick("$and", "$or"), ArrayOf([UpsertFilter()])),
        1 => (_dice.Pick("$and", "$or", "$nor"), ArrayOf([ObjectOf(("d", Scalar())), ObjectOf(("e", Scalar()))])),
        2 => (Name(), ObjectOf(("$all", ArrayOf(_dice.Repeat(1, 2, Scalar))))),
        3 or 4 => (Name(), Test()),
        5 or 6 => ($"{Name()}.{_dice.Pick("a", "b", "0")}", Value(1)),
        _ => (Name(), Value(2)),
    }));

    /// <param name="matched">The array on which the filter has a condition.</param>
    private string Update(JsonNode? document, string? matched)
    {
        var operators = _dice.Repeat(1, _dice.Pick(1, 2, 4), () => _dice.Pick(Operators)).GroupBy(name => name);
        return ObjectOf([.. operators.Select(same => (same.Key, (string?)ObjectOf([.. same.Select(Operation)])))]);

        (string, string?) Operation(string name)
        {
            var paths = _dice.Repeat(1, 12, () => Path(document, matched));
            var path = paths.FirstOrDefault(one => Fits(name, one.Value), paths[0]).Text;
            return (path, name == "$rename" ? Quote(_dice.Pick("e", "e.a", Path(document, matched).Text)) : Operand(name));
        }
    }

    private static bool Fits(string name, JsonNode? value) => name switch
    {
        "$inc" or "$mul" => value?.GetValueKind() == JsonValueKind.Number,
        "$push" or "$addToSet" or "$pop" or "$pull" or "$pullAll" => value is JsonArray,
        _ => true,
    };

    private (string Text, JsonNode? Value) Path(JsonNode? value, string? matched)
    {
        var names = new List<string>();
        do
        {
            var name = value switch
            {
                _ when names is [] => _dice.Pick("a", "b", "b", "c", "c", "d"),
                _ when string.Join('.', names) == matched && (isPortable || _dice.Chance(80)) => "$",
                JsonArray => _dice.Pick("0", "0", "1", "2", "5", "10", "$[]", "$[]", "$[x]", "$[x]", "$[y]", "a"),
                _ => _dice.Chance(92) ? Name() : _dice.Pick("0", "$[]", matched is null ? "$" : "1"),
            };
            names.Add(name);
            value = NaiveUpdate.Child(value, name[0] == '$' ? "0" : name);
        }
        while (_dice.Chance(value is JsonObject or JsonArray ? 70 : 12));
        return (string.Join('.', names), value);
    }

    private string Operand(string name) => name switch
    {
        "$inc" => _dice.Chance(95) ? Number() : Value(1),
        "$mul" => _dice.Pick("0", "2", "-3", "2.5", "1e1", "1.0", "\"2\""),
        "$pop" => _dice.Pick("1", "-1", "1", "-1", "1.0", Scalar()),
        "$pullAll" => _dice.Chance(95) ? ArrayOf(_dice.Repeat(0, 5, () => Value(1))) : Scalar(),
        "$min" or "$max" => isPortable ? Scalar() : Value(_dice.Pick(0, 0, 1)),
        "$push" or "$addToSet" when _dice.Chance(50) => ObjectOf(
            ("$each", _dice.Chance(95) ? Elements(2) : Scalar()),
            ("$slice", _dice.Chance(name == "$push" ? 60 : 3) ? _dice.Pick("-1", Number(), Scalar()) : null)),
        "$pull" => _dice.Pick<Func<string>>(Test, ElementFilter, () => Value(1))(),
        _ => Value(2),
    };
}
