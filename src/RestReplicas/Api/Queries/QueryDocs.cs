using RestReplicas.Api.Errors;
using RestReplicas.Api.Limits;
using RestReplicas.Api.OpenApi;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Api.Queries.Requests;
using static RestReplicas.Api.OpenApi.SharedDocs;

namespace RestReplicas.Api.Queries;

/// <summary>OpenAPI documentation of the lists of documents.</summary>
public static class QueryDocs
{
    private static readonly DocumentQuery SortedQuery =
        new("books", [], new([new(FieldPath.Parse("pages", out _)!, Descending: false)]), null) { Limits = new(100, null, null) };

    internal static readonly Problem Stopped =
        Problems.NeedsIndex($"{StopHints.Of("The search was not finished", QueryStop.Time)} {StopHints.InParts}", QueryStop.Time);

    internal static readonly HeaderDocs Cost =
        new(
            "Server-Timing",
            "The page's cost on this node: milliseconds, documents read, and the index used. A count has an entry of its own.",
            "list;dur=0.4;desc=\"100 documents read, without an index\"");

    /// <summary>The parameters of all reads, with what the timeout means for a query.</summary>
    internal static readonly ParameterDocs[] TimedParameters =
    [
        .. ReadParameters.Select(parameter => parameter.Name != "timeout" ? parameter : parameter with
        {
            Description = "The milliseconds that the query may run. By default, it has 5 seconds (Reads:TimeLimit).",
        }),
    ];

    internal static readonly ParameterDocs Filters = new(
        "filters",
        "query",
        $"All other parameters are filters: path=value or path[operator]=value. The operators are {UrlFilter.Operators}. "
        + "Up to 16 filters, which must all match; but eq or in, repeated for one path, matches any of the values. "
        + "A value that is a number, true, false or null matches both that value and the same "
        + "string, but with gt, gte, lt and lte only the value. A value in double quotes is a string. "
        + ".id, .version and .updatedAt are paths, too; .valid=false finds the documents that do not fit the collection's schema. "
        + "A field with the name of a parameter needs an operator: limit[eq]=5.",
        """{"customer.country[in]":"IS,NO","total[gte]":"10"}""")
    { IsOpen = true, Prefilled = """{"pages[gte]":"100"}""" };

    /// <summary>The filters of a request that changes the documents. Tools send the example as it is, so it selects none.</summary>
    internal static readonly ParameterDocs FiltersOfChange = Filters with { Prefilled = """{".updatedAt[lt]":"2000-01-01"}""" };

    public static readonly RouteDocs List = new(
        "listDocuments",
        "Query documents: filter, sort and page",
        "Sorted by id, or as `sort` says. Documents that do not change meanwhile are returned exactly once. "
        + "Continue as long as there is a 'next'. A search that cannot fill its first page in time gets 422.")
    {
        Parameters =
        [
            Collection,
            new("limit", "query", "The maximum number of documents. A page of large ones may have fewer.", "100")
            {
                Range = limits => (1, limits.Documents.MaxPageSize),
            },
            new("cursor", "query", "'next' of the previous page. The filters and the sort must be the same.", "3vqtfXWNI34CAAJvMg")
            {
                Length = (1, 4096),
            },
            new("sort",
            "query",
            "Up to 4 paths into the document, separated by commas; '-' before a path sorts it in descending order. "
            + "Newest first: -.updatedAt. "
                + @"Missing values sort first, then null, false, true, numbers, strings, arrays, objects; equal values are sorted by id. "
                + @"A \ escapes the next character of a name.", "-total,customer.name"),
            new(
                "fields",
                "query",
                "Up to 32 paths, separated by commas. Only these fields of each document are returned.",
                "title,customer.name"),
            Filters,
            PreferPartial with
            {
                Description = $"count=exact adds the total number of matching documents. {PreferPartial.Description}",
                Example = "count=exact",
            },
            .. TimedParameters, AcceptEncoding, At, // new ones come last, because generated clients pass parameters by position
            new(".offset", "query", "The number of matches to skip, for a numbered page. A cursor already includes it.", "40")
            {
                Range = _ => (0, QueryRequest.MaxOffset),
            },
            new(".omit", "query", "Up to 32 paths, separated by commas. All other fields of each document are returned.", "text"),
        ],
        Responses =
        [
            new(
                200,
                "The page, which is empty if no documents were found.",
                """{"items":[{"id":"edda","version":"7.48213","updatedAt":"2026-11-21T20:00:00.000Z","document":"""
                + """{"title":"Edda","pages":300}}],"next":"3vqtfXWNI34CAAJvMg"}""",
                typeof(PageBody),
                new HeaderDocs("Link", "The next page, if there is one.", "</v1/books?cursor=3vqtfXWNI34CAAJvMg>; rel=\"next\""),
                new HeaderDocs("Preference-Applied", "Sent if Prefer asked for the count, and the count is exact.", "count=exact"),
                new HeaderDocs("X-Total-Count", "The same count as in the body.", "1204"),
                ContentEncodingHeader),
        ],
        Headers =
        [
            Vary with { On = [200, 406] }, AtHeader with { On = [200, 422] },
            Cost with { On = [200, 406, 422, 429] },
        ],
        Problems =
        [
            .. ReadProblems,
            .. HistoryProblems,
            NoRestorePoint,
            Problems.NoCoding(),
            ResourceLimit.Example(Resource.Lists),
            IndexAdvice.For(SortedQuery, new(Building: null, new(Rows: 0, Index: null)), new([])),
        ],
    };

    public static readonly RouteDocs Find = List with
    {
        Id = "findDocuments",
        Summary = "Query documents in JSON",
        Description = "Responds as a list does, and is a read: any node responds, and it can be repeated. "
            + "As long as a page has a 'next', send the same query with it as 'cursor'.",
        Parameters = [Collection, List.Parameters.Single(p => p.Name == "Prefer"), .. TimedParameters, AcceptEncoding, BodyCoding],
        Bodies =
        [
            Query(typeof(FindQuery), """{"where":{"$or":[{"pages":null},{"pages":{"$gte":100}}]},"sort":["title"],"limit":20}"""),
        ],
        Responses =
            [.. List.Responses.Select(answer => answer with { Headers = [.. answer.Headers.Where(header => header.Name != "Link")] })],
        Problems = [.. List.Problems, .. QueryProblems],
    };
}

/// <summary>A query for a page of documents.</summary>
/// <param name="Where">The filter, in MongoDB's language.</param>
/// <param name="Filters">Filters that must hold too, written as in a URL: <c>author=Snorri</c>.</param>
/// <param name="Sort">Up to 4 paths; '-' before a path sorts it in descending order.</param>
/// <param name="Fields">Up to 32 paths. Only these fields of each document are returned.</param>
/// <param name="Limit">The maximum number of documents.</param>
/// <param name="Cursor">'next' of the previous page. The filter and the sort must be the same.</param>
/// <param name="At">A time, or the position in a Replica-At header, to read the history.</param>
/// <param name="Offset">The number of matches to skip, up to 10,000. A cursor already includes it.</param>
/// <param name="Omit">Up to 32 paths. All other fields of each document are returned.</param>
public sealed record FindQuery(
    object? Where = null,
    string? Filters = null,
    IReadOnlyList<string>? Sort = null,
    IReadOnlyList<string>? Fields = null,
    int? Limit = null,
    string? Cursor = null,
    string? At = null,
    int? Offset = null,
    IReadOnlyList<string>? Omit = null);
