namespace RestReplicas.Tests.ReferenceModel.Naive;

// What each operator does at a path without $ and $[].
internal sealed partial class NaiveUpdate
{
    private static readonly List<string> TypeOrder = ["null", "number", "string", "object", "array", "bool"];

    private static JsonElement Element(JsonNode? value) => JsonSerializer.SerializeToElement(value);

    private static decimal? NumberOf(JsonNode? value) => value?.GetValueKind() == JsonValueKind.Number ? Element(value).GetDecimal() : null;

    private static JsonObject Holding(string name, JsonNode? value) => new() { [name] = value?.DeepClone() };

    private static bool Matches(JsonNode value, JsonNode filter) => NaiveFilter.Ours.Matches(new("", Element(value)), Element(filter));

    private static bool AreEqual(JsonNode? one, JsonNode? other) => NaiveValues.AreEqual(Element(one), Element(other));

    private static bool IsOperators(JsonNode? value) =>
        value is JsonObject fields && fields.Any(field => field.Key is ['$', ..] and not ("$and" or "$or" or "$nor"));

    private static bool IsLess(JsonNode? one, JsonNode? other) =>
        Rank(one) == Rank(other) ? NaiveValues.CompareSorted(Element(one), Element(other)) < 0 : Rank(one) < Rank(other);

    private static int Rank(JsonNode? value) => TypeOrder.IndexOf(NaiveValues.TypeOf(Element(value)));

    private static bool IsValid(Operation operation) => (operation.Name, operation.Operand) switch
    {
        ("$inc" or "$mul", var amount) => NumberOf(amount) is not null,
        ("$pop", var end) => NumberOf(end) is 1 or -1,
        ("$pullAll", var values) => values is JsonArray,
        ("$min" or "$max", var bound) => bound is not (JsonObject or JsonArray),
        ("$rename", _) => operation.Paths.SelectMany(path => path).All(name => name[0] != '$'),
        ("$push" or "$addToSet", JsonObject given) when IsOperators(given) =>
            given["$each"] is JsonArray && given.Count == (operation.Name == "$push" && NumberOf(given["$slice"]) % 1 == 0 ? 2 : 1),
        var (name, _) => name is "$set" or "$setOnInsert" or "$unset" or "$push" or "$addToSet" or "$pull",
    };

    private static bool IsPulled(JsonNode? element, JsonNode? condition) => condition switch
    {
        _ when IsOperators(condition) => Matches(Holding("v", element), Holding("v", condition)),
        JsonObject => element is JsonObject && Matches(element, condition),
        _ => AreEqual(element, condition),
    };

    private static IEnumerable<JsonNode?> ChangeElements(string name, List<JsonNode?> elements, JsonNode? operand) => name switch
    {
        "$pull" => elements.Where(element => !IsPulled(element, operand)),
        "$pullAll" => elements.Where(element => !operand!.AsArray().Any(value => AreEqual(element, value))),
        "$pop" => NumberOf(operand) == 1 ? elements.SkipLast(1) : elements.Skip(1),
        _ => AddElements(name, elements, operand),
    };

    private static IEnumerable<JsonNode?> AddElements(string name, List<JsonNode?> elements, JsonNode? operand)
    {
        foreach (var added in Child(operand, "$each")?.AsArray().ToList() ?? [operand])
        {
            if (name == "$push" || !elements.Exists(element => AreEqual(element, added)))
            {
                elements.Add(added);
            }
        }

        var slice = NumberOf(Child(operand, "$slice")) ?? elements.Count;
        return elements.Where((_, position) => slice < 0 ? position >= elements.Count + slice : position < slice);
    }

    private void Run(Operation operation)
    {
        var (name, path, operand) = operation;
        if (name == "$setOnInsert" && !isNew)
        {
            return;
        }

        Require(name == "$unset" || CouldExist(path));
        var old = Original(path);
        var isMissing = !Existed(path);
        switch (name)
        {
            case "$unset":
                Unset(path);
                break;
            case "$set" or "$setOnInsert":
            case "$min" when isMissing || IsLess(operand, old):
            case "$max" when isMissing || IsLess(old, operand):
                Set(path, operand);
                break;
            case "$inc":
                Require(isMissing || NumberOf(old) is not null);
                Set(path, (NumberOf(old) ?? 0) + NumberOf(operand));
                break;
            case "$mul":
                Require(isMissing || NumberOf(old) is not null);
                Set(path, (NumberOf(old) ?? 0) * NumberOf(operand));
                break;
            case "$rename" when !isMissing:
                Require(operation.Paths.All(one => CouldExist(one) && !IsInArray(one)));
                Unset(path);
                Set(operation.Paths[1], old);
                break;
            case "$push" or "$addToSet":
            case "$pull" or "$pullAll" or "$pop" when !isMissing:
                Require(isMissing || old is JsonArray);
                var elements = ChangeElements(name, [.. old?.AsArray() ?? []], operand);
                Set(path, new JsonArray([.. elements.Select(element => element?.DeepClone())]));
                break;
        }
    }
}
