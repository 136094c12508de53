namespace RestReplicas.Api.Http.Parameters;

/// <summary>A field of a query in JSON.</summary>
/// <param name="Example">A valid value in JSON, for error messages.</param>
public sealed record QueryField(string Name, QueryFieldType Type, string Example)
{
    public static readonly QueryField
        Where = new("where", QueryFieldType.Filter, """{"total": {"$gte": 10}}"""),
        Filters = new("filters", QueryFieldType.Text, "\"total[gte]=10\"") { Parameter = ".filters" },
        Sort = new("sort", QueryFieldType.Paths, """["-total", "customer.name"]"""),
        Fields = new("fields", QueryFieldType.Paths, """["title", "customer.name"]"""),
        Limit = new("limit", QueryFieldType.Number, "20"),
        Offset = new("offset", QueryFieldType.Number, "40") { Parameter = ".offset" },
        Omit = new("omit", QueryFieldType.Paths, """["text"]""") { Parameter = ".omit" },
        GroupSort = new("sort", QueryFieldType.Paths, """["-sum.total"]""") { Parameter = ".sort" },
        GroupLimit = new("limit", QueryFieldType.Number, "10") { Parameter = ".limit" },
        Cursor = new("cursor", QueryFieldType.Text, "\"3vqtfXWNI34CAAJvMg\""),
        ErasureCursor = Cursor with { Parameter = ".cursor" },
        At = new("at", QueryFieldType.Text, "\"2026-12-22T18:27\"") { Parameter = ".at" },
        Until = new("until", QueryFieldType.Text, "\"2026-12-22T18:29\"") { Parameter = ".until" },
        Request = new("request", QueryFieldType.Text, "\"s7.48213\"") { Parameter = ".request" },
        Group = new("group", QueryFieldType.Paths, """["date[month]", "status"]"""),
        Sum = new("sum", QueryFieldType.Paths, """["price"]"""),
        Min = new("min", QueryFieldType.Paths, """["price"]"""),
        Max = new("max", QueryFieldType.Paths, """["price"]"""),
        Avg = new("avg", QueryFieldType.Paths, """["price"]""") { Parameter = ".avg" },
        Zone = new("zone", QueryFieldType.Text, "\"Europe/Berlin\"") { Parameter = ".zone" },
        Patch = new("patch", QueryFieldType.Patch, """{"status": "paid"}"""),
        Update = new("update", QueryFieldType.Update, """{"$set": {"status": "paid"}}"""),
        ArrayFilters = new("arrayFilters", QueryFieldType.ArrayFilters, """[{"line.count": {"$gt": 1}}]"""),
        Schema = new("schema", QueryFieldType.Schema, """{"required": ["title"]}"""),
        Expires = new("expires", QueryFieldType.Text, "\"12h\""),
        ExpiresOnInsert = new("expiresOnInsert", QueryFieldType.Text, "\"12h\""),
        Upsert = new("upsert", QueryFieldType.Flag, "true"),
        Preview = new("preview", QueryFieldType.Flag, "true"),
        Declared = new("declared", QueryFieldType.Paths, """["deletedAt"]""") { Parameter = ".declared" },
        All = new("all", QueryFieldType.Flag, "true");

    /// <summary>The name under which handlers read the field. It is the name that the parameter has in a URL.</summary>
    public string Parameter { get; private init; } = Name;

    /// <summary>The message for a value of another type.</summary>
    public string Rule => $"'{Name}' is {TypeInWords}, such as {Example}.";

    private string TypeInWords => Type switch
    {
        QueryFieldType.Text => "a string",
        QueryFieldType.Number => "a whole number",
        QueryFieldType.Flag => "a Boolean",
        QueryFieldType.Paths => "an array of paths or a string of paths with commas",
        QueryFieldType.Filter => "an object of conditions",
        QueryFieldType.Update => "an object of operators",
        QueryFieldType.ArrayFilters => "an array of filters",
        QueryFieldType.Schema => "an object (a JSON Schema)",
        _ => "an object (a merge patch) or an array (a JSON Patch)",
    };

    public bool Takes(JsonValueKind kind) => Type switch
    {
        QueryFieldType.Text => kind is JsonValueKind.String,
        QueryFieldType.Number => kind is JsonValueKind.Number,
        QueryFieldType.Flag => kind is JsonValueKind.True or JsonValueKind.False,
        QueryFieldType.ArrayFilters => kind is JsonValueKind.Array,
        QueryFieldType.Paths => kind is JsonValueKind.Array or JsonValueKind.String,
        QueryFieldType.Filter or QueryFieldType.Update or QueryFieldType.Schema => kind is JsonValueKind.Object,
        _ => kind is JsonValueKind.Object or JsonValueKind.Array,
    };
}

public enum QueryFieldType
{
    Text,
    Number,
    Flag,
    Paths,
    Filter,
    Patch,
    Update,
    ArrayFilters,
    Schema,
}
