using RestReplicas.Api.Access;
using RestReplicas.Api.Collections;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Documents;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Lists;
using RestReplicas.Api.Patches;
using RestReplicas.Storage.Indexes;

namespace RestReplicas.Api.Past;

/// <summary>Handles requests for the versions of a document, and restores documents. The handlers of documents and lists also read the past.</summary>
public sealed class PastHandler(
    ReadCoordinator reads, WriteCoordinator writes, ListHandler lists, SelectionReader reader, PatchProposer proposer, DocumentOptions limits, ReadOptions readOptions, WriteOptions options)
{
    public Task<IResult> Versions(string collection, string id, HttpContext context)
    {
        var query = new QueryStringReader(context.Request);
        var requirements = ReadRequirements.Read(context.Request, query, readOptions) with { NeedsHistory = true };
        var limit = (int?)query.Number("limit", 1, limits.MaxPageSize, "versions") ?? limits.PageSize;
        var (key, cursor) = (Encoding.UTF8.GetBytes($"{collection}/{id}/_versions"), query.Text("cursor"));
        var after = cursor is null ? null : Cursor.Read(cursor, key);
        if (cursor is not null && after is null)
        {
            query.Refuse("cursor", "The cursor must be 'next' of the previous page, for the same document. Start again without a cursor.");
        }

        var list = new ListQuery(collection, [], new([new(MemberPath.Version, Descending: true)]), after) { VersionsOf = id, Limits = new(limit, limits.MaxScan, limits.MaxScanBytes) };
        return query.Finish() is { } problem ? Task.FromResult<IResult>(problem) : reads.Serve(context, requirements, () => lists.Read(new(list, [], null, key), context));
    }

    public async Task<IResult> Forget(string collection, string id, HttpContext context) =>
        WriteConditions.Read(context.Request, $"/v1/{collection}/{id}/_versions", default, options, out var conditions) is { } problem ? problem
            : EntityTags.HeaderOfCondition(context.Request) is { } condition ? Problems.InvalidRequest(condition, "This request takes no condition: it removes all former versions.")
            : await writes.Execute(context, new ForgetRequest(new(collection, id), conditions));

    public async Task<IResult> Restore(string collection, HttpContext context)
    {
        var query = new QueryStringReader(context.Request);
        var conditions = WriteConditions.Read(query, options);
        var (at, until, isPreview) = (query.Moment(".at"), query.Moment(".until"), query.OneOf("preview", "true") is not null);
        var isLimited = query.Text("limit") is not null;
        if (at is null)
        {
            query.Refuse(".at", "Give a time before the mistake: the documents that existed then and are missing now are restored. For example, .at=2026-11-21T20:00.");
        }

        if (until?.Position is null && until?.Time <= at?.Time)
        {
            query.Refuse(".until", ".until ends the period to undo, so it must be later than .at.");
        }

        var list = ListRequest.Read(query, collection, limits, at, until?.Text ?? "");
        IdempotencyKey? key = null;
        if ((query.Finish() ?? CollectionWriteHandler.Check(context, conditions.Acks)
            ?? (list!.Query.Order.Paths.Count > 0 || list.Fields is not null ? Problems.InvalidRequest("sort", "Whole documents are restored, in the order of their ids.") : null)
            ?? ApiKey.Of(context)?.Check(KeyScopes.Read, collection)
            ?? IdempotencyKeyHeader.Read(context.Request, $"/v1/{collection}/_restore?{Convert.ToHexString(list!.QueryKey.Span)}", default, out key)) is { } problem)
        {
            return problem;
        }

        if (isPreview)
        {
            var requirements = new ReadRequirements(ReadConsistency.Leader, null, null, conditions.Timeout, OnlyIfCached: false).With(at);
            return await reads.Serve(context, requirements, () => Preview(list!, new(until), Deadline.After(conditions.Timeout / 2), context));
        }

        var most = isLimited ? list!.Query.Limits.Documents : int.MaxValue;
        return await writes.Execute(context, new SelectionWriteRequest(list!, most, null, IsClear: true, conditions with { Key = key }, reader, proposer, limits.MaxPatchWork) { Restoration = new(until) });
    }

    /// <summary>Lists the documents that would be restored: a full page, or those that are found in time.</summary>
    private async ValueTask<(Protocol.Position Applied, IResult Answer)> Preview(ListRequest list, Restoration restoration, Deadline deadline, HttpContext context)
    {
        var (found, most, next) = (new List<Storage.StoredDocument>(), list.Query.Limits.Documents, list.Query.After ?? new([], ""));
        do
        {
            var (step, refusal) = await reader.Read(list, next, most - found.Count, null, new(0), null, isClear: true, restoration);
            if (refusal is not null)
            {
                return (default, Problems.Busy("Too many lists are being read."));
            }

            found.AddRange(step!.Restored);
            next = step.Next;
        }
        while (next is not null && found.Count < most && !deadline.IsOver);
        var page = new ListResult.Page(found, next, new(found.Count, Index: null)) { Count = new(found.Count, IsExact: next is null && list.Query.After is null) };
        return (reader.Applied, lists.Answer(list, page, context));
    }
}

internal sealed record ForgetRequest(Change.Forget Forget, WriteConditions Conditions) : DocumentWriteRequest(Forget, Conditions)
{
    public override WriteAnswer Answer(WriteAnswer result) => result.Done is null ? base.Answer(result) : new(result.At, StatusCodes.Status204NoContent);
}
