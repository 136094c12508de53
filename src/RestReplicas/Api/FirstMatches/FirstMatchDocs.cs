using RestReplicas.Api.Errors;
using RestReplicas.Api.OpenApi;
using RestReplicas.Api.Queries;

namespace RestReplicas.Api.FirstMatches;

/// <summary>OpenAPI documentation of the route of <see cref="FirstMatchHandler"/>.</summary>
public static class FirstMatchDocs
{
    private const string Item = """{"id":"njal","version":"7.48213","updatedAt":"2026-12-22T18:27:03.125Z","document":{"loans":1}}""";

    public static readonly RouteDocs Post = new(
        "updateDocument",
        "Update the first match, or create it",
        "Finds the first document that matches `where`, updates it atomically, and returns it. Concurrent requests get different "
        + "documents while there are enough, so this can take jobs from a queue. With `\"upsert\": true`, a missing document is created. "
        + "Then `where` must name one `.id`, or the values of a unique index.")
    {
        Scope = SharedDocs.ReadAndWrite,
        Parameters =
        [
            SharedDocs.Collection, SharedDocs.CommittedAcks, .. SharedDocs.WriteParameters[1..^1], SharedDocs.BodyCoding, SharedDocs.Actor,
        ],
        Bodies = [SharedDocs.Query(typeof(UpdateQuery), """{"where":{".id":"njal"},"update":{"$inc":{"loans":1}},"upsert":true}""")],
        Responses =
        [
            new(200, "The document after the update.", Item, typeof(UpdatedBody), SharedDocs.ETag),
            new(201, "The document that the upsert has created.", Item, typeof(UpdatedBody), SharedDocs.ETag, SharedDocs.Location),
        ],
        Headers = [QueryDocs.Cost with { On = [] }],
        Problems =
        [
            .. SharedDocs.WriteProblems,
            .. SharedDocs.QueryProblems,
            .. SharedDocs.ConstraintProblems,
            Problems.InvalidPatch(new("The operator $bit is not supported.", 30, "/update/$bit")),
            Problems.NoMatch(),
            Problems.SearchStopped(QueryStop.Time),
            Problems.Refused("The unique index 'isbn' is still checking the stored documents."),
            Problems.PatchFailed(SharedDocs.Sample, new(PatchErrorKind.NotAContainer, 0, "loans.count")),
            Problems.PatchFailed(SharedDocs.Sample, new(PatchErrorKind.TooLarge, 0, "")),
            Problems.StorageFull(),
        ],
    };
}

/// <summary>The document to update, and the update.</summary>
/// <param name="Where">The filter, in MongoDB's language.</param>
/// <param name="Update">$set, $unset, $inc, $mul, $min, $max, $rename, $push, $addToSet, $pop, $pull, $pullAll and $setOnInsert.</param>
/// <param name="Sort">Paths that decide which match is the first, each with - for descending order. By default, the ids decide.</param>
/// <param name="Upsert">Creates a missing document from the filter's equalities and the update.</param>
/// <param name="Expires">When the document expires, like the parameter of PUT. By default it keeps its expiry.</param>
/// <param name="ExpiresOnInsert">For an upsert: when a new document expires.</param>
/// <param name="ArrayFilters">For an update: the elements that each $[name] in its paths stands for.</param>
public sealed record UpdateQuery(
    object Where,
    object Update,
    IReadOnlyList<string>? Sort = null,
    bool? Upsert = null,
    string? Expires = null,
    string? ExpiresOnInsert = null,
    IReadOnlyList<object>? ArrayFilters = null);
