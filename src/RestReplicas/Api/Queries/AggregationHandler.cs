using System.Text.Encodings.Web;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Http;
using RestReplicas.Api.Limits;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Common;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Queries;

/// <summary>Counts the documents of each group, and returns the sums, averages, minima and maxima of their numbers.</summary>
public sealed class AggregationHandler(
    ReadCoordinator coordinator,
    QueryBodyReader bodies,
    RequestWork work,
    DocumentReader reader,
    Admission admission,
    ReadOptions options,
    DocumentOptions limits)
{
    private static readonly JsonSerializerOptions Readable = new(JsonSerializerDefaults.Web)
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public Task<IResult> Get(string collection, HttpContext context) => Serve(collection, new(context.Request), context);

    public Task<IResult> Post(string collection, HttpContext context) =>
        bodies.Serve(context, QueryRoute.Aggregation, query => Serve(collection, query, context));

    private async Task<IResult> Serve(string collection, QueryStringReader query, HttpContext context)
    {
        var requirements = ReadRequirements.Read(context.Request, query, options);
        var at = query.TimeOrPosition(".at");
        var request = await bodies.Parse(
            context, query, () => AggregationRequest.Read(query, collection, limits, at), parsed => parsed.List.Where);
        var deadline = Deadline.After(requirements.Timeout);
        if (query.Finish() is { } problem)
        {
            return query.IsFromBody ? problem : AggregationHints.AddTo(problem);
        }

        return await coordinator.Serve(context, requirements.With(at), () => Read(request!, deadline, context));
    }

    private async ValueTask<(Position Applied, IResult Response)> Read(AggregationRequest request, Deadline deadline, HttpContext context)
    {
        var (read, full) = await work.List(context, deadline, () =>
        {
            var started = Stopwatch.GetTimestamp();
            var (applied, at, page) = reader.Aggregate(request.List.Query, request.Create, context.RequestAborted);
            QueryHandler.WriteCost(context, started, page.Cost);
            context.Response.Headers[ReplicaHeaders.At] = at?.Before.ToString();
            var next = page.Next is null ? null : Cursor.After(page.Next, request.List.QueryKey.Span);
            if (admission.HoldResponse(context, page.Aggregation.Bytes) is { } tooLarge)
            {
                return (applied, tooLarge);
            }

            var items = page.Aggregation.Groups.Select(group => request.ToBody(group, request.IsWhole(page)));
            var body = new AggregationBody([.. items], next, AggregationHints.Of(request, page, reader, context));
            return (applied, (IResult)TypedResults.Json(body, Readable));
        });
        return full is null ? read : (default, full);
    }
}
