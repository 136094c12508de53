using RestReplicas.Tests.ReferenceModel.Generated;
using static RestReplicas.Tests.ReferenceModel.Naive.NaiveValues;

namespace RestReplicas.Tests.ReferenceModel.Naive;

/// <summary>An aggregation through one array. Each element is a row, as after MongoDB's <c>$unwind</c>.</summary>
/// <param name="Array">The name of the array.</param>
internal sealed record NaiveAggregation(string Array, string[] Group, string Sum)
{
    public static readonly NaiveAggregation[] All =
    [
        new("lines", ["lines[].sku"], "lines[].price"),
        new("lines", ["lines[].sku", "lines[].size"], "lines[].price"),
        new("lines", ["lines[].size"], "serial"),
        new("lines", ["n"], "lines[].price"),
        new("lines", [], "lines[].price"),
        new("tags", ["tags[]"], "serial"),
        new("a", ["a[].b"], "serial"),
    ];

    /// <summary>Returns a line for each group, with its count and sum.</summary>
    public string Compute(IEnumerable<SampleDocument> documents) => Describe(
        from document in documents
        from element in Unwind(FieldOf(document.Json, Array))
        let summed = ValueAt(document, element, Sum)
        select new Part(
            KeyOf(Group.Select(path => ValueAt(document, element, path))),
            Count: 1,
            summed.ValueKind == JsonValueKind.Number ? summed.GetDecimal() : 0));

    /// <summary>Returns the same lines for the items of all pages of a response.</summary>
    public static string Read(IEnumerable<JsonElement> items) => Describe(PartsOf(items));

    /// <summary>Returns a line for each of the first groups, in their order.</summary>
    public string ComputeTop(IEnumerable<SampleDocument> documents, IEnumerable<string> sort, int limit)
    {
        var rows =
            from document in documents
            from element in Unwind(FieldOf(document.Json, Array))
            select new Row([.. Group.Select(path => GroupOf(ValueAt(document, element, path)))], ValueAt(document, element, Sum));
        var groups = rows.GroupBy(row => string.Join(',', row.By.Select(Spell))).Select(same => same.ToList()).OrderBy(_ => 0);
        var byValue = Comparer<JsonElement>.Create(CompareGrouped);
        foreach (var total in sort.Concat(Group.Select(path => $"by.{path}")))
        {
            groups = groups.CreateOrderedEnumerable(same => TotalOf(same, total.TrimStart('-')), byValue, total.StartsWith('-'));
        }

        return string.Join("; ", groups.Take(limit).Select(same => new Part(KeyOf(same[0].By), same.Count, NumbersOf(same).Sum())));
    }

    public static string ReadTop(IEnumerable<JsonElement> items) => string.Join("; ", PartsOf(items));

    private JsonElement TotalOf(List<Row> rows, string total) => total.Split('.', 2) switch
    {
        ["by", var path] => rows[0].By[Group.ToList().IndexOf(path)],
        ["count"] => JsonSerializer.SerializeToElement(rows.Count),
        ["sum", _] => JsonSerializer.SerializeToElement(NumbersOf(rows).Sum()),
        _ when !NumbersOf(rows).Any() => default,
        ["min", _] => JsonSerializer.SerializeToElement(NumbersOf(rows).Min()),
        ["max", _] => JsonSerializer.SerializeToElement(NumbersOf(rows).Max()),
        _ => JsonSerializer.SerializeToElement(NumbersOf(rows).Average()),
    };

    private static IEnumerable<decimal> NumbersOf(List<Row> rows) =>
        rows.Where(row => row.Summed.ValueKind == JsonValueKind.Number).Select(row => row.Summed.GetDecimal());

    private static JsonElement GroupOf(JsonElement value) =>
        value.ValueKind is JsonValueKind.Undefined or JsonValueKind.Array or JsonValueKind.Object ? JsonElement.Parse("null") : value;

    private static string Spell(JsonElement value) =>
        value.ValueKind == JsonValueKind.Number ? Normalize(value.GetDecimal()) : JsonSerializer.Serialize(value);

    private static IEnumerable<Part> PartsOf(IEnumerable<JsonElement> items) =>
        from item in items
        let groups = FieldOf(item, "by") is { ValueKind: JsonValueKind.Object } values ? values.EnumerateObject().ToList() : []
        let sum = item.GetProperty("sum").EnumerateObject().SingleOrDefault().Value
        select new Part(
            KeyOf(groups.Select(field => field.Value)),
            item.GetProperty("count").GetInt32(),
            sum.ValueKind == JsonValueKind.Number ? sum.GetDecimal() : 0);

    private static JsonElement[] Unwind(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Undefined or JsonValueKind.Null => [],
        JsonValueKind.Array => [.. value.EnumerateArray()],
        _ => [value],
    };

    private static JsonElement ValueAt(SampleDocument document, JsonElement element, string path) => path.Split("[]") switch
    {
        [_, ""] => element,
        [_, var inElement] => FieldOf(element, inElement[1..]),
        _ => FieldOf(document.Json, path),
    };

    private static string KeyOf(IEnumerable<JsonElement> values) => string.Join(',', values.Select(value => value.ValueKind switch
    {
        JsonValueKind.Number => Normalize(value.GetDecimal()),
        JsonValueKind.String => Dice.Quote(Instant(value.GetString()!)),
        JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
        _ => "null",
    }));

    private static string Normalize(decimal number) => number.ToString("0.####", CultureInfo.InvariantCulture);

    private static string Describe(IEnumerable<Part> parts)
    {
        var groups = parts.GroupBy(part => part.Key).Select(group =>
            new Part(group.Key, group.Sum(part => part.Count), group.Sum(part => part.Sum)));
        var lines = groups.Where(group => group.Count > 0).Select(group => group.ToString());
        return string.Join("; ", lines.Order(StringComparer.Ordinal));
    }

    private sealed record Row(JsonElement[] By, JsonElement Summed);

    private sealed record Part(string Key, int Count, decimal Sum)
    {
        public override string ToString() => $"{Key}: {Count} rows, {Normalize(Sum)}";
    }
}
