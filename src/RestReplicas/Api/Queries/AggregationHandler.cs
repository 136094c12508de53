using RestReplicas.Api.Consistency;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Limits;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Queries;

/// <summary>Counts the documents of each group, and returns the sums, averages, minima and maxima of their numbers.</summary>
public sealed class AggregationHandler(
    ReadCoordinator coordinator,
    QueryBodyReader bodies,
    QueryWork work,
    QueryCosts costs,
    DocumentReader reader,
    Admission admission,
    ReadOptions options,
    DocumentOptions limits)
{
    public async Task<IResult> Get(string collection, HttpContext context) =>
        await bodies.RefuseIgnoredFilter(context, QueryRoute.Aggregation) ?? await Serve(collection, new(context.Request), context);

    public Task<IResult> Post(string collection, HttpContext context) =>
        bodies.Serve(context, QueryRoute.Aggregation, query => Serve(collection, query, context));

    private async Task<IResult> Serve(string collection, QueryStringReader query, HttpContext context)
    {
        var requirements = ReadRequirements.Read(context.Request, query, options);
        var at = query.TimeOrPosition(".at");
        var request = await bodies.Parse(
            context, query, () => AggregationRequest.Read(query, collection, limits, at), parsed => parsed.List.Where);
        work.BeginDeadline(context);
        if (query.Finish() is { } problem)
        {
            return query.IsFromBody ? problem : AggregationHints.AddTo(problem);
        }

        return await coordinator.Serve(
            context, requirements.With(at), () => work.Run(context, request!.List.Query.Limits, timed => Read(request, timed, context)));
    }

    private (Position Applied, IResult Response) Read(AggregationRequest request, QueryLimits timed, HttpContext context)
    {
        var started = Stopwatch.GetTimestamp();
        var mustBeWhole = request.IsOfTopGroups || !request.List.AcceptsPart(context.Request);
        var query = request.List.Query with { Limits = timed, MustBeWhole = mustBeWhole };
        var (applied, at, page) = reader.Aggregate(query, Create, context.RequestAborted);
        context.Response.Headers[ReplicaHeaders.At] = at?.Name;
        if (mustBeWhole && page.Stop is { } stop)
        {
            ReportCost();
            return (applied, request.IsOfTopGroups
                ? StopHints.Refuse("The top groups are unknown", stop, query, reader)
                : StopHints.Refuse("The totals are unknown", stop, query, reader, StopHints.SumsInParts));
        }

        var time = work.BeginDeadline(context);
        var check = new QueryCheck(request.List, page.Cost, timed with { Time = time.TimeForQuery }, reader);
        if (check.OfAggregation(request, page.Aggregation) is { } refusal)
        {
            ReportCost();
            return (applied, refusal);
        }

        var groups = page.Aggregation.Select(request.Order, request.Limit, () => timed.Pause!(time.TimeForQuery));
        ReportCost();

        // The memory of further groups is held until the response has ended.
        if (admission.HoldResponse(context, Math.Min(page.Aggregation.Bytes, Aggregation.OwnBytes)) is { } tooLarge)
        {
            return (applied, tooLarge);
        }

        return (applied, new AggregationHttpResult(request, groups, request.IsWhole(page))
        {
            Next = page.Next is null ? null : Cursor.After(page.Next, request.List.QueryKey.Span),
            Hint = AggregationHints.Of(request, page, reader, context),
        });

        Aggregation Create() => new(request.Groups, request.Numbers)
        {
            TryReserve = bytes => admission.Hold(context, Resource.GroupBytes, bytes) is null,
        };

        void ReportCost() => costs.Report(context, query, Stopwatch.GetElapsedTime(started), page.Cost, request.PathsOf(GroupField.By));
    }
}
