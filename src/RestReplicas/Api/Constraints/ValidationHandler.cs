using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Limits;
using RestReplicas.Api.Queries;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Model.Schemas;
using RestReplicas.Replication;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Constraints;

/// <summary>Handles POST <c>_validate</c>, which checks stored documents against a schema that is not stored.</summary>
public sealed class ValidationHandler(
    INodeView node,
    ReadCoordinator coordinator,
    QueryBodyReader bodies,
    QueryWork work,
    QueryCosts costs,
    DocumentReader reader,
    Admission admission,
    ReadOptions options,
    DocumentOptions limits)
{
    public Task<IResult> Post(string collection, HttpContext context) =>
        bodies.Serve(context, QueryRoute.Validate, query => Serve(collection, query, context));

    private async Task<IResult> Serve(string collection, QueryStringReader query, HttpContext context)
    {
        if (query.Body!.Schema is not { Text: var schema, Depth: var depth })
        {
            return Problems.InvalidRequest(QueryField.Schema.Name, $"The body has no 'schema'. {QueryField.Schema.Rule}");
        }

        if (depth > limits.MaxDepth)
        {
            return Problems.InvalidSchema(new("#", $"The schema has more than {limits.MaxDepth} levels (Documents:MaxDepth)."));
        }

        var requirements = ReadRequirements.Read(context.Request, query, options);
        var list = await bodies.Parse(context, query, ReadList, parsed => parsed.Where);
        work.BeginDeadline(context);
        return query.Finish() ?? await coordinator.Serve(context, requirements, ReadOnPool);

        // The cursor covers the schema, because counts for different schemas must not be added up.
        QueryRequest? ReadList() =>
            QueryRequest.Read(query, collection, limits, at: null, [Convert.ToHexString(SHA256.HashData(schema.Span))]);

        ValueTask<(Position Applied, IResult Response)> ReadOnPool() =>
            work.Run(context, list!.Query.Limits, timed => Read(list, timed, schema, context));
    }

    /// <summary>Compiles the schema in the page's turn, because the result is too large to keep while a request waits.</summary>
    private (Position Applied, IResult Response) Read(
        QueryRequest list, QueryLimits timed, ReadOnlyMemory<byte> source, HttpContext context)
    {
        var started = Stopwatch.GetTimestamp();
        if (CompiledSchema.Compile(source, out var error) is not { } schema)
        {
            return (node.Status.Applied, Problems.InvalidSchema(error!));
        }

        var query = list.Query with { Limits = timed with { Time = timed.Time - Stopwatch.GetElapsedTime(started) } };
        var (applied, _, page) = reader.Aggregate(query, () => new ValidationTally(schema), context.RequestAborted);
        costs.Report(context, query, Stopwatch.GetElapsedTime(started), page.Cost);
        if (page.Stop is { } stop && !list.AcceptsPart(context.Request))
        {
            return (applied, StopHints.Refuse("The documents were not all checked", stop, query, reader, StopHints.SumsInParts));
        }

        var tally = page.Aggregation;
        if (admission.HoldResponse(context, tally.Bytes) is { } full)
        {
            return (applied, full);
        }

        var next = page.Next is null ? null : Cursor.After(page.Next, list.QueryKey.Span);
        var ofQuery = tally.Checked == 0 ? QueryHints.Of(list, new([], page.Next, page.Cost) { Stop = page.Stop }, reader, context) : null;
        var body = new ValidationBody(tally.Checked, tally.Invalid, tally.Examples, next, ofQuery ?? SchemaMistakes.FindAll(schema));
        return (applied, TypedResults.Bytes(WriteResponse.Json(body), ContentTypes.Json));
    }
}

/// <summary>The result of the check, or a part of it.</summary>
/// <param name="Checked">The number of documents that were checked.</param>
/// <param name="Invalid">The number of those that do not fit the schema.</param>
/// <param name="Examples">Up to ten of the invalid documents.</param>
/// <param name="Next">In a part, the <c>cursor</c> for the remaining documents; null if none remain.</param>
/// <param name="Hint">The likely mistakes in the schema, or why nothing was checked. It is text for people, and may change.</param>
public sealed record ValidationBody(
    long Checked,
    long Invalid,
    IReadOnlyList<InvalidDocumentBody> Examples,
    string? Next,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Hint);

/// <summary>A document that does not fit the schema.</summary>
/// <param name="Id">The document's id.</param>
/// <param name="Errors">Up to ten errors, as a write of the document would get them.</param>
public sealed record InvalidDocumentBody(string Id, IReadOnlyList<ErrorBody> Errors);
