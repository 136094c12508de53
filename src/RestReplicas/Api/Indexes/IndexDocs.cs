using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.OpenApi;

namespace RestReplicas.Api.Indexes;

/// <summary>OpenAPI documentation of the routes of <see cref="IndexHandler"/>.</summary>
public static class IndexDocs
{
    private const string Index =
        """{"name":"by-author","path":"author","version":"7.48213","state":"building","progress":0.42,"paths":["author"]"""
        + ""","unique":false}""";

    private const string Written = """{"id":"by-author","version":"7.48213"}""";

    private static readonly ParameterDocs Name = new("name", "path", "A letter, then letters, digits, `_` or `-`; at most 64.", "by-author")
    {
        Pattern = SharedDocs.Collection.Pattern,
        Length = SharedDocs.Collection.Length,
    };

    private static readonly Problem Missing = Problems.NotFound("The collection has no index with that name.");

    public static readonly RouteDocs List = new(
        "listIndexes",
        "The indexes of a collection",
        "Once an index is ready, it serves filters for single values on its first paths, with a range or a sort on the following ones. "
        + "It also serves 'like' and 'contains' on any of its paths. "
        + "Each node builds its own copy in the background. "
        + "An index contains the values as sorting compares them: of a string, only the first 255 bytes.")
    {
        Parameters = [SharedDocs.Collection, .. SharedDocs.ReadParameters],
        Responses = [new(200, "The indexes, with their progress on this node.", $$"""{"indexes":[{{Index}}]}""", typeof(IndexesBody))],
        Problems = SharedDocs.ReadProblems,
    };

    public static readonly RouteDocs Get = new("getIndex", "An index", "Returns the index's paths, and its progress on this node.")
    {
        Parameters = [SharedDocs.Collection, Name, .. SharedDocs.ReadParameters],
        Responses = [new(200, "The index.", Index, typeof(IndexBody))],
        Problems = [.. SharedDocs.ReadProblems, Missing],
    };

    public static readonly RouteDocs Put = new(
        "putIndex",
        "Index one path or several",
        "Every node builds the index in the background, without blocking writes. If the index exists with other paths, it is rebuilt; "
        + "with the same paths, nothing changes. A collection can have at most 16 indexes. "
        + "With `unique`, writes that would give a value to a second document are refused; the request then waits until the "
        + "stored documents are checked.")
    {
        Parameters = [SharedDocs.Collection, Name, .. SharedDocs.WriteParameters[..^1], SharedDocs.BodyCoding],
        Bodies =
        [
            new(
                RequestBodyReader.MediaType,
                """One path, or up to four: {"paths":["status","at"]}. """
                + """A unique index: {"paths":["room","nights[]"],"unique":true,"filter":{"status":{"$ne":"cancelled"}}}.""",
                """{"path":"author"}""",
                typeof(IndexPath)),
        ],
        Responses =
        [
            SharedDocs.Written(200, "An index with that name already existed.", Written, SharedDocs.ETag),
            SharedDocs.Written(
                201,
                "Created. The index is used once it is built.",
                Written,
                SharedDocs.Location with { Example = "/v1/books/_indexes/by-author" },
                SharedDocs.ETag),
            SharedDocs.Accepted(Written) with
            {
                Description = "With acks=leader, the write is not committed yet; or a unique index is still checking the stored documents. "
                    + "Location reports the outcome.",
            },
        ],
        Problems =
        [
            .. SharedDocs.UnconditionalProblems,
            .. SharedDocs.BodyProblems,
            Problems.IndexFailed("email", ["ann", "bob"]),
            Problems.NotFound("The index was defined, but has been deleted since.") with { Outcome = Problems.Outcomes.Committed },
            Problems.Refused("The collection has 16 indexes, which is the limit. Delete one first."),
        ],
    };

    public static readonly RouteDocs Delete = new(
        "deleteIndex", "Remove an index", "Lists work without it, but read more documents. Returns 404 if the index does not exist.")
    {
        Parameters = [SharedDocs.Collection, Name, .. SharedDocs.WriteParameters[..^1]],
        Responses = [SharedDocs.Accepted(Written), new(204, "Removed.")],
        Problems = [.. SharedDocs.UnconditionalProblems, Missing],
    };
}
