using RestReplicas.Api.BulkChanges;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Limits;
using RestReplicas.Api.OpenApi;
using RestReplicas.Api.Queries;
using RestReplicas.Api.Queries.Requests;
using static RestReplicas.Api.OpenApi.SharedDocs;

namespace RestReplicas.Api.History;

/// <summary>OpenAPI documentation of reading and restoring the history.</summary>
public static class HistoryDocs
{
    public static readonly RouteDocs Versions = new(
        "listVersions",
        "List the versions of a document",
        "The stored versions, the newest first, also of a deleted document. "
        + "'until' is the time when a version was replaced or deleted; null for the present one.")
    {
        Parameters =
        [
            Collection, Id,
            new("limit", "query", "The maximum number of versions.", "100") { Range = limits => (1, limits.Documents.MaxPageSize) },
            new("cursor", "query", "The position at which to continue: 'next' of the previous page.", "3vqtfXWNI34CAAJvMg")
            {
                Length = (1, 4096),
            },
            .. ReadParameters, AcceptEncoding, PreferPartial,
        ],
        Responses =
        [
            new(
                200,
                "The versions; an empty list if none is stored for this id.",
                """{"items":[{"version":"7.48213","updatedAt":"2026-12-22T18:20:00.000Z","until":null"""
                + ""","document":{"title":"Edda","pages":300}}],"next":null}""",
                typeof(VersionsBody),
                new HeaderDocs(
                    "Link", "The next page, if there is one.", "</v1/books/edda/_versions?cursor=3vqtfXWNI34CAAJvMg>; rel=\"next\""),
                ContentEncodingHeader),
        ],
        Headers = QueryDocs.List.Headers,
        Problems = [.. ReadProblems, .. HistoryProblems, QueryDocs.Stopped, Problems.NoCoding(), ResourceLimit.Example(Resource.Lists)],
    };

    public static readonly RouteDocs Forget = new(
        "forgetVersions",
        "Remove the former versions of a document",
        "Removes them from every node, for the right to be forgotten. The document itself stays. "
        + "Older backups and the archived log keep the versions until they are deleted.")
    {
        Parameters = [Collection, Id, .. WriteParameters[..^1]],
        Responses = [Accepted("""{"id":"edda","version":"7.48213"}"""), new(204, "The versions were removed.")],
        Problems = UnconditionalProblems,
    };

    public static readonly RouteDocs Restore = new(
        "restoreDocuments",
        "Restore deleted documents",
        "Restores documents that existed at a time and were deleted since, with their ids. Existing documents stay as they are. "
        + "Filters select documents by their content at that time. Without filters, deleted plain indexes are defined again, too. "
        + "The query is in the body or in the URL, never in both. It needs the time: `at` in the body, or `.at` in the URL. "
        + "To undo one bulk change, batch or restore, send its Replica-Request as `request` or `.request` in place of a time. "
        + "That also deletes the documents that the request created.")
    {
        Scope = ReadAndWrite,
        Parameters =
        [
            .. BulkChangeDocs.Delete.Parameters.Where(
                parameter => parameter.Name is not ("all" or "keep" or "filters" or "Prefer") && parameter != Actor),
            At with { Description = "A time before the mistake (UTC, or with an offset), or its Replica-At." },
            new(
                ".until",
                "query",
                "A time after the mistake, or its Replica-Until, to undo changes too. "
                + "Documents that were deleted or last written before this time get their content of .at back.",
                "2026-12-22T18:29"),
            new("preview", "query", "Changes nothing. Lists the documents that would be restored, and those skipped.", "true", "true"),
            BulkChangeDocs.AllowsAll,
            Actor,
            QueryDocs.Filters with { Prefilled = null }, // the example is in the body
            new(".request", "query", "In place of .at and .until: the Replica-Request of the one request to undo.", "s7.48213"),
            PreferPartial,
        ],
        Bodies = [Query(typeof(RestoreQuery), $$"""{"at":"{{BodyDocs.Now}}",{{BulkChangeDocs.WhereOfChange}}}""")],
        IsBodyOptional = true,
        Responses =
        [
            new(
                200,
                "'skippedDocuments' names documents that stay as they are, with the reason. "
                + "'incomplete' is absent and 'next' is null, unless you have asked for parts.",
                """{"restored":155,"skipped":1,"skippedDocuments":[{"id":"saga","reason":"The document has other content, from a write """
                + """that is not undone."}],"conflicts":0,"conflicting":[],"invalid":0,"next":null}""",
                typeof(BulkChangeBody)),
        ],
        Headers = BulkChangeDocs.Delete.Headers,
        Problems =
        [
            .. BulkChangeDocs.StepProblems,
            BulkChangeProblems.Incomplete(leftOut: 1, new BulkChangeBody { Restored = 155, Skipped = 0, Conflicts = 1, Incomplete = true }),
            .. HistoryProblems,
            NoRestorePoint,
            QueryDocs.Stopped,
            Problems.StorageFull(),
            .. QueryProblems,
        ],
    };
}

/// <summary>The documents to restore. Filters select them by their content at that time.</summary>
/// <param name="At">A time before the mistake, or its Replica-At. Required, unless there is a 'request' or a query in the URL.</param>
/// <param name="Until">A time after the mistake, or its Replica-Until, to undo changes too.</param>
/// <param name="Where">The filter, in MongoDB's language.</param>
/// <param name="Filters">Filters that must hold too, written as in a URL: <c>author=Snorri</c>.</param>
/// <param name="Preview">Changes nothing. Lists the documents that would be restored, and those that would be skipped.</param>
/// <param name="Limit">The maximum number of documents.</param>
/// <param name="Cursor">'next' of the previous response. The filter must be the same.</param>
/// <param name="All">Confirms that the filter may select all documents.</param>
/// <param name="Request">In place of 'at' and 'until': the Replica-Request of the one request to undo.</param>
public sealed record RestoreQuery(
    string? At = null,
    string? Until = null,
    object? Where = null,
    string? Filters = null,
    bool? Preview = null,
    int? Limit = null,
    string? Cursor = null,
    bool? All = null,
    string? Request = null);

/// <summary>A page of the versions of a document.</summary>
/// <param name="Items">The versions, the newest first.</param>
/// <param name="Next">The <c>cursor</c> of the next page; null after the last.</param>
public sealed record VersionsBody(IReadOnlyList<VersionItem> Items, string? Next);

/// <param name="Version">The position of the write that stored this version.</param>
/// <param name="UpdatedAt">The time when the version was written, by the cluster's clock.</param>
/// <param name="Until">The time when the version was replaced or deleted; null for the present one.</param>
/// <param name="Document">The document as it was stored, byte by byte.</param>
/// <param name="ExpiresAt">The time when the version was to expire; left out if never.</param>
/// <param name="UpdatedBy">Who wrote the version: the name of the API key, then <c>/</c> and the user, if the program named one.</param>
/// <param name="DeletedBy">Who deleted the version, in the same form.</param>
public sealed record VersionItem(
    string Version,
    DateTimeOffset UpdatedAt,
    DateTimeOffset? Until,
    object Document,
    DateTimeOffset? ExpiresAt,
    string? UpdatedBy,
    string? DeletedBy);
