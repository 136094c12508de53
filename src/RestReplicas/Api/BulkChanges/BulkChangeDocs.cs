using RestReplicas.Api.Documents;
using RestReplicas.Api.Errors;
using RestReplicas.Api.OpenApi;
using RestReplicas.Api.Queries;
using RestReplicas.Api.Queries.Requests;

namespace RestReplicas.Api.BulkChanges;

/// <summary>OpenAPI documentation of the routes of <see cref="BulkChangeHandler"/>.</summary>
public static class BulkChangeDocs
{
    public static readonly ParameterDocs AllowsAll = new("all", "query", "Confirms filters that the guard refuses.", "true");

    /// <summary>The filter in examples of changes. Tools send an example as it is, so it selects no document.</summary>
    internal const string WhereOfChange = """ "where":{".updatedAt":{"$lt":"2000-01-01T00:00:00Z"}}""";

    private static readonly BulkChangeBody Part = new() { Deleted = 61_200, Next = "3vqtfXWNI34CAAJvMg" };

    /// <summary>The problems of all changes that work in steps.</summary>
    internal static readonly Problem[] StepProblems =
    [
        .. SharedDocs.WriteProblems,
        BulkChangeProblems.Unfinished(BulkChangeProblems.OutOfTime, Part, continuesByKey: true),
        UnkeyedChanges.WithoutKey(BulkChangeProblems.Unfinished(BulkChangeProblems.OutOfTime, Part, continuesByKey: false)),
        UnkeyedChanges.WithoutKey(BulkChangeProblems.UnknownStep(name: null, isRepeatable: false)),
        Problems.CursorExpired(),
    ];

    private static readonly ParameterDocs[] Serving =
        [SharedDocs.Collection, SharedDocs.CommittedAcks, .. SharedDocs.WriteParameters[1..^1]];

    private static readonly ParameterDocs[] Parameters =
    [
        .. Serving,
        new("limit", "query", "The maximum number of documents.", "100") { Range = limits => (1, limits.Documents.MaxPageSize) },
        new("cursor", "query", "'next' of the previous response. The filters must be the same.", "3vqtfXWNI34CAAJvMg")
        {
            Length = (1, 4096),
        },
    ];

    public static readonly RouteDocs Delete = new(
        "deleteDocuments",
        "Delete matching documents, or all",
        "Filters select the documents, as in a list: `author=Snorri`, `pages[lt]=100`. The documents are deleted in steps, "
        + "and each step is atomic. A filter that seems mistaken is refused, unless `all=true` confirms it. "
        + "Without filters, `all=true` empties the collection in one step. Indexes are kept.")
    {
        Scope = "write (and read, if the request has filters)",
        Parameters =
        [
            .. Parameters,
            // Postman would send the only allowed value by default.
            new("all", "query", "Confirms the filters. Without any, it deletes all documents in one step.", "true"),
            new("keep", "query", "Has no effect: indexes are always kept.", "indexes", "indexes"),
            SharedDocs.Actor,
            QueryDocs.FiltersOfChange, // new ones come last, because generated clients pass parameters by position
            SharedDocs.PreferPartial,
        ],
        Responses =
        [
            new(
                200,
                "The number deleted. 'next' is null, unless you have asked for parts: with limit, cursor or Prefer: partial.",
                """{"deleted":118,"next":null}""",
                typeof(BulkChangeBody)),
        ],
        Headers =
        [
            SharedDocs.AtHeader with { On = [200, 409, 504] },
            SharedDocs.UntilHeader with { On = [200, 409, 504] },
            SharedDocs.RequestHeader with { On = [200, 409, 504] },
            QueryDocs.Cost with { On = [200, 409, 504] },
        ],
        Problems = StepProblems,
    };

