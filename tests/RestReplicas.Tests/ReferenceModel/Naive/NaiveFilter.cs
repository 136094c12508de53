using RestReplicas.Tests.ReferenceModel.Generated;
using static RestReplicas.Tests.ReferenceModel.Naive.NaiveValues;

namespace RestReplicas.Tests.ReferenceModel.Naive;

/// <summary>
/// The plainest evaluator of valid filters. It shares no code with the service; <see cref="MongoDbTests"/> checks it.
/// A path leads to any number of candidates, which may be missing values. An operator holds if any candidate passes.
/// </summary>
/// <param name="numbersAreAlsoNames">Whether a number in a path also names a field of an array's elements, as in MongoDB.</param>
/// <param name="level">The cluster's level, which says which times are compared as instants.</param>
internal sealed partial class NaiveFilter(bool numbersAreAlsoNames, int level = ClusterLevel.Newest)
{
    public static readonly NaiveFilter Ours = new(numbersAreAlsoNames: false);

    private static readonly ConcurrentDictionary<(string Pattern, RegexOptions Options), Regex> Patterns = [];
    private static readonly ConcurrentDictionary<string, string[]> Paths = [];

    /// <param name="expands">Whether an array at the end of the path stands for its elements, too.</param>
    private delegate IEnumerable<JsonElement> Candidates(bool expands);

    public static NaiveFilter AtLevel(int level) => new(numbersAreAlsoNames: false, level);

    public List<SampleDocument> Select(IEnumerable<SampleDocument> documents, string filter)
    {
        var parsed = JsonElement.Parse(filter);
        return [.. documents.Where(document => Matches(document, parsed))];
    }

    public bool Matches(SampleDocument document, JsonElement filter) =>
        filter.EnumerateObject().All(condition => Holds(document, condition.Name, condition.Value));

    /// <summary>Returns the values at a path, and the elements of those that are arrays.</summary>
    public IEnumerable<JsonElement> ValuesAt(JsonElement document, string path) =>
        Walk(document, NamesOf(path), expands: true).Where(value => value.ValueKind != JsonValueKind.Undefined);

