namespace RestReplicas.Tests.ReferenceModel.Naive;

/// <summary>
/// The plainest model of updates, for paths without backslashes. It shares no code with the service; <see cref="MongoDbTests"/> checks it.
/// It replaces <c>$</c> and <c>$[]</c> by positions, and then changes a copy of the document, one path after another.
/// </summary>
internal sealed partial class NaiveUpdate(JsonNode document, JsonNode? where, JsonNode? arrayFilters, bool isNew)
{
    private readonly JsonObject _result = document.DeepClone().AsObject();

    /// <summary>The array filters by their steps. Their names have one letter.</summary>
    private readonly Dictionary<string, JsonNode> _filters =
        (arrayFilters?.AsArray() ?? []).ToDictionary(filter => $"$[{filter!.AsObject().First().Key[0]}]", filter => filter!);

    /// <summary>Returns the changed copy; null if the update is not valid or does not fit.</summary>
    /// <param name="where">The filter, for <c>$</c>.</param>
    public static JsonObject? Apply(JsonNode document, JsonNode update, JsonNode? where = null, JsonNode? arrayFilters = null) =>
        new NaiveUpdate(document, where, arrayFilters, isNew: false).TryRun(OperationsOf(update));

    /// <summary>Returns the new document of an upsert; null if it is refused.</summary>
    public static JsonObject? Create(JsonNode where, JsonNode update, JsonNode? arrayFilters = null)
    {
        var seed = new NaiveUpdate(new JsonObject(), where: null, arrayFilters: null, isNew: true).TryRun([.. EqualitiesOf(where)]);
        return seed is null ? null : new NaiveUpdate(seed, where: null, arrayFilters, isNew: true).TryRun(OperationsOf(update));
    }

    public static JsonNode? Child(JsonNode? parent, string name) =>
        parent is JsonArray array ? array.ElementAtOrDefault(PositionOf(name) ?? -1) : (parent as JsonObject)?[name];

    private static int? PositionOf(string name) => int.TryParse(name, CultureInfo.InvariantCulture, out var position) ? position : null;

    private static bool Has(JsonNode? parent, string name) =>
        parent is JsonArray array ? PositionOf(name) < array.Count : parent is JsonObject fields && fields.ContainsKey(name);

    private static List<Operation> OperationsOf(JsonNode update) =>
    [
        .. from named in update.AsObject()
           from operand in named.Value!.AsObject()
           select new Operation(named.Key, operand.Key.Split('.'), operand.Value),
    ];

    private static IEnumerable<Operation> EqualitiesOf(JsonNode? filter) => filter!.AsObject().SelectMany(condition => condition switch
    {
        ("$and", _) or ("$or", JsonArray { Count: 1 }) => condition.Value!.AsArray().SelectMany(EqualitiesOf),
        (['$' or '.', ..], _) => [],
        var (path, test) => ValuesOf(test).Select(value => new Operation("$set", path.Split('.'), value)),
    });

    private static IEnumerable<JsonNode?> ValuesOf(JsonNode? test) => IsOperators(test) ? test!.AsObject().SelectMany(ValuesOf) : [test];

    private static IEnumerable<JsonNode?> ValuesOf(KeyValuePair<string, JsonNode?> test) => test switch
    {
        ("$eq" or "$ieq", var value) => [value],
        ("$in", JsonArray list) => list.Take(list.All(value => AreEqual(value, list[0])) ? 1 : 0),
        ("$all", JsonArray list) => list,
        _ => [],
    };

    private static bool Overlap(string[] one, string[] other) =>
        one.Zip(other).Where(pair => pair.First != pair.Second).Take(1).All(pair => KindOf(pair.First) != KindOf(pair.Second));

    private static string KindOf(string name) => name[0] == '$' ? name[..Math.Min(2, name.Length)] : "";

