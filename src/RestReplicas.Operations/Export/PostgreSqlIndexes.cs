using RestReplicas.Model.Values;
using RestReplicas.Operations.Definitions;

namespace RestReplicas.Operations.Export;

/// <summary>Translates indexes to PostgreSQL's statements. Each method returns null if PostgreSQL cannot say the same.</summary>
internal static class PostgreSqlIndexes
{
    /// <summary>Returns the index for queries. A unique index is partial, so they cannot use it.</summary>
    public static string? Plain(string table, Definition.Index index) =>
        ExpressionsOf(index) is { } expressions ? $"CREATE INDEX ON \"{table}\" ({string.Join(", ", expressions)});" : null;

    public static string? Unique(string table, string name, Definition.Index index)
    {
        var filter = index.Filter is null ? "true" : ConditionOf(JsonElement.Parse(index.Filter));
        if (ExpressionsOf(index) is not { } expressions || filter is null || index.Where is not null)
        {
            return null;
        }

        // The collation C changes only the letters A to Z. A unique index ignores missing fields, nulls and objects.
        var keys = expressions.Select(value => index.IgnoresCase ? $"(lower({value}::text COLLATE \"C\")::jsonb)" : value);
        var conditions = expressions.Select(value => $"jsonb_typeof{value} IN ('string', 'number', 'boolean')").Append(filter);
        return $"CREATE UNIQUE INDEX IF NOT EXISTS \"{name}\" ON \"{table}\" ({string.Join(", ", keys)}) "
            + $"WHERE {string.Join(" AND ", conditions)};";
    }

    private static List<string>? ExpressionsOf(Definition.Index index)
    {
        var expressions = index.Paths.Select(path => ExpressionOf(FieldPath.Parse(path, out _))).OfType<string>().ToList();
        return expressions.Count == index.Paths.Count ? expressions : null;
    }

    /// <summary>Returns the expression that queries must have to use an index on the path.</summary>
    private static string? ExpressionOf(FieldPath? path)
    {
        if (FieldPath.UpdatedAt.Equals(path))
        {
            return "updated_at";
        }

        if (path is not { IsEach: false, IsFolded: false, Names: [_, ..] })
        {
            return null;
        }

        var names = string.Join(',', path.Names.Select(name => $"\"{Escape(name)}\""));
        return $"(document #> {Literal($"{{{names}}}")})";

        static string Escape(string name) =>
            name.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);
    }

    private static string Literal(string text) => $"'{text.Replace("'", "''", StringComparison.Ordinal)}'";

    private static string? ConditionOf(JsonElement filter) => Join("AND", filter.EnumerateObject().Select(part => part.Name switch
    {
        "$and" => Join("AND", part.Value.EnumerateArray().Select(ConditionOf)),
        "$or" => Join("OR", part.Value.EnumerateArray().Select(ConditionOf)),

        // A longer path would look into arrays of objects.
        not ['$', ..] when FieldPath.Parse(part.Name, out _) is { Names: [_] } path && ExpressionOf(path) is { } field =>
            ConditionOf(field, part.Value),
        _ => null,
    }));

    private static string? ConditionOf(string field, JsonElement test) => test.ValueKind != JsonValueKind.Object
        ? IsEqual(field, test)
        : Join("AND", test.EnumerateObject().Select(each => each.Name switch
        {
            "$eq" => IsEqual(field, each.Value),
            "$ne" => Not(IsEqual(field, each.Value)),
            "$in" => IsAny(field, each.Value),
            "$nin" => Not(IsAny(field, each.Value)),
            "$exists" => $"{field} IS {(each.Value.GetRawText() is "true" or "1" ? "NOT " : "")}NULL",
            _ => null,
        }));

    private static string? IsAny(string field, JsonElement values) =>
        Join("OR", values.EnumerateArray().Select(each => IsEqual(field, each)));

    /// <summary>Like a filter, <c>@&gt;</c> matches the value itself or an element. Unlike it, it compares times as strings.</summary>
    private static string? IsEqual(string field, JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object or JsonValueKind.Array => null,
        JsonValueKind.String when value.TryGetDateTimeOffset(out _) => null,
        _ => $"coalesce({field} @> {Literal(value.GetRawText())}, {(value.ValueKind == JsonValueKind.Null ? "true" : "false")})",
    };

    private static string? Not(string? condition) => condition is null ? null : $"NOT {condition}";

    private static string? Join(string word, IEnumerable<string?> conditions) =>
        conditions.ToList() is [_, ..] all && !all.Contains(null) ? $"({string.Join($" {word} ", all)})" : null;
}