    private static string[] NamesOf(string path) => Paths.GetOrAdd(path, text =>
        [.. UnescapedDot().Split(text).Select(name => name.TrimEnd('[', ']').Replace(@"\", "", StringComparison.Ordinal))]);

    private static string FirstName(JsonElement value) =>
        value.ValueKind == JsonValueKind.Object ? value.EnumerateObject().Select(field => field.Name).FirstOrDefault("") : "";

    private static bool IsOperators(JsonElement value) => FirstName(value) is ['$', ..] and not ("$and" or "$or" or "$nor");

    private bool Holds(SampleDocument document, string name, JsonElement operand) => name switch
    {
        "$and" => operand.EnumerateArray().All(filter => Matches(document, filter)),
        "$or" => operand.EnumerateArray().Any(filter => Matches(document, filter)),
        "$nor" => !operand.EnumerateArray().Any(filter => Matches(document, filter)),
        ".id" => Pass(_ => [JsonSerializer.SerializeToElement(document.Id)], operand),
        _ => Pass(expands => Walk(document.Json, NamesOf(name), expands), operand),
    };

    private IEnumerable<JsonElement> Walk(JsonElement value, string[] path, bool expands)
    {
        if (path is [])
        {
            return expands && value.ValueKind == JsonValueKind.Array ? [value, .. value.EnumerateArray()] : [value];
        }

        if (value.ValueKind != JsonValueKind.Array)
        {
            return Walk(FieldOf(value, path[0]), path[1..], expands);
        }

        var byName = value.EnumerateArray().Where(one => one.ValueKind == JsonValueKind.Object).SelectMany(one => Walk(one, path, expands));
        if (!int.TryParse(path[0], CultureInfo.InvariantCulture, out var position))
        {
            return byName;
        }

        var byPosition = value.EnumerateArray().Skip(position).Take(1)
            .Where(one => path.Length == 1 || one.ValueKind is JsonValueKind.Object or JsonValueKind.Array)
            .SelectMany(one => Walk(one, path[1..], expands && path.Length > 1));
        return numbersAreAlsoNames ? byPosition.Concat(byName) : byPosition;
    }

    /// <param name="test">A value, or an object of operators.</param>
    private bool Pass(Candidates candidates, JsonElement test) => IsOperators(test)
        ? test.EnumerateObject().All(one => Pass(candidates, one.Name, one.Value, test))
        : Pass(candidates, "$eq", test, default);

    private bool Pass(Candidates candidates, string name, JsonElement operand, JsonElement operators) => name switch
    {
        "$ne" => !Pass(candidates, "$eq", operand, operators),
        "$nin" => !Pass(candidates, "$in", operand, operators),
        "$not" => !Pass(candidates, operand),
        "$in" => operand.EnumerateArray().Any(one => Pass(candidates, "$eq", one, operators)),
        "$all" => operand.GetArrayLength() > 0 && operand.EnumerateArray().All(one => Pass(candidates, one)),
        "$exists" => candidates(false).Any(value => value.ValueKind != JsonValueKind.Undefined) == operand.GetBoolean(),
        "$size" => Arrays(candidates).Any(array => array.GetArrayLength() == operand.GetDecimal()),
        "$elemMatch" => Arrays(candidates).Any(array => array.EnumerateArray().Any(element => ElementMatches(element, operand))),
        "$options" => true,
        _ => candidates(true).Any(value => Passes(value, name, operand, operators)),
    };

    private static IEnumerable<JsonElement> Arrays(Candidates candidates) =>
        candidates(false).Where(value => value.ValueKind == JsonValueKind.Array);

    private bool ElementMatches(JsonElement element, JsonElement filter)
    {
        if (IsOperators(filter))
        {
            return Pass(_ => [element], filter);
        }

        if (element.ValueKind == JsonValueKind.Array)
        {
            var fields = element.EnumerateArray().Select((value, position) => ($"{position}", (string?)value.GetRawText()));
            element = JsonElement.Parse(Dice.ObjectOf(fields));
        }

        return element.ValueKind == JsonValueKind.Object && Matches(new("", element), filter);
    }

    private bool Passes(JsonElement value, string name, JsonElement operand, JsonElement operators) => name switch
    {
        "$eq" or "$gte" or "$lte" when operand.ValueKind == JsonValueKind.Null =>
            value.ValueKind is JsonValueKind.Null or JsonValueKind.Undefined,
        "$eq" => AreEqual(value, operand, level),
        "$gt" => CompareWithBound(value, operand, level) > 0,
        "$gte" => CompareWithBound(value, operand, level) >= 0,
        "$lt" => CompareWithBound(value, operand, level) < 0,
        "$lte" => CompareWithBound(value, operand, level) <= 0,
        "$type" when operand.ValueKind == JsonValueKind.Array => operand.EnumerateArray().Any(type => type.ValueEquals(TypeOf(value))),
        "$type" => operand.ValueEquals(TypeOf(value)),
        _ => value.ValueKind == JsonValueKind.String && TextPasses(value.GetString()!, name, operand.GetString()!, operators),
    };

    private bool TextPasses(string text, string name, string operand, JsonElement operators) => name switch
    {
        "$regex" => PatternOf(operand, ignoresCase: $"{FieldOf(operators, "$options")}" == "i").IsMatch(text),
        "$prefix" => text.StartsWith(operand, StringComparison.Ordinal),
        "$like" => Folded(text).Contains(Folded(operand), StringComparison.Ordinal),
        "$ieq" => Lower(Instant(text, level)) == Lower(Instant(operand, level)),
        _ => throw new ArgumentException($"{name} is no operator.", nameof(name)),
    };

    private static Regex PatternOf(string pattern, bool ignoresCase) =>
        Patterns.GetOrAdd((pattern, ignoresCase ? RegexOptions.IgnoreCase : RegexOptions.None), key => new(key.Pattern, key.Options));

    private string Lower(string text) => string.Concat(text.Select(letter =>
    {
        var lower = char.ToLowerInvariant(letter);
        return char.IsAscii(letter) || (level >= ClusterLevel.UnicodeCollation && !char.IsAscii(lower)) ? lower : letter;
    }));

    [GeneratedRegex(@"(?<!\\)\.")]
    private static partial Regex UnescapedDot();
}