    public static readonly RouteDocs Patch = new(
        "patchDocuments",
        "Patch matching documents",
        "Filters select the documents, as in a list. They are patched in steps, and each step is atomic. "
        + "Documents that the patch does not fit stay unchanged, and the status is then 409. A filter that seems mistaken is refused, "
        + "unless `all=true` confirms it.")
    {
        Scope = SharedDocs.ReadAndWrite,
        Parameters =
            [.. Parameters, SharedDocs.BodyCoding, AllowsAll, SharedDocs.Actor, QueryDocs.FiltersOfChange, SharedDocs.PreferPartial],
        Bodies = DocumentDocs.Patch.Bodies,
        Responses =
        [
            new(200, "The number patched. 'unfit' is 0 and 'next' is null, unless you have asked for parts.",
                """{"patched":118,"unfit":0,"next":null}""", typeof(BulkChangeBody)),
        ],
        Headers = [.. Delete.Headers, .. DocumentDocs.Patch.Headers],
        Problems =
        [
            .. StepProblems,
            BulkChangeProblems.Incomplete(leftOut: 2, new BulkChangeBody { Patched = 116, Unfit = 2 }),
            Problems.InvalidPatch(new("'op' is one of: add, remove, replace, move, copy, test, increment, fill.", 8, "/0/op")),
            .. SharedDocs.BodyProblems[1..],
        ],
    };

    public static readonly RouteDocs DeleteWhere = Delete with
    {
        Id = "deleteDocumentsWhere",
        Summary = "Delete the documents that match a query in JSON",
        Description = "The documents are deleted in steps, and each step is atomic. Indexes are kept. "
            + "Without a filter, or with one that holds only because no stored value is of its kind, the body needs `\"all\": true`.",
        Scope = SharedDocs.ReadAndWrite,
        Parameters = [.. Serving, SharedDocs.BodyCoding, SharedDocs.Actor, SharedDocs.PreferPartial],
        Bodies = [SharedDocs.Query(typeof(DeleteQuery), $"{{{WhereOfChange}}}")],
        Problems = [.. Delete.Problems, .. SharedDocs.QueryProblems],
    };

    public static readonly RouteDocs PatchWhere = Patch with
    {
        Id = "patchDocumentsWhere",
        Summary = "Patch the documents that match a query in JSON",
        Description = "The documents are patched in steps, and each step is atomic. Documents that the patch does not fit stay unchanged, "
            + "and the status is then 409. "
            + "Without a filter, or with one that holds only because no stored value is of its kind, the body needs `\"all\": true`.",
        Parameters = DeleteWhere.Parameters,
        Bodies = [SharedDocs.Query(typeof(PatchQuery), $$"""{"patch":{"archived":true},{{WhereOfChange}}}""")],
        Headers = Delete.Headers,
        Problems = [.. Patch.Problems.Where(problem => problem.Status is not (413 or 415)), .. SharedDocs.QueryProblems],
    };
}

/// <summary>The documents to delete.</summary>
/// <param name="Where">The filter, in MongoDB's language.</param>
/// <param name="Filters">Filters that must hold too, written as in a URL: <c>author=Snorri</c>.</param>
/// <param name="Limit">The maximum number of documents.</param>
/// <param name="Cursor">'next' of the previous response. The filter must be the same.</param>
/// <param name="All">Confirms that all documents may be selected, by a filter or because there is none.</param>
/// <param name="Declared">Fields that are no typing errors. Beside a condition that narrows, they may be missing everywhere.</param>
public sealed record DeleteQuery(
    object? Where = null,
    string? Filters = null,
    int? Limit = null,
    string? Cursor = null,
    bool? All = null,
    IReadOnlyList<string>? Declared = null);

/// <summary>The documents to patch, and either a patch or an update.</summary>
/// <param name="Patch">An object is merged (RFC 7396), an array is a JSON Patch (RFC 6902), also with increment.</param>
/// <param name="Where">The filter, in MongoDB's language.</param>
/// <param name="Filters">Filters that must hold too, written as in a URL: <c>author=Snorri</c>.</param>
/// <param name="Expires">When the patched documents expire, like the parameter of PUT. By default each keeps its expiry.</param>
/// <param name="Limit">The maximum number of documents.</param>
/// <param name="Cursor">'next' of the previous response. The filter must be the same.</param>
/// <param name="All">Confirms that all documents may be selected, by a filter or because there is none.</param>
/// <param name="Update">In place of 'patch': operators in MongoDB's language, such as $set, $inc, $push and $pull.</param>
/// <param name="ArrayFilters">For an update: the elements that each $[name] in its paths stands for.</param>
/// <param name="Declared">Fields that are no typing errors. Beside a condition that narrows, they may be missing everywhere.</param>
public sealed record PatchQuery(
    JsonElement? Patch = null,
    object? Where = null,
    string? Filters = null,
    string? Expires = null,
    int? Limit = null,
    string? Cursor = null,
    bool? All = null,
    object? Update = null,
    IReadOnlyList<object>? ArrayFilters = null,
    IReadOnlyList<string>? Declared = null);
