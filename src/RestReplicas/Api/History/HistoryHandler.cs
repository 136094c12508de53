using RestReplicas.Api.Access;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Documents;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.LeaderRouting;
using RestReplicas.Api.Queries;
using RestReplicas.Api.Queries.Requests;

namespace RestReplicas.Api.History;

/// <summary>Handles requests for the versions of a document. The handlers of documents and lists also read the history.</summary>
public sealed class HistoryHandler(
    ReadCoordinator reads,
    WriteCoordinator writes,
    QueryHandler lists,
    RequestWork work,
    DocumentOptions limits,
    ReadOptions readOptions,
    WriteOptions writeOptions)
{
    public Task<IResult> Versions(string collection, string id, HttpContext context)
    {
        var query = new QueryStringReader(context.Request);
        var requirements = ReadRequirements.Read(context.Request, query, readOptions) with { NeedsHistory = true };
        var limit = (int?)query.Number("limit", 1, limits.MaxPageSize, "versions") ?? limits.PageSize;
        var queryKey = Encoding.UTF8.GetBytes($"{collection}/{id}/_versions");
        var cursor = query.Text("cursor");
        var after = cursor is null ? null : Cursor.Read(cursor, queryKey);
        if (cursor is not null && after is null)
        {
            query.Refuse("cursor", "The cursor must be 'next' of the previous page, for the same document. Start again without a cursor.");
        }

        if (query.Finish() is { } problem)
        {
            return Task.FromResult<IResult>(problem);
        }

        var newestFirst = new QueryOrder([new SortPath(FieldPath.Version, Descending: true)]);
        var versions = new DocumentQuery(collection, Filters: [], newestFirst, after)
        {
            VersionsOf = id,
            Limits = new QueryLimits(limit, limits.MaxScan, limits.MaxScanBytes),
        };
        var list = new QueryRequest(versions, Filters: [], Fields: null, queryKey);
        work.BeginDeadline(context);
        return reads.Serve(context, requirements, () => lists.Read(list, context));
    }

    public async Task<IResult> Forget(string collection, string id, HttpContext context)
    {
        var path = $"/v1/{collection}/{id}/_versions";
        if (WriteConditions.Read(context.Request, path, body: default, writeOptions, out var conditions) is { } problem)
        {
            return problem;
        }

        if (EntityTags.HeaderOfCondition(context.Request) is { } condition)
        {
            return Problems.InvalidRequest(condition, "This request takes no condition: it removes all former versions.");
        }

        IResult? answer = null;
        try
        {
            answer = await writes.Execute(context, new ForgetRequest(new Change.Forget(collection, id), conditions));
            return answer;
        }
        finally
        {
            // An operator who restores an older backup has to repeat these requests, so a record too many is better than one too few.
            if (StatusIfMayHaveHappened(answer, context) is { } status)
            {
                var accessLog = context.RequestServices.GetRequiredService<AccessLog>();
                accessLog.Did(ApiKey.Of(context)?.Name ?? AccessLog.NoKey, $"DELETE {path}", status);
            }
        }
    }

    /// <summary>Returns null if a write had no effect, or if the leader that has answered it records it.</summary>
    /// <param name="answer">Null if the request was cancelled.</param>
    private static int? StatusIfMayHaveHappened(IResult? answer, HttpContext context) => answer switch
    {
        WriteResponse written => written.Status,
        Problem { Outcome: not Problems.Outcomes.None } problem => problem.Status,
        _ when context.Features.Get<Attempts>() is { MayHaveWritten: true } => StatusCodes.Status504GatewayTimeout,
        _ => null,
    };
}

internal sealed record ForgetRequest(Change.Forget Forget, WriteConditions Conditions) : DocumentWriteRequest(Forget, Conditions)
{
    public override WriteResponse Answer(WriteResponse result) =>
        result.Done is null ? base.Answer(result) : new(result.At, StatusCodes.Status204NoContent) { Replayed = result.Replayed };
}
