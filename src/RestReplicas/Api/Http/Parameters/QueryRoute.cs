namespace RestReplicas.Api.Http.Parameters;

/// <summary>A route that takes its query as a JSON object in the body of a POST.</summary>
/// <param name="Name">The last segment of the route's path.</param>
/// <param name="Fields">The fields that the body may have.</param>
/// <param name="Parameters">The parameters that stay in the URL, because they say how the request is served.</param>
public sealed record QueryRoute(string Name, IReadOnlyList<QueryField> Fields, IReadOnlyList<string> Parameters)
{
    private static readonly string[] OfReads = ["consistency", "maxStaleness", "minPosition", "timeout"];
    private static readonly string[] OfWrites = ["acks", "timeout"];
    private static readonly QueryField[] Selecting = [QueryField.Where, QueryField.Filters];
    private static readonly QueryField[] Changing = [QueryField.Limit, QueryField.Cursor, QueryField.All];

    public static readonly QueryRoute Find = new(
        "_find",
        [
            .. Selecting, QueryField.Sort, QueryField.Fields, QueryField.Limit, QueryField.Cursor, QueryField.At, QueryField.Offset,
            QueryField.Omit,
        ],
        OfReads);

    public static readonly QueryRoute Aggregation = new(
        "_summary",
        [
            .. Selecting, QueryField.Group, QueryField.Sum, QueryField.Min, QueryField.Max, QueryField.Avg, QueryField.Zone,
            QueryField.Cursor, QueryField.At, QueryField.GroupSort, QueryField.GroupLimit,
        ],
        OfReads);

    public static readonly QueryRoute Validate = new("_validate", [QueryField.Schema, .. Selecting, QueryField.Cursor], OfReads);

    public static readonly QueryRoute Delete = new("_delete", [.. Selecting, .. Changing, QueryField.Declared], OfWrites);

    public static readonly QueryRoute Patch = new(
        "_patch",
        [.. Selecting, QueryField.Patch, QueryField.Expires, .. Changing, QueryField.Update, QueryField.ArrayFilters, QueryField.Declared],
        OfWrites);

    public static readonly QueryRoute Update = new(
        "_update",
        [
            QueryField.Where, QueryField.Sort, QueryField.Update, QueryField.Upsert, QueryField.Expires, QueryField.ExpiresOnInsert,
            QueryField.ArrayFilters,
        ],
        OfWrites);

    public static readonly QueryRoute Restore = new(
        "_restore", [.. Selecting, QueryField.At, QueryField.Until, QueryField.Preview, .. Changing, QueryField.Request], OfWrites)
    {
        IsBodyOptional = true,
    };

    public static readonly QueryRoute Erase = new(
        "_erase", [.. Selecting, QueryField.Preview, QueryField.ErasureCursor, QueryField.All], OfWrites);

    /// <summary>A body with the route's main field, for error messages.</summary>
    public string Example => $$"""{"{{Fields[0].Name}}": {{Fields[0].Example}}}""";

    /// <summary>Whether the query may be in the URL instead, if the body has none.</summary>
    public bool IsBodyOptional { get; private init; }
}
