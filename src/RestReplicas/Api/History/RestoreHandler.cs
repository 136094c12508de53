using RestReplicas.Api.Access;
using RestReplicas.Api.BulkChanges;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Limits;
using RestReplicas.Api.Queries;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Common;
using RestReplicas.Documents;
using RestReplicas.Documents.BulkChanges;
using RestReplicas.Documents.Guard;
using RestReplicas.Documents.History;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.History;

/// <summary>Handles POST <c>_restore</c>, and its preview.</summary>
public sealed class RestoreHandler(
    INodeView node,
    ReadCoordinator reads,
    WriteCoordinator writes,
    QueryBodyReader bodies,
    QueryHandler lists,
    QueryCosts costs,
    DocumentReader reader,
    BulkChangeReader bulkChangeReader,
    BulkChangeWriter bulkChangeWriter,
    RuleRunner guard,
    RestorePointWaiter restorePoints,
    RestorePointFinder finder,
    Admission admission,
    StorageOptions storage,
    DocumentOptions limits,
    WriteOptions options)
{
    public Task<IResult> Restore(string collection, HttpContext context) =>
        bodies.Serve(context, QueryRoute.Restore, query => Restore(collection, query, context));

    private async Task<IResult> Restore(string collection, QueryStringReader query, HttpContext context)
    {
        var isPreview = query.OneOf("preview", "true") is not null;
        if (!isPreview && context.Features.Get<OnlyPreview>() is not null)
        {
            return Problems.ReadOnly();
        }

        var conditions = WriteConditions.Read(query, options);
        var scope = RestoreScopeReader.Read(query);
        var isLimited = query.Text("limit") is not null;
        var meansAll = BulkChangeHandler.MeansAll(query);

        // With the cursor of its preview, a restore would skip documents.
        var inCursor = $"{(isPreview ? "preview" : "")}{scope?.Until?.Text}";
        var list = await bodies.Parse(
            context, query, () => QueryRequest.Read(query, collection, limits, scope?.At, [inCursor]), parsed => parsed.Where);
        if (list is null || scope is null)
        {
            return query.Finish()!;
        }

        if (Validate(list, conditions, context) is { } problem)
        {
            return problem;
        }

        var route = $"/v1/{collection}/_restore";
        var (key, keyProblem) = await bodies.Run(context, query, () => BulkChangeKey.Read(context.Request, route, query, list));
        if (keyProblem is not null)
        {
            return keyProblem;
        }

        var maxDocuments = isLimited || isPreview ? list.Query.Limits.Documents : int.MaxValue;
        var past = list.Query with { IncludesExpired = scope.UndoesWrites, ChangedBy = scope.Request };
        var rules = new ChangeRules(list, meansAll, patch: null, reader) { IsLimited = isLimited };
        var bulkChange = new BulkChange(past, new BulkRestore(scope, node, reader, restorePoints), maxDocuments)
        {
            MustFinish = !list.AcceptsPart(context.Request) && (isPreview || !isLimited),
            AcceptsPart = PreferHeader.AcceptsPart(context.Request),
            ListRules = rules.List,
        };
        var answer = isPreview
            ? await Preview(list, bulkChange, conditions.Timeout, context)
            : await Write(list, bulkChange, conditions with { Key = key }, context);
        return answer is Problem { Type: Problems.HistoryGoneType } gone
            ? await finder.AddAdvice(gone, collection, scope.At, context.RequestAborted)
            : answer;
    }

    private static Problem? Validate(QueryRequest list, WriteConditions conditions, HttpContext context)
    {
        if (BulkChangeHandler.CheckConditions(context, conditions.Acks) is { } problem)
        {
            return problem;
        }

        if (list.Query.Order.Paths.Count > 0 || list.Fields is not null)
        {
            return Problems.InvalidRequest("sort", "Whole documents are restored, in the order of their ids.");
        }

        return ApiKey.Of(context)?.Check(KeyScopes.Read, list.Query.Collection);
    }

    private async Task<IResult> Write(QueryRequest list, BulkChange bulkChange, WriteConditions conditions, HttpContext context)
    {
        var progress = new BulkChangeProgress(bulkChange);
        var write = new BulkChangeRequest(bulkChangeWriter, progress, list.QueryKey, conditions);
        var answer = await write.Execute(writes, context);
        if (answer is WriteResponse)
        {
            costs.Report(context, list.Query, progress.Search.Time, progress.Search.Cost);
        }

        if (answer is Problem { Outcome: Problems.Outcomes.None } refusal && progress.FailedFinalChange is Change.PutIndex index)
        {
            var subject = $"No document is left to restore, but the deleted index '{index.Name}' could not be defined again.";
            return refusal with { Detail = $"{subject} {refusal.Detail}" };
        }

        return answer;
    }

    /// <summary>Lists a page of the documents that would be restored, and of those that would be skipped.</summary>
    private Task<IResult> Preview(QueryRequest list, BulkChange bulkChange, TimeSpan timeout, HttpContext context)
    {
        var requirements = new ReadRequirements(
            ReadConsistency.Leader, MaxStaleness: null, MinPosition: null, timeout, OnlyIfCached: false);
        return reads.Serve(context, requirements.With(list.Query.At), Read);

        async ValueTask<(Position Applied, IResult Response)> Read()
        {
            var deadline = Deadline.After(timeout * 3 / 4); // leaves time for the last step and for the response
            if (await bulkChange.Operation.Prepare(deadline) is { } notFinal)
            {
                return (default, Explain(notFinal));
            }

            if (list.Query.After is null && await Judge(bulkChange, admission.ClientOf(context), deadline) is { } mistake)
            {
                return (default, mistake);
            }

            if (admission.Hold(context, Resource.Lists) is { } full)
            {
                return (default, full);
            }

            var pageBytes = admission.HoldPage(context, storage.MaxPageBytes);
            var (preview, refusal) = await bulkChangeReader.Preview(admission.ClientOf(context), bulkChange, pageBytes, deadline);
            admission.Hold(context, Resource.Lists, 0);
            if (preview is null)
            {
                return (default, Explain(refusal!));
            }

            costs.Report(context, list.Query, preview.Search.Time, preview.Search.Cost);
            return (reader.Applied, Answer(list, bulkChange, preview, context));
        }
    }

    private async ValueTask<Problem?> Judge(BulkChange bulkChange, ClientId client, Deadline deadline) =>
        await guard.Judge(client, bulkChange.Guarded, GuardPlace.Start, deadline) switch
        {
            Verdict.Refused(var parameter, var detail) => Problems.InvalidRequest(parameter, detail),
            Verdict.Passed => null,
            _ => StopHints.Refuse("The guard has not finished its search", QueryStop.Time, bulkChange.Query, reader),
        };

    private IResult Answer(QueryRequest list, BulkChange bulkChange, BulkChangePreview preview, HttpContext context)
    {
        if (bulkChange.MustFinish && !preview.IsFull)
        {
            return StopHints.Refuse("The preview was not finished", QueryStop.Time, list.Query, reader, StopHints.InParts);
        }

        var counts = preview.Tally.Counts;
        List<(string, object)> fields =
        [
            ("skipped", counts.Skipped + counts.Kept), ("skippedDocuments", preview.Skipped),
            ("conflicts", counts.Conflicts), ("conflicting", preview.Tally.Conflicting), ("invalid", counts.Invalid),
        ];
        if (preview.Deleted.Count > 0)
        {
            fields.AddRange(("deleted", preview.Deleted.Count), ("deletedIds", preview.Deleted));
        }

        var answer = lists.Answer(list with { Query = bulkChange.Query }, preview.ToPage(), context);
        if (answer is not PageHttpResult page)
        {
            return answer;
        }

        return admission.HoldResponse(context, preview.Bytes) ?? (IResult)(page with { MoreFields = fields });
    }

    private Problem Explain(WriteResult refusal) => refusal switch
    {
        DocumentRefusal.Overloaded or WriteResult.TooSlow => Problems.Busy("Too many lists are being read."),
        DocumentRefusal.NotStored(var gap) => Problems.NoRestorePoint(gap),
        DocumentRefusal.HistoryGone(var first) => Problems.RestorePointGone(first),
        _ => ReadRefusals.OfRestorePoint(refusal, node.Status),
    };
}

/// <summary>A feature of a request to a read-only node: <c>_restore</c> is refused unless it is a preview.</summary>
public sealed record OnlyPreview;
