using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Limits;
using RestReplicas.Api.OpenApi;
using RestReplicas.Api.Patches;
using RestReplicas.Api.Queries;
using RestReplicas.Api.Retries;
using static RestReplicas.Api.OpenApi.SharedDocs;

namespace RestReplicas.Api.Documents;

/// <summary>OpenAPI documentation of the routes of documents.</summary>
public static class DocumentDocs
{
    private const string UpdateExample = """{"$inc":{"pages":1}}""";
    private const string MergeExample = """{"pages":301,"draft":null}""";

    private const string WrittenExample = """{"id":"edda","version":"7.48213"}""";
    private const string CreatedExample = """{"id":"0199f3c2-6f1b-7d40-9a53-3b7d5a1c2e4f","version":"7.48213"}""";
    private const string Document = """{"title":"Edda","author":"Snorri","pages":300}""";

    private static readonly BodyDocs DocumentToSend = new(
        RequestBodyReader.MediaType, "The document: a JSON object, stored byte for byte.", Document);

    private static readonly HeaderDocs ReadETag = new(
        "ETag", "The document's version in quotes, with the suffix -gzip or -br if it is compressed.", "\"7.48213\"");
    private static readonly HeaderDocs LastModified = new(
        "Last-Modified", "The time when the version was written, by the cluster's clock.", "Sat, 21 Nov 2026 20:00:00 GMT");

    public static readonly RouteDocs Collections = new(
        "listCollections", "The collections", "Lists the collections that have a document or an index, each with its number of documents.")
    {
        Parameters = [.. ReadParameters, At, PreferPartial],
        Responses = [new(200, "The collections.", """{"collections":[{"name":"books","count":2}]}""", typeof(CollectionsBody))],
        Headers = [AtHeader with { On = [200, 422] }],
        Problems = [.. ReadProblems, .. HistoryProblems, NoRestorePoint, QueryDocs.Stopped, ResourceLimit.Example(Resource.Lists)],
    };

    public static readonly RouteDocs Position = new(
        "getPosition",
        "The outcome of a write",
        "Says whether a write is committed (with its response), pending, lost or unknown. "
        + "Use it if the response was lost, or sent early (acks=leader).")
    {
        Parameters =
        [
            new("position", "path", "The write's position, from its Replica-Position header.", "1.2")
            {
                Pattern = @"^[1-9][0-9]*\.[1-9][0-9]*$",
                Length = (3, 39),
            },
            .. ReadParameters,
        ],
        Responses =
        [
            new(
                200,
                "The state of the write.",
                """{"position":"1.2","state":"committed","outcome":{"status":201,"id":"edda","version":"1.2","type":null"""
                + ""","current":null},"outcomeKept":true}""",
                typeof(PositionBody)),
        ],
        Problems = ReadProblems,
        IsOutOfSession = true,
    };

    public static readonly RouteDocs Post = new(
        "createDocument",
        "Store a document under a new id",
        "The id is a UUIDv7: it begins with the time in milliseconds, so ids sort by creation time.")
    {
        Parameters = [Collection, .. WriteParameters, Expires, BodyCoding, Actor],
        Bodies = [DocumentToSend],
        Responses = [Written(201, "Stored.", CreatedExample, Location, ETag, Preference), Accepted(CreatedExample, Preference)],
        Problems = [.. UnconditionalProblems, .. BodyProblems, .. ConstraintProblems],
    };

    public static readonly RouteDocs Get = new(
        "getDocument",
        "Read a document",
        "Returns the stored bytes unchanged. By default, this node responds from its own committed data, and reports its staleness.")
    {
        Parameters =
        [
            Collection, Id, .. ReadParameters, IfMatch,
            new("If-None-Match", "header", "The ETag of your copy. The response is 304 if the document has not changed.", "\"7.48213\""),
            AcceptEncoding, At,
        ],
        Responses =
        [
            new(200, "The document.", Document, null, [ReadETag, LastModified, UpdatedByHeader, .. ExpiresHeaders, ContentEncodingHeader]),
            new(304, "The document has not changed.", null, null, [ReadETag, LastModified, UpdatedByHeader, .. ExpiresHeaders]),
        ],
        Headers =
        [
            Vary with { On = [200, 304, 400, 406, 412] },
            AtHeader with { On = [200, 304, 404, 406, 412] },
            new(ReplicaHeaders.Hint, "Why the result may be unexpected. It is for people.", DocumentReadHandler.PositionHint)
            {
                On = [200, 304, 404, 406, 412],
            },
        ],
        Problems =
        [
            .. ReadProblems, .. HistoryProblems, NoRestorePoint, Missing, Problems.NoCoding(), Problems.PreconditionFailed(Sample),
            ResourceLimit.Example(Resource.ResponseBytes),
        ],
    };

