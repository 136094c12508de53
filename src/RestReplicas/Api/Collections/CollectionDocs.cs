using RestReplicas.Api.Documents;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Lists;
using RestReplicas.Api.OpenApi;

namespace RestReplicas.Api.Collections;

/// <summary>OpenAPI documentation of the routes of <see cref="CollectionWriteHandler"/>.</summary>
public static class CollectionDocs
{
    public static readonly ParameterDocs AllowsAll = new("all", "query", "Allows filters that select all documents.", "true");

    private static readonly ParameterDocs[] Parameters =
    [
        SharedDocs.Collection,
        SharedDocs.CommittedAcks,
        .. SharedDocs.WriteParameters[1..^1],
        new("limit", "query", "The maximum number of documents.", "100") { Range = limits => (1, limits.Documents.MaxPageSize) },
        new("cursor", "query", "'next' of the previous response. The filters must be the same.", "MS9ib29rcy9lZGRh") { Length = (1, 4096) },
    ];

    public static readonly RouteDocs Delete = new(
        "deleteDocuments",
        "Delete matching documents, or all",
        "Filters select the documents, as in a list: `author=Snorri`, `pages[lt]=100`. The documents are deleted in steps, "
        + "and each step is atomic. `all=true` empties the collection in one step, and also deletes its indexes, "
        + "unless `keep=indexes` is given. A filter that selects all documents because none has its member is refused, "
        + "unless `all=true` is also given.")
    {
        Parameters =
        [
            .. Parameters,
            // Postman would send the only allowed value by default.
            new("all", "query", "Deletes all documents of the collection in one step.", "true"),
            new("keep", "query", "With all=true: keeps the indexes.", "indexes", "indexes"),
            SharedDocs.Actor,
            ListDocs.FiltersOfChange, // last, because generated clients pass parameters by position
        ],
        Answers =
        [
            new(
                200,
                "The number deleted. If 'next' is not null, the timeout or the limit was reached: "
                + "repeat the request with 'next' as cursor.",
                """{"deleted":118,"next":null}""",
                typeof(SelectionBody)),
        ],
        Headers = [SharedDocs.AtHeader with { On = [200] }, SharedDocs.UntilHeader with { On = [200] }],
        Problems = [.. SharedDocs.WriteProblems],
    };

    public static readonly RouteDocs Patch = new(
        "patchDocuments",
        "Patch matching documents",
        "Filters select the documents, as in a list. They are patched in steps, and each step is atomic. "
        + "Documents that the patch does not fit stay unchanged. A filter that selects all documents because none has its member is "
        + "refused, unless the patch sets that member or `all=true` is also given.")
    {
        Parameters = [.. Parameters, SharedDocs.BodyCoding, AllowsAll, SharedDocs.Actor, ListDocs.FiltersOfChange],
        Bodies = DocumentDocs.Patch.Bodies,
        Answers =
        [
            new(200, "The numbers of patched and of unfit documents. If 'next' is not null, repeat the request with 'next' as cursor.",
                """{"patched":118,"unfit":0,"next":null}""", typeof(SelectionBody)),
        ],
        Headers = [SharedDocs.AtHeader with { On = [200] }, SharedDocs.UntilHeader with { On = [200] }, .. DocumentDocs.Patch.Headers],
        Problems =
        [
            .. SharedDocs.WriteProblems,
            Problems.InvalidPatch(new("'op' is one of: add, remove, replace, move, copy, test.", 8, "/0/op")),
            .. SharedDocs.BodyProblems[1..],
        ],
    };
}
