using Microsoft.AspNetCore.Http.HttpResults;
using RestReplicas.Api.Access;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Queries;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Documents;

/// <summary>Handles GET and HEAD of the list of collections.</summary>
public sealed class CollectionListHandler(
    ReadCoordinator coordinator, DocumentReader reader, RequestWork work, QueryWork queries, ReadOptions options, DocumentOptions limits)
{
    public Task<IResult> Get(HttpContext context)
    {
        var query = new QueryStringReader(context.Request);
        var requirements = ReadRequirements.Read(context.Request, query, options);
        var at = query.TimeOrPosition(".at");
        if (query.Finish() is { } problem)
        {
            return Task.FromResult<IResult>(problem);
        }

        work.BeginDeadline(context);
        var bounds = new QueryLimits(Documents: 1, limits.MaxScan, limits.MaxScanBytes);
        return coordinator.Serve(context, requirements.With(at), Read);

        ValueTask<(Position Applied, IResult Response)> Read()
        {
            if (at is not null)
            {
                return queries.Run(context, bounds, timed => ReadHistory(at, timed, context));
            }

            return reader.HasManyExpired() ? queries.Run(context, bounds, _ => ReadPresent(context)) : new(ReadPresent(context));
        }
    }

    private (Position Applied, IResult Response) ReadPresent(HttpContext context)
    {
        var (applied, collections) = reader.Collections();
        return (applied, Answer(collections.Select(each => new CollectionCount(each.Collection, each.Count)), context));
    }

    private (Position Applied, IResult Response) ReadHistory(PointInTime at, QueryLimits bounds, HttpContext context)
    {
        var (applied, then) = reader.Collections(at, bounds, context.RequestAborted);
        context.Response.Headers[ReplicaHeaders.At] = then.At.Name;
        if (then.Stop is { } stop && !PreferHeader.AcceptsPart(context.Request))
        {
            const string InPart = "With the header Prefer: partial, the remaining collections have the count null.";
            return (applied, Problems.NeedsIndex($"{StopHints.Of("The collections were not all counted", stop)} {InPart}", stop));
        }

        return (applied, Answer(then.Counts.Select(each => new CollectionCount(each.Collection, each.Count)), context));
    }

    private static Ok<CollectionsBody> Answer(IEnumerable<CollectionCount> collections, HttpContext context) =>
        TypedResults.Ok(new CollectionsBody([.. collections.Where(c => ApiKey.Of(context)?.Includes(c.Name) != false)]));
}

/// <summary>The response to <c>GET /v1</c>.</summary>
/// <param name="Collections">The collections, with the numbers of their documents.</param>
public sealed record CollectionsBody(IReadOnlyList<CollectionCount> Collections);

/// <param name="Name">The collection.</param>
/// <param name="Count">The number of its documents; null only with <c>.at</c>, if it is unknown.</param>
public sealed record CollectionCount(string Name, long? Count);