    private static void Require([System.Diagnostics.CodeAnalysis.DoesNotReturnIf(false)] bool holds)
    {
        if (!holds)
        {
            throw new InvalidDataException();
        }
    }

    private static void RequireNoOverlap(List<Operation> operations)
    {
        var paths = operations.SelectMany(operation => operation.Paths).ToList();
        Require(paths.TrueForAll(path => paths.Count(other => Overlap(path, other)) == 1));
    }

    private JsonObject? TryRun(List<Operation> operations)
    {
        try
        {
            Require(operations.TrueForAll(IsValid));
            var named = operations.SelectMany(operation => operation.Path).Where(name => name is ['$', '[', _, ']']);
            Require(named.ToHashSet().SetEquals(_filters.Keys));
            RequireNoOverlap(operations);
            while (operations.Exists(operation => operation.Path.Any(name => name[0] == '$')))
            {
                operations = [.. operations.SelectMany(WithPositions)];
                RequireNoOverlap(operations);
            }

            operations.ForEach(Run);
            return _result;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    private IEnumerable<Operation> WithPositions(Operation operation)
    {
        var path = operation.Path;
        var at = Array.FindIndex(path, name => name[0] == '$');
        if (at < 0)
        {
            return [operation];
        }

        var array = Original(path[..at]) as JsonArray;
        Require(array is not null && !path.Skip(at + 1).Contains("$"));
        var positions = path[at] == "$" ? [FirstMatch(string.Join('.', path[..at]), array)] : Enumerable.Range(0, array.Count);
        return positions
            .Where(one => !_filters.TryGetValue(path[at], out var filter) || Matches(Holding(path[at][2..^1], array[one]), filter))
            .Select(one => operation with { Path = [.. path[..at], $"{one}", .. path[(at + 1)..]] });
    }

    private int FirstMatch(string path, JsonArray array)
    {
        var conditions = where?.AsObject().Where(one => $"{one.Key}.".StartsWith($"{path}.", StringComparison.Ordinal)).ToList();
        conditions?.RemoveAll(one => Has(one.Value, "$ne"));
        Require(conditions is [_]);
        var filter = Holding($"v{conditions[0].Key[path.Length..]}", conditions[0].Value);
        var first = array.ToList().FindIndex(element => Matches(Holding("v", new JsonArray(element?.DeepClone())), filter));
        Require(first >= 0);
        return first;
    }

    private JsonNode? Original(string[] path) => path.Aggregate((JsonNode?)document, Child);

    private bool Existed(string[] path) => path is [] || Has(Original(path[..^1]), path[^1]);

    private bool CouldExist(string[] path) => Enumerable.Range(0, path.Length).All(at => Original(path[..at]) switch
    {
        JsonObject => true,
        JsonArray => PositionOf(path[at]) is not null,
        _ => !Existed(path[..at]),
    });

    private bool IsInArray(string[] path) => Enumerable.Range(0, path.Length).Any(at => Original(path[..at]) is JsonArray);

    private JsonNode? Current(string[] path) => path.Aggregate((JsonNode?)_result, Child);

    private void Set(string[] path, JsonNode? value)
    {
        if (Current(path[..^1]) is null)
        {
            Set(path[..^1], new JsonObject());
        }

        if (Current(path[..^1]) is not JsonArray array)
        {
            Current(path[..^1])![path[^1]] = value?.DeepClone();
            return;
        }

        while (!Has(array, path[^1]))
        {
            array.Add(null);
        }

        array[PositionOf(path[^1])!.Value] = value?.DeepClone();
    }

    private void Unset(string[] path)
    {
        if (Existed(path))
        {
            Set(path, null);
            (Current(path[..^1]) as JsonObject)?.Remove(path[^1]);
        }
    }

    private sealed record Operation(string Name, string[] Path, JsonNode? Operand)
    {
        public string[][] Paths => Name == "$rename" ? [Path, $"{Operand}".Split('.')] : [Path];
    }
}
