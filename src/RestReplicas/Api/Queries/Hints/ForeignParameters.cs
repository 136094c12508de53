using System.Collections.Frozen;
using RestReplicas.Api.Errors;

namespace RestReplicas.Api.Queries.Hints;

/// <summary>Parameters of other APIs, and what to write here instead. Most of them are valid as filters.</summary>
internal static class ForeignParameters
{
    private const string TopGroups = "For the largest groups, write .sort=-count&.limit=10.";
    private const string Numbers = "Name the numbers with sum=price, min=price, max=price or .avg=price.";
    private const string AtSummary = "Groups, totals and averages are at /v1/{collection}/_summary?group=status&sum=total&.avg=total.";

    private static readonly FrozenDictionary<string, Advice> ByName = new Advice[]
    {
        new("page pageNumber pageToken offset skip start startingAfter from after continue bookmark",
            "For a numbered page, give the number of matches to skip, as in .offset=50, with the dot. "
            + "For the following page, send a page's 'next' as cursor=….",
            $"For the following groups, send the response's 'next' as cursor=…. {TopGroups}"),
        new("limit perPage pageSize page[size] page[limit] top size first rows maxResults take",
            "Set the number of documents on a page with limit=50. For more documents, send a page's 'next' as cursor=….",
            TopGroups),
        new("sort order orderBy sortBy sortOrder ordering dir direction desc descending reverse",
            "Sort a list with sort=total, in descending order with sort=-total, and newest first with sort=-.updatedAt.",
            TopGroups),
        new("fields field select attributes columns projection",
            "Select fields with fields=title,author in a list; for one document, ask the list for .id=edda&fields=title.",
            Numbers),
        new("omit exclude excludes without", "Leave fields out of a list with .omit=text, with the dot.", Numbers),
        new("count inlineCount includeCount withCount totalCount",
            "To count the matching documents, send the header Prefer: count=exact.",
            "Every group has 'count', without a parameter."),
        new("group groups groupBy by apply distinct", AtSummary, "To group, write group=status, or group=at[week],status."),
        new("sum min max avg .avg average mean aggregate agg metrics", AtSummary, Numbers),
        new("having", AtSummary, $"Filters select documents, not groups. {TopGroups}"),
        new("interval bucket granularity period", null, "To group times, write group=at[week]. There are also hour, day, month and year."),
        new("tz zone timeZone utcOffset", null, "For the days of a zone, write group=at[day]&.zone=Europe/Berlin, with the dot."),
        new("maxTimeMS timeoutMs timeLimit statementTimeout", "Give a query more time with timeout=30000, in milliseconds."),
        new("q query search keyword keywords fulltext",
            "Search for a part of a string with title[like]=edda, or in either of two fields with [title,author][like]=edda."),
        new("filters",
            "A filter is a parameter of its own: total[gte]=10. A client that sends all filters as one string names it .filters, "
            + "as those do that are generated from this node's /swagger/v1/generators.json."),
        new("filter where selector and or not match",
            "In a URL, a filter is total[gte]=10, and all must match. A POST to _find or _summary takes MongoDB's filters, with $or: "
            + """{"where": {"$or": [{"status": "open"}, {"total": {"$gte": 10}}]}}."""),
        new("startKey endKey", "For a range of ids, use .id[gte]=edda&.id[lte]=njala."),
        new("keys ids docIds", "To get documents by their ids, use .id[in]=edda,njala."),
        new("pretty prettyPrint indent format", "Responses are compact JSON: use jq to format them."),
        new("expand embed populate", "Documents are not joined with others."),
        new("linearizable freshness quorum stale", "To require fresh data, use consistency=linearizable or maxStaleness=1000."),
        new("callback jsonp", "Allow pages of other sites with Access:Origins (CORS)."),
        new("apiKey accessToken token auth", "Send the key in a header: Authorization: Bearer, or X-Api-Key."),
    }
    .SelectMany(advice => advice.Names.Split(' ').Select(name => KeyValuePair.Create(Spelling.PlainName(name), advice)))
    .ToFrozenDictionary(StringComparer.Ordinal);

    /// <param name="name">The parameter's name, with or without an operator.</param>
    public static string? ForList(string name) => OperatorHints.Of(name) ?? Find(name)?.InList ?? OperatorHints.OfNesting(name);

    public static string? ForAggregation(string name) =>
        OperatorHints.Of(name) ?? Find(name.TrimStart('.'))?.InAggregation ?? OperatorHints.OfNesting(name);

    /// <summary>If the problem is a parameter of another API, adds what to write instead.</summary>
    public static Problem AddTo(Problem problem) => AddTo(problem, ForList);

    public static Problem AddTo(Problem problem, Func<string, string?> advise) =>
        problem.Parameter is { } name && advise(name) is { } advice ? problem with { Detail = $"{problem.Detail} {advice}" } : problem;

    private static Advice? Find(string name)
    {
        var plain = Spelling.PlainName(name.TrimStart('$'));
        var isFilter = OperatorHints.IsOwn(name) && name.Replace("[]", "", StringComparison.Ordinal).Count('[') == 1; // not where[a][eq]
        return isFilter ? null : ByName.GetValueOrDefault(plain) ?? ByName.GetValueOrDefault(plain.Split('[')[0]);
    }

    /// <param name="Names">Each name stands for all its styles: <c>orderBy</c>, <c>order_by</c>, <c>$orderby</c>.</param>
    private sealed record Advice(string Names, string? InList, string InAggregation)
    {
        public Advice(string names, string inBoth)
            : this(names, inBoth, inBoth)
        {
        }
    }
}
