using RestReplicas.Api.BulkChanges;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.OpenApi;
using RestReplicas.Api.Queries;

namespace RestReplicas.Api.Erasures;

/// <summary>OpenAPI documentation of the route of <see cref="ErasureHandler"/>.</summary>
public static class ErasureDocs
{
    public static readonly RouteDocs Post = new(
        "eraseVersions",
        "Erase the history of matching documents",
        "Erases all earlier versions of each document that has a matching version on any node, also of deleted documents. "
        + "Current documents stay, so delete them first. This cannot be undone: try it with `preview`.")
    {
        Scope = SharedDocs.ReadAndWrite,
        Parameters =
        [
            .. BulkChangeDocs.DeleteWhere.Parameters.Where(each => each != SharedDocs.Actor && each.Name != IdempotencyKeyHeader.Name),
            SharedDocs.WriteParameters.Single(each => each.Name == IdempotencyKeyHeader.Name) with
            {
                Description = "A retry with the same key continues an unfinished erasure. After its end, a retry begins again.",
            },
        ],
        Bodies = [SharedDocs.Query(typeof(EraseQuery), $$"""{"preview":true,{{BulkChangeDocs.WhereOfChange}}}""")],
        Responses =
        [
            new(
                200,
                "The erasure is finished, unless you have asked for parts: then follow 'next', and check that 'unsearched' is empty.",
                """{"erased":40,"current":0,"unsearched":[],"next":null}""",
                typeof(ErasureBody)),
        ],
        Problems =
        [
            .. SharedDocs.UnconditionalProblems.Where(problem => problem.Status != StatusCodes.Status422UnprocessableEntity),
            Unfinished(byKey: true),
            UnkeyedChanges.WithoutKey(Unfinished(byKey: false)),
            QueryDocs.Stopped,
            .. SharedDocs.QueryProblems,
        ],
    };

    private static Problem Unfinished(bool byKey) => ErasureRequest.Unfinished(
        $"{BulkChangeProblems.OutOfTime} {BulkChangeProblems.HowToContinue(byKey)}",
        new ErasureBody(40, 0, Unsearched: [], "3vqtfXWNI34CAAJvMg"));
}

/// <summary>The documents whose history is erased. One version must match all filters.</summary>
/// <param name="Where">The filter, in MongoDB's language.</param>
/// <param name="Filters">Filters that must hold too, written as in a URL: <c>author=Snorri</c>.</param>
/// <param name="Preview">Only lists the ids of the documents.</param>
/// <param name="Cursor">'next' of the previous response. The filter must be the same.</param>
/// <param name="All">Confirms that the filter may select all documents.</param>
public sealed record EraseQuery(
    object? Where = null, string? Filters = null, bool? Preview = null, string? Cursor = null, bool? All = null);
