using RestReplicas.Api.Errors;
using RestReplicas.Api.Limits;
using RestReplicas.Api.OpenApi;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Api.Queries.Requests;
using static RestReplicas.Api.OpenApi.SharedDocs;

namespace RestReplicas.Api.Queries;

/// <summary>OpenAPI documentation of <see cref="AggregationHandler"/>.</summary>
public static class AggregationDocs
{
    public static readonly RouteDocs Get = new(
        "getSummary",
        "Aggregate documents",
        "Counts the matching documents by group, with sums, averages, minima and maxima of their numbers. "
        + "Decimals are added exactly. The totals cover all matching documents, or the request gets 422.")
    {
        Parameters =
        [
            Collection,
            new(
                "group",
                "query",
                "Up to 3 paths to group by; by default there is one group. Times can be grouped by year, month, week, day or hour.",
                "date[month],status"),
            new(
                ".zone",
                "query",
                "The time zone whose periods group the times that have an offset: a name from the tz database, or +05:30. "
                + "Times without an offset are grouped by their string. The bounds of ranges are in the zone, unless they have an offset.",
                "Europe/Berlin"),
            new("sum", "query", "Up to 8 paths of numbers to add up.", "pages") { Prefilled = "\"pages\"" },
            new("min", "query", "Up to 8 paths of numbers. The minimum of each is returned.", "price"),
            new("max", "query", "Up to 8 paths of numbers. The maximum of each is returned.", "price"),
            new(
                ".avg",
                "query",
                "Up to 8 paths of numbers. The average of each is returned in 'avg', and its sum in 'sum'. A part has no 'avg': "
                + "add up the parts, and divide 'sum' by 'count' minus 'skipped'.",
                "price"),
            new("cursor", "query", "'next' of the previous part. The other parameters must be the same.", "3vqtfXWNI34CAAJvMg")
            {
                Length = (1, 4096),
            },
            QueryDocs.Filters,
            .. QueryDocs.TimedParameters, At,
            new(".sort", "query", "Up to 4 fields of the groups: count, sum.price, avg.price, by.status. '-' means descending.", "-count"),
            new(".limit", "query", "The number of groups. With a sort or a limit, the answer never comes in parts.", "10")
            {
                Range = limits => (1, limits.Documents.MaxPageSize),
            },
            PreferPartial,
        ],
        Responses =
        [
            new(
                200,
                "The groups, by default in the order of their values. Missing fields, null, arrays and objects form the group null. "
                + "'skipped' counts the documents that have no number at a path, or one with more than 400 digits "
                + "before or after the point. "
                + "'hint' may say why there are no groups or numbers.",
                """{"items":[{"by":{},"count":2,"sum":{"pages":550}}],"next":null}""",
                typeof(AggregationBody)),
        ],
        Headers = [QueryDocs.Cost with { On = [200, 422, 429] }, AtHeader with { On = [200, 422] }],
        Problems =
        [
            .. ReadProblems,
            .. HistoryProblems,
            NoRestorePoint,
            ResourceLimit.Example(Resource.Lists),
            Problems.NeedsIndex($"{StopHints.Of("The totals are unknown", QueryStop.Time)} {StopHints.SumsInParts}", QueryStop.Time),
        ],
    };

    public static readonly RouteDocs Post = Get with
    {
        Id = "summarizeDocuments",
        Summary = "Aggregate the documents that match a query in JSON",
        Description = $"{Get.Description} This is a read: any node responds, and it can be repeated.",
        Parameters = [Collection, .. QueryDocs.TimedParameters, BodyCoding, PreferPartial],
        Bodies = [Query(typeof(AggregationQuery), """{"where":{"pages":{"$gte":100}},"group":["author"],"avg":["pages"]}""")],
        Responses =
        [
            Get.Responses[0] with
            {
                Example = """{"items":[{"by":{"author":"Snorri"},"count":2,"sum":{"pages":550},"avg":{"pages":275}}],"next":null}""",
            },
        ],
        Problems = [.. Get.Problems, .. QueryProblems],
    };
}

/// <summary>A query for an aggregation.</summary>
/// <param name="Where">The filter, in MongoDB's language.</param>
/// <param name="Filters">Filters that must hold too, written as in a URL: <c>author=Snorri</c>.</param>
/// <param name="Group">Up to 3 paths to group by. Times can be grouped by year, month, week, day or hour: <c>date[month]</c>.</param>
/// <param name="Sum">Up to 8 paths of numbers to add up.</param>
/// <param name="Min">Up to 8 paths of numbers. The minimum of each is returned.</param>
/// <param name="Max">Up to 8 paths of numbers. The maximum of each is returned.</param>
/// <param name="Avg">Up to 8 paths of numbers. The average of each is returned in 'avg', and its sum in 'sum'.</param>
/// <param name="Zone">The time zone of the groups, and of bounds without an offset: a name from the tz database, or +05:30.</param>
/// <param name="Cursor">'next' of the previous page. The other fields must be the same.</param>
/// <param name="At">A time, or the position in a Replica-At header, to read the history.</param>
/// <param name="Sort">Up to 4 fields of the groups, such as <c>-count</c> or <c>-sum.price</c>.</param>
/// <param name="Limit">The number of groups. With a sort or a limit, the answer never comes in parts.</param>
public sealed record AggregationQuery(
    object? Where = null,
    string? Filters = null,
    IReadOnlyList<string>? Group = null,
    IReadOnlyList<string>? Sum = null,
    IReadOnlyList<string>? Min = null,
    IReadOnlyList<string>? Max = null,
    IReadOnlyList<string>? Avg = null,
    string? Zone = null,
    string? Cursor = null,
    string? At = null,
    IReadOnlyList<string>? Sort = null,
    int? Limit = null);
