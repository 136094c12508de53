using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.OpenApi;

namespace RestReplicas.Api.Batches;

/// <summary>OpenAPI documentation of the route of <see cref="BatchHandler"/>.</summary>
public static class BatchDocs
{
    private static readonly Position Seen = new(new(7), 48100);

    public static readonly string[] Operations = ["put", "post", "patch", "delete", "check"];

    public static readonly RouteDocs Post = new(
        "runBatch",
        "Change several documents atomically",
        "Runs operations on any collections: put, post, patch (an object is a merge patch, an array a JSON Patch), delete, and check, "
        + "which changes nothing. 'ifMatch' is a version, or * for any; put and check also take 'ifNoneMatch': *. "
        + "A field of an operation that is null counts as missing, but 'ifMatch' may be null only beside 'ifNoneMatch'. "
        + "A patch may have an 'update' in place of 'patch', with 'upsert'. A patch, delete or check takes a condition in 'where'. "
        + "Each document may occur only once. If one operation fails, nothing is changed. "
        + "In the problem, 'operation' is its index, from 0, and 'path' points to it in the body.")
    {
        Scope = "write (and read for an operation with `where`; for a check, read alone is enough)",
        Parameters = [.. SharedDocs.WriteParameters, SharedDocs.BodyCoding, SharedDocs.Actor],
        Bodies =
        [
            new(
                RequestBodyReader.MediaType,
                "The operations. Each document is stored byte for byte.",
                """
                {"operations":[
                  {"op":"put","collection":"books","id":"egil","document":{"title":"Egil","author":"Snorri","pages":250},"ifNoneMatch":"*"},
                  {"op":"post","collection":"loans","document":{"book":"egil","reader":"ari"}},
                  {"op":"patch","collection":"readers","id":"ari","update":{"$inc":{"loans":1}},"upsert":true}
                ]}
                """,
                typeof(BatchToRun)),
        ],
        Responses =
        [
            new(
                200,
                "The batch was applied. The results are in the order of the operations.",
                """
                {"position":"7.48213","results":[
                  {"status":201,"collection":"books","id":"egil","version":"7.48213"},
                  {"status":201,"collection":"loans","id":"0199f3c2-6f1b-7d40-9a53-3b7d5a1c2e4f","version":"7.48213"},
                  {"status":201,"collection":"readers","id":"ari","version":"7.48213"}
                ]}
                """,
                typeof(BatchBody),
                SharedDocs.Preference,
                SharedDocs.AtHeader,
                SharedDocs.UntilHeader,
                SharedDocs.RequestHeader),
            SharedDocs.Accepted(
                """{"position":"7.48213","results":[{"status":202,"collection":"books","id":"egil","version":"7.48213"}]}""",
                SharedDocs.Preference) with
            {
                Schema = typeof(BatchBody),
            },
        ],
        Problems =
        [
            .. SharedDocs.WriteProblems,
            .. SharedDocs.BodyProblems[1..],
            .. SharedDocs.ConstraintProblems,
            Problems.InvalidBatch(
                new(
                    "'put' takes only these fields: op, collection, id, document, ifMatch, ifNoneMatch, expires.",
                    92,
                    "/operations/0/ifmatch")),
            SharedDocs.Missing with { Operation = 3, Path = "/operations/3" },
            Problems.PatchFailed(Seen, new(PatchErrorKind.TestFailed, 0, "/loans")) with
            {
                Operation = 2,
                Path = "/operations/2/patch/0",
                Target = "/loans",
            },
            Problems.PatchFailed(Seen, new(PatchErrorKind.TooLarge, 0, "")) with { Operation = 2, Path = "/operations/2", Target = "" },
            Problems.Refused("The unique index 'isbn' is still checking the stored documents."),
            Problems.Contended(SharedDocs.Sample),
        ],
    };
}

/// <summary>A batch, as a client sends it.</summary>
/// <param name="Operations">The operations, which are applied atomically. Each document may occur only once.</param>
public sealed record BatchToRun(IReadOnlyList<BatchToRunOperation> Operations);

/// <param name="Op">put, post, patch, delete or check.</param>
/// <param name="Collection">The document's collection.</param>
/// <param name="Id">The document's id. Not for post, which generates one.</param>
/// <param name="Document">For put and post: a JSON object, stored byte for byte.</param>
/// <param name="Patch">For patch: an object is merged (RFC 7396), an array is a JSON Patch (RFC 6902), also with increment.</param>
/// <param name="IfMatch">The version that the document must have, or * for any.</param>
/// <param name="IfNoneMatch">For put and check: *, if the document must not exist.</param>
/// <param name="Expires">For put, post and patch: when the document expires, like the parameter of PUT.</param>
/// <param name="Update">For patch, in place of 'patch': operators such as $set and $inc.</param>
/// <param name="Where">For patch, delete and check: a filter that the document must match. It can also name the document.</param>
/// <param name="Upsert">For an update: creates a missing document.</param>
/// <param name="ExpiresOnInsert">For an upsert: when a new document expires.</param>
/// <param name="ArrayFilters">For an update: the elements that each $[name] in its paths stands for.</param>
public sealed record BatchToRunOperation(
    string Op,
    string Collection,
    string? Id = null,
    object? Document = null,
    JsonElement? Patch = null,
    string? IfMatch = null,
    string? IfNoneMatch = null,
    string? Expires = null,
    object? Update = null,
    object? Where = null,
    bool? Upsert = null,
    string? ExpiresOnInsert = null,
    IReadOnlyList<object>? ArrayFilters = null);
