using RestReplicas.Api.Access;
using RestReplicas.Api.Collections;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Lists;
using RestReplicas.Documents.Selections;
using RestReplicas.Storage.State;
using RestReplicas.Timing;

namespace RestReplicas.Api.Past;

/// <summary>Handles POST <c>_restore</c>, and its preview.</summary>
public sealed class RestoreHandler(
    ReadCoordinator reads,
    WriteCoordinator writes,
    ListHandler lists,
    DocumentReader reader,
    SelectionReader selectionReader,
    SelectionWriter selectionWriter,
    DocumentOptions limits,
    WriteOptions options)
{
    public async Task<IResult> Restore(string collection, HttpContext context)
    {
        var query = new QueryStringReader(context.Request);
        var conditions = WriteConditions.Read(query, options);
        var at = query.Moment(".at");
        var until = query.Moment(".until");
        var isPreview = query.OneOf("preview", "true") is not null;
        var isLimited = query.Text("limit") is not null;
        CheckPeriod(query, at, until);
        if (ListRequest.Read(query, collection, limits, at, until?.Text ?? "") is not { } list)
        {
            return query.Finish()!;
        }

        if (Validate(list, conditions, context) is { } problem)
        {
            return problem;
        }

        var path = $"/v1/{collection}/_restore?{Convert.ToHexString(list.QueryKey.Span)}";
        if (IdempotencyKeyHeader.Read(context.Request, path, body: default, out var key) is { } keyProblem)
        {
            return keyProblem;
        }

        var maxDocuments = isLimited || isPreview ? list.Query.Limits.Documents : int.MaxValue;
        var selection = new Selection(list.Query, new SelectionRestore(until, reader), maxDocuments);
        return isPreview
            ? await Preview(list, selection, conditions.Timeout, context)
            : await Write(list, selection, conditions with { Key = key }, context);
    }

    private static void CheckPeriod(QueryStringReader query, PastBound? at, PastBound? until)
    {
        if (at is null)
        {
            query.Refuse(
                ".at",
                "Give a time before the mistake: the documents that existed then and are missing now are restored. "
                + "For example, .at=2026-11-21T20:00.");
        }

        if (until?.Position is null && until?.Time <= at?.Time)
        {
            query.Refuse(".until", ".until ends the period to undo, so it must be later than .at.");
        }
    }

    private static Problem? Validate(ListRequest list, WriteConditions conditions, HttpContext context)
    {
        if (CollectionWriteHandler.CheckConditions(context, conditions.Acks) is { } problem)
        {
            return problem;
        }

        if (list.Query.Order.Paths.Count > 0 || list.Fields is not null)
        {
            return Problems.InvalidRequest("sort", "Whole documents are restored, in the order of their ids.");
        }

        return ApiKey.Of(context)?.Check(KeyScopes.Read, list.Query.Collection);
    }

    private async Task<IResult> Write(ListRequest list, Selection selection, WriteConditions conditions, HttpContext context)
    {
        var progress = new SelectionProgress(selection);
        var answer = await writes.Execute(context, new SelectionWriteRequest(selectionWriter, progress, list.QueryKey, conditions));
        if (answer is Problem { Outcome: Problems.Outcomes.None } refusal && progress.FailedFinalChange is Change.PutIndex index)
        {
            var subject = $"No document is left to restore, but the deleted index '{index.Name}' could not be defined again.";
            return refusal with { Detail = $"{subject} {refusal.Detail}" };
        }

        return answer;
    }

    /// <summary>Lists the documents that would be restored: a full page, or those that are found in half of the time.</summary>
    private Task<IResult> Preview(ListRequest list, Selection selection, TimeSpan timeout, HttpContext context)
    {
        var requirements = new ReadRequirements(
            ReadConsistency.Leader, MaxStaleness: null, MinPosition: null, timeout, OnlyIfCached: false);
        return reads.Serve(context, requirements.With(list.Query.At), Read);

        async ValueTask<(Position Applied, IResult Answer)> Read()
        {
            if (await selectionReader.Preview(selection, Deadline.After(timeout / 2)) is not { } page)
            {
                return (default, Problems.Busy("Too many lists are being read."));
            }

            return (reader.Applied, lists.Answer(list, page, context));
        }
    }
}
