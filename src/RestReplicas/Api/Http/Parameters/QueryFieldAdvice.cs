using System.Collections.Frozen;
using RestReplicas.Configuration.Loading;

namespace RestReplicas.Api.Http.Parameters;

/// <summary>Says what to write in place of a field that the body of a query does not take.</summary>
internal static class QueryFieldAdvice
{
    /// <summary>Fields of other APIs and of the other routes. Advice that names a field is only for the routes that take it.</summary>
    private static readonly FrozenDictionary<string, (QueryField Needed, string Advice)> Foreign =
        new (string Names, QueryField Needed, string Advice)[]
        {
            ("filter query selector match $match", QueryField.Where, "The filter is named 'where'."),
            ("ids keys", QueryField.Where, """Select ids with {"where": {".id": {"$in": ["a", "b"]}}}."""),
            ("projection select $project", QueryField.Fields, "Name the fields to return in 'fields', or the others in 'omit'."),
            ("orderBy order $sort", QueryField.Sort, """Sort with "sort": "total", or "-total" for descending order."""),
            ("skip $skip page", QueryField.Offset, "Skip matches with 'offset', or send the previous response's 'next' as 'cursor'."),
            ("offset next after", QueryField.Cursor, "To continue, send the previous response's 'next' as 'cursor'."),
            ("take top size pageSize", QueryField.Limit, "The number of documents is named 'limit'."),
            ("count", QueryField.Where, "To count, use _summary, or _find with the header Prefer: count=exact."),
            ("group sum min max avg", QueryField.Where, "Groups and totals are at _summary."),
            ("patch set $set $inc", QueryField.Update, """The changes belong in 'update': {"update": {"$set": {"status": "paid"}}}."""),
            ("upsert", QueryField.Update, "An upsert is for one document: send it to _update."),
            ("returnDocument new", QueryField.Upsert, "The response always has the document after the update."),
            ("preview dryRun", QueryField.All, "To see the documents first, send the same 'where' to _find."),
        }
        .SelectMany(row => row.Names.Split(' ').Select(name => KeyValuePair.Create(name, (row.Needed, row.Advice))))
        .ToFrozenDictionary(StringComparer.Ordinal);

    public static string Of(string name, QueryRoute route)
    {
        var names = route.Fields.Select(field => field.Name).ToList();
        var rule = $"The body of {route.Name} takes only these fields: {string.Join(", ", names)}.";
        if (route.Parameters.Contains(name))
        {
            return $"'{name}' belongs in the URL. {rule}";
        }

        if (name == "dryRun" && route.Fields.Contains(QueryField.Preview))
        {
            return $"To see the documents first, send \"preview\": true. {rule}";
        }

        if (Foreign.TryGetValue(name, out var foreign) && route.Fields.Contains(foreign.Needed))
        {
            return $"{foreign.Advice} {rule}";
        }

        if (SpellingSuggestion.Suggest(name, names, "Did you mean '{0}'?") is { Length: > 0 } spelling)
        {
            return $"{spelling} {rule}";
        }

        var isOfFind = QueryRoute.Find.Fields.Any(field => field.Name == name);
        var place = route == QueryRoute.Validate ? "Keywords belong inside 'schema'." : "Conditions on documents belong inside 'where'.";
        return isOfFind ? rule : $"{rule} {place}";
    }
}