    public static readonly RouteDocs Put = new(
        "putDocument", "Store a document under a given id", "Creates the document, or replaces it completely.")
    {
        Parameters =
        [
            Collection,
            Id,
            .. WriteParameters,
            Expires,
            IfMatch,
            new("If-None-Match", "header", "`*`: only if there is no document yet.", "*"),
            BodyCoding,
            Actor,
        ],
        Bodies = [DocumentToSend],
        Responses =
        [
            Written(200, "Replaced.", WrittenExample, ETag, Preference),
            Written(201, "Created.", WrittenExample, Location, ETag, Preference),
            Accepted(WrittenExample, Preference),
        ],
        Problems = [.. WriteProblems, .. BodyProblems, .. ConstraintProblems],
    };

    public static readonly RouteDocs Patch = new(
        "patchDocument",
        "Change parts of a document",
        "With Content-Type: application/json, an object of MongoDB's operators, such as $set, $inc and $pull, is an update. "
        + "A merge patch (RFC 7396) sets fields, and removes those that it sets to null. A JSON Patch (RFC 6902) applies its operations "
        + """atomically. It may also have {"op":"increment","path":"/loans","value":1}, which adds exactly, also decimals; a missing """
        + "field counts as 0. With Prefer: return=representation, the response has the new number. "
        + "All other values stay exactly as they were written, including the digits of numbers.")
    {
        Parameters = [Collection, Id, CommittedAcks, .. WriteParameters[1..], Expires, IfMatch, BodyCoding, Actor],
        Bodies =
        [
            new("application/json", "An update with operators, the fields to change, or a list of operations.", UpdateExample)
            {
                Choices = [("Update", UpdateExample), ("Merge patch", MergeExample)],
            },
            new(PatchBodyReader.MergePatchType, "The fields to change, whatever their names.", MergeExample),
            new(
                PatchBodyReader.JsonPatchType,
                "The operations, which are applied atomically.",
                """[{"op":"test","path":"/pages","value":300},{"op":"replace","path":"/pages","value":301},"""
                + """{"op":"increment","path":"/loans","value":1}]""",
                typeof(IReadOnlyList<object>),
                limits => limits.Documents.MaxPatchOperations),
        ],
        Responses = [Written(200, "Changed.", WrittenExample, ETag, Preference)],
        Headers =
        [
            new(
                "Accept-Patch",
                "The supported media types, if the body could not be read.",
                $"{PatchBodyReader.MergePatchType}, {PatchBodyReader.JsonPatchType}, application/json",
                400,
                413,
                415),
        ],
        Problems =
        [
            .. WriteProblems, Missing,
            Problems.InvalidPatch(new("'op' is one of: add, remove, replace, move, copy, test, increment, fill.", 8, "/0/op")),
            Problems.PatchFailed(new(new(7), 48100), new(PatchErrorKind.TestFailed, 0, "/pages")),
            Problems.PatchFailed(new(new(7), 48100), new(PatchErrorKind.TooLarge, 1, "/chapters/-")),
            .. BodyProblems[1..^1],
            .. ConstraintProblems,
            Problems.UnsupportedMediaType(
                $"Send it with Content-Type: {PatchBodyReader.MergePatchType} or {PatchBodyReader.JsonPatchType}."),
            Problems.Contended(Sample),
        ],
    };

    public static readonly RouteDocs Delete = new("deleteDocument", "Delete a document", "Returns 404 if the document does not exist.")
    {
        Parameters = [Collection, Id, .. WriteParameters[..^1], IfMatch, Actor],
        Responses = [Accepted(WrittenExample), new(204, "Deleted.")],
        Problems = [.. WriteProblems, Missing],
    };
}
