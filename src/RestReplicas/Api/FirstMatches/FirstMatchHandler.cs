using RestReplicas.Api.Access;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Patches;
using RestReplicas.Api.Queries;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Documents;
using RestReplicas.Documents.FirstMatches;
using RestReplicas.Documents.Patches;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.FirstMatches;

/// <summary>Handles POST <c>_update</c>: updates the first document that matches a filter, or creates it.</summary>
public sealed class FirstMatchHandler(
    WriteCoordinator coordinator,
    FirstMatchWriter writer,
    DocumentPatcher patcher,
    DocumentReader reader,
    QueryBodyReader bodies,
    PatchBodyReader patches,
    QueryCosts costs,
    WriteHints hints,
    DocumentOptions limits,
    WriteOptions options)
{
    public Task<IResult> Post(string collection, HttpContext context) =>
        bodies.Serve(context, QueryRoute.Update, query => Update(collection, query, context));

    private static Problem? CheckConditions(QueryBody body, HttpRequest request, Acks acks)
    {
        if (body.Where.IsEmpty)
        {
            return Problems.InvalidRequest(QueryField.Where.Name, """The body has no 'where'. To take any document, send "where": {}.""");
        }

        if (acks == Acks.Leader)
        {
            return Problems.InvalidRequest("acks", "acks=leader responds before the outcome is known, so it cannot return the document.");
        }

        return EntityTags.HeaderOfCondition(request) is { } header
            ? Problems.InvalidRequest(header, """Put the condition into 'where': {".version": "7.48213"}.""")
            : null;
    }

    private static (IdempotencyKey? Key, Problem? Problem) ReadKey(string collection, HttpContext context)
    {
        var problem = IdempotencyKeyHeader.Read(context.Request, $"/v1/{collection}/_update", RequestBody.Of(context), out var key);
        return (key, problem);
    }

    private async Task<IResult> Update(string collection, QueryStringReader query, HttpContext context)
    {
        var conditions = WriteConditions.Read(query, options);
        var forbidden = ApiKey.Of(context)?.Check(KeyScopes.Read, collection);
        if ((forbidden ?? CheckConditions(query.Body!, context.Request, conditions.Acks)) is { } refusal)
        {
            return refusal;
        }

        var (list, update, updateProblem) = await Read(collection, query, context);
        var (key, keyProblem) = await bodies.Run(context, query, () => ReadKey(collection, context));
        if ((updateProblem ?? keyProblem) is { } problem)
        {
            return problem;
        }

        var request = new FirstMatchRequest(writer, update!, conditions with { Key = key });
        var response = await coordinator.Execute(context, request);
        if (update!.Cost is { } cost && !context.Response.HasStarted)
        {
            costs.Report(context, update.Query, update.SearchTime, cost);
        }

        if (response is Problem { Status: StatusCodes.Status404NotFound } noMatch)
        {
            var hint = await hints.OfNoMatch(noMatch, list!, update.Cost ?? new QueryCost(Rows: 0, Index: null), context);
            return noMatch with { Hint = hint };
        }

        return response;
    }

    private async ValueTask<(QueryRequest? List, FirstMatchUpdate? Update, Problem? Problem)> Read(
        string collection, QueryStringReader query, HttpContext context)
    {
        var put = new Change.Put(collection, TargetedPatch.UnknownId, Condition: null, Body: default, WriteConditions.ReadExpiry(query));
        var isUpsert = query.Text(QueryField.Upsert.Parameter) is not null;
        var expiryOnInsert = WriteConditions.ReadExpiry(query, QueryField.ExpiresOnInsert.Parameter);
        if (expiryOnInsert is not null && !isUpsert)
        {
            query.Refuse(QueryField.ExpiresOnInsert.Parameter, UpdateFields.NeedsUpsert);
        }

        if (await bodies.Parse(context, query, () => QueryRequest.Read(query, collection, limits), parsed => parsed.Where) is not { } list)
        {
            return (null, null, query.Finish());
        }

        var received = await patches.Read(context.Request, query.Body!, list.Query.Filters, list.Where!.Bytes);
        if (received.Patch is not Patch.Update update)
        {
            return (list, null, received.Problem);
        }

        var fields = new UpdateFields(update, list.Where, query.Where, isUpsert, expiryOnInsert, Path: "");
        var (patch, fault) = await bodies.Run(context, query, () => fields.Read(put, limits));
        if (fault is not null)
        {
            return (list, null, Problems.InvalidQuery(fault));
        }

        return (list, new FirstMatchUpdate(list.Query, patch!, patcher) { CheckSort = CheckSort, FindHint = FindHint }, null);

        string? FindHint(QueryResult.Page matches) => matches.Items is [] ? null : QueryHints.OfItems(list, matches, reader);

        DocumentRefusal.Unclear? CheckSort(QueryResult.Page matches, QueryLimits timed) =>
            new QueryCheck(list, matches.Cost, timed, reader).OfSort(matches.Items) is { } refusal ? new("sort", refusal.Detail) : null;
    }
}
