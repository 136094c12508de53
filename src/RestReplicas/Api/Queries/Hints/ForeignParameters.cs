using System.Collections.Frozen;
using RestReplicas.Api.Errors;

namespace RestReplicas.Api.Queries.Hints;

/// <summary>Parameters of other APIs, and what to write here instead.</summary>
internal static class ForeignParameters
{
    private static readonly FrozenDictionary<string, string> Advice = new (string Names, string Advice)[]
    {
        ("page _page p pageNumber page_number pageToken offset _offset skip $skip start _start _end "
            + "starting_after from after continue bookmark",
            "For the following page, send a page's 'next' as cursor=…. For a numbered page, skip matches with .offset=50, with the dot."),
        ("limit page[size] page[limit]", "For more documents, read the following page: send a page's 'next' as cursor."),
        ("per_page perPage _per_page pageSize page_size $top top size _size _limit first last rows max "
            + "maxResults max_results results take num count_per_page",
            "Set the number of documents on a page with limit=50."),
        ("sort order orderBy order_by $orderby _order _sort sortBy sort_by sortOrder sort_order ordering dir "
            + "direction desc descending reverse",
            "Sort a list with sort=total, in descending order with sort=-total, and newest first with sort=-.updatedAt."),
        ("q _q query search $search s keyword keywords term text fulltext title_like",
            "Search for a part of a string with title[like]=edda, or in either of two fields with [title,author][like]=edda."),
        ("filters",
            "A filter is a parameter of its own: total[gte]=10. A client that sends all filters as one string names it .filters, "
            + "as those do that are generated from this node's /swagger/v1/generators.json."),
        ("filter $filter where _where selector and or $or not match",
            "In a URL, a filter is total[gte]=10, and all must match. POST /v1/{collection}/_find takes MongoDB's filters, with $or: "
            + """{"where": {"$or": [{"status": "open"}, {"total": {"$gte": 10}}]}}."""),
        ("fields select $select _fields field attributes columns properties only exclude omit projection view",
            "Select fields with fields=title,author in a list, or leave some out with .omit=text; "
            + "for one document, use .id=edda&fields=title."),
        ("count $count _count total $inlinecount include_count includeCount withCount with_count total_count "
            + "totalCount skipTotal count_total",
            "To count the matching documents, send the header Prefer: count=exact."),
        ("group groupBy group_by sum avg .avg aggregate distinct",
            "Groups, totals and averages are at /v1/{collection}/_summary?group=status&sum=total&.avg=total."),
        ("pretty _pretty prettyPrint indent human timings", "Responses are compact JSON: use jq to format them."),
        ("format _format output alt accept type", "Responses are always JSON."),
        ("expand _expand embed _embed populate relations include_docs joins", "Documents are always whole, and not joined with others."),
        ("startkey start_key range_start gte_id", "To start at an id, use .id[gte]=edda."),
        ("endkey end_key range_end", "To end at an id, use .id[lte]=edda."),
        ("keys ids doc_ids", "To get documents by their ids, use .id[in]=edda,njala."),
        ("key _key id _id _ID uuid", "A document's id is .id: .id=edda."),
        ("updatedAt updated_at updated lastModified last_modified modified modifiedAt modified_at changed "
            + "timestamp _updated _updatedAt _modified createdAt created_at created _created date",
            "The time of a document's last write is .updatedAt: sort=-.updatedAt, .updatedAt[gte]=2026-01-01."),
        ("version _version rev _rev revision mod_revision _etag etag", "A document's version is .version."),
        ("level linearizable freshness quorum stale", "To require fresh data, use consistency=linearizable or maxStaleness=1000."),
        ("callback jsonp", "Allow pages of other sites with Access:Origins (CORS)."),
        ("api_key apikey apiKey access_token token auth api-key", "Send the key in a header: X-Api-Key, or Authorization: Bearer."),
    }
    .SelectMany(row => row.Names.Split(' ').Select(name => KeyValuePair.Create(name, row.Advice)))
    .ToFrozenDictionary(StringComparer.Ordinal);

    /// <param name="name">The parameter's name, with or without an operator.</param>
    public static string? Find(string name) =>
        Advice.GetValueOrDefault(name)
        ?? OperatorHints.Of(name)
        ?? Advice.GetValueOrDefault(name.Split('[')[0])
        ?? OperatorHints.OfNesting(name);

    /// <summary>If the problem is a parameter of another API, adds what to write instead.</summary>
    public static Problem AddTo(Problem problem) =>
        problem.Parameter is { } name && Find(name) is { } advice ? problem with { Detail = $"{problem.Detail} {advice}" } : problem;
}
