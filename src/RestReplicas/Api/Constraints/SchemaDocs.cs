using RestReplicas.Api.Consistency;
using RestReplicas.Api.Documents;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Limits;
using RestReplicas.Api.OpenApi;
using RestReplicas.Api.Queries;
using RestReplicas.Api.Queries.Requests;
using static RestReplicas.Api.OpenApi.SharedDocs;

namespace RestReplicas.Api.Constraints;

/// <summary>OpenAPI documentation of the routes of <see cref="SchemaHandler"/> and <see cref="ValidationHandler"/>.</summary>
public static class SchemaDocs
{
    private const string Schema = """{"type":"object","properties":{"title":{"type":"string"},"pages":{"type":"integer","minimum":1}}}""";
    private const string Version = """{"id":"_schema","version":"7.48213"}""";

    private static readonly Problem NoSchema = Problems.NotFound(SchemaHandler.Missing);
    private static readonly Problem InvalidSchema = Problems.InvalidSchema(new("#/properties/pages/minimum", "'minimum' is a number."));

    public static readonly RouteDocs Get = DocumentDocs.Get with
    {
        Id = "getSchema",
        Summary = "The schema of a collection",
        Description = "Returns the JSON Schema as it was stored, with its version as ETag.",
        Parameters = [.. DocumentDocs.Get.Parameters.Where(parameter => parameter != Id && parameter != At)],
        Responses =
        [
            .. DocumentDocs.Get.Responses.Select(answer =>
                answer.Status == StatusCodes.Status200OK ? answer with { Description = "The schema.", Example = Schema } : answer),
        ],
        Headers = [.. DocumentDocs.Get.Headers.Where(header => header.Name is not (ReplicaHeaders.At or ReplicaHeaders.Hint))],
        Problems = [.. DocumentDocs.Get.Problems.Where(problem => problem != Missing).Except(HistoryProblems), NoSchema],
    };

    public static readonly RouteDocs Put = new(
        "putSchema",
        "Give a collection a schema",
        "From then on, documents that do not fit the JSON Schema (2020-12, or draft 7 if `$schema` says so) are refused. "
        + "Stored documents are not checked: a list with `.valid=false` finds those that do not fit.")
    {
        Parameters = [.. WithoutDocument(DocumentDocs.Put.Parameters)],
        Bodies = [new(RequestBodyReader.MediaType, "A JSON Schema.", Schema)],
        Responses =
        [
            Written(200, "The schema was replaced.", Version, ETag),
            Written(201, "The collection had no schema.", Version, Location with { Example = "/v1/books/_schema" }, ETag),
        ],
        Problems = [.. WriteProblems, .. BodyProblems, InvalidSchema],
    };

    public static readonly RouteDocs Delete = new("deleteSchema", "Remove the schema of a collection", "It then takes any document.")
    {
        Parameters = [.. WithoutDocument(DocumentDocs.Delete.Parameters)],
        Responses = [Accepted(Version), new(204, "Removed.")],
        Problems = [.. WriteProblems, NoSchema],
    };

    public static readonly RouteDocs Validate = new(
        "validateDocuments",
        "Try a schema on the stored documents",
        "Counts the documents that would not fit a JSON Schema, and gives examples with their errors. The schema is not stored. "
        + "The counts cover all matching documents, or the request gets 422. "
        + "This is a read: any node responds, and it can be repeated.")
    {
        Parameters = [Collection, .. ReadParameters, BodyCoding, PreferPartial],
        Bodies =
        [
            new(RequestBodyReader.MediaType, "The query, in at most 1 MiB.", $$"""{"schema":{{Schema}}}""", typeof(ValidationQuery)),
        ],
        Responses =
        [
            new(
                200,
                "The counts.",
                """{"checked":312,"invalid":1,"examples":[{"id":"edda","errors":["""
                + """{"pointer":"#/pages","detail":"The number must be at least 1."}]}],"next":null}""",
                typeof(ValidationBody)),
        ],
        Headers = [QueryDocs.Cost with { On = [200, 422, 429] }],
        Problems = [.. ReadProblems, .. QueryProblems, InvalidSchema, QueryDocs.Stopped, ResourceLimit.Example(Resource.Lists)],
    };

    private static IEnumerable<ParameterDocs> WithoutDocument(IEnumerable<ParameterDocs> parameters) =>
        parameters.Where(parameter => parameter != Id && parameter != Expires && parameter != Actor && parameter.Name != "Prefer");
}

/// <summary>A schema, and the documents to try it on.</summary>
/// <param name="Schema">The JSON Schema.</param>
/// <param name="Where">A filter in MongoDB's language; by default all documents are checked.</param>
/// <param name="Filters">Filters that must hold too, written as in a URL: <c>author=Snorri</c>.</param>
/// <param name="Cursor">'next' of the previous page. The other fields must be the same.</param>
public sealed record ValidationQuery(object Schema, object? Where = null, string? Filters = null, string? Cursor = null);
