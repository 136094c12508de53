using RestReplicas.Api.Access;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Documents;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Lists;
using RestReplicas.Api.Patches;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Api.Collections;

/// <summary>Handles DELETE and PATCH of all documents that match filters, and DELETE of a whole collection.</summary>
public sealed class CollectionWriteHandler(
    WriteCoordinator coordinator, SelectionReader reader, PatchProposer proposer, PatchBodyReader patches, DocumentOptions limits, WriteOptions options)
{
    public async Task<IResult> Delete(string collection, HttpContext context)
    {
        var query = new QueryStringReader(context.Request);
        if (query.OneOf("all", "true") is null || MaySelectAll(context.Request))
        {
            return await Change(collection, query, null, default, context);
        }

        var empty = new Change.DeleteAll(collection, KeepsIndexes: query.OneOf("keep", "indexes") is not null);
        var conditions = WriteConditions.Read(query, options);
        IdempotencyKey? key = null;
        return (query.Finish() ?? Check(context, conditions.Acks)
            ?? IdempotencyKeyHeader.Read(context.Request, $"/v1/{collection}?all&{empty.KeepsIndexes}", default, out key)) is { } problem
            ? problem
            : await coordinator.Execute(context, new CollectionEmptyRequest(empty, conditions with { Key = key }));
    }

    public async Task<IResult> PatchMatching(string collection, HttpContext context)
    {
        var (patch, body, problem) = await patches.Read(context.Request);
        return problem is not null ? problem : await Change(collection, new(context.Request), patch, body, context);
    }

    private async Task<IResult> Change(string collection, QueryStringReader query, Patch? patch, ReadOnlyMemory<byte> body, HttpContext context)
    {
        var conditions = WriteConditions.Read(query, options);
        var isClear = MaySelectAll(context.Request) && query.OneOf("all", "true") is not null;
        var isLimited = query.Text("limit") is not null;
        var list = ListRequest.Read(query, collection, limits);
        IdempotencyKey? key = null;
        if ((query.Finish() ?? Check(context, conditions.Acks) ?? CheckSelection(list!, patch)
            ?? ApiKey.Of(context)?.Check(KeyScopes.Read, collection) // the number of matches reveals what the documents contain
            ?? IdempotencyKeyHeader.Read(context.Request, $"/v1/{collection}?{Convert.ToHexString(list!.QueryKey.Span)}", body, out key)) is { } problem)
        {
            return problem;
        }

        var most = isLimited ? list!.Query.Limits.Documents : int.MaxValue;
        return await coordinator.Execute(context, new SelectionWriteRequest(list!, most, patch, isClear, conditions with { Key = key }, reader, proposer, limits.MaxPatchWork));
    }

    /// <summary>Whether a filter also selects documents without its member. A misspelled name then selects all: all=true must confirm it.</summary>
    private static bool MaySelectAll(HttpRequest request) =>
        request.Query.Any(given => given.Key.EndsWith("[ne]", StringComparison.Ordinal) || (given.Key.EndsWith("[exists]", StringComparison.Ordinal) && given.Value == "false"));

    internal static Problem? Check(HttpContext context, Acks acks) =>
        EntityTags.HeaderOfCondition(context.Request) is { } condition ? Problems.InvalidRequest(condition, "Several documents have no common version. Use a batch, with a condition for each.")
        : acks == Acks.Leader ? Problems.InvalidRequest("acks", "acks=leader responds before the outcome is known, so it cannot report the number of documents.")
        : null;

    /// <summary>Refuses a request without filters: a URL whose id got lost (<c>/v1/books/</c>) must not delete all books.</summary>
    private static Problem? CheckSelection(ListRequest list, Patch? patch) => list switch
    {
        { Query.Order.Paths.Count: > 0 } or { Fields: not null } =>
            Problems.InvalidRequest("sort", "Documents are changed in the order of their ids, and are not returned."),
        { Filters.Count: > 0 } => null,
        _ when patch is null => Problems.InvalidRequest("query", "Select documents with filters, as in a list (author=Snorri), or the whole collection with all=true."),
        _ => Problems.InvalidRequest("query", "Select documents with filters, as in a list: author=Snorri."),
    };
}

/// <summary>Deletes all documents of a collection in one change, whose result is their number.</summary>
internal sealed record CollectionEmptyRequest(Change.DeleteAll Empty, WriteConditions Conditions) : DocumentWriteRequest(Empty, Conditions)
{
    public override WriteAnswer Answer(WriteAnswer result) =>
        new(result.At, StatusCodes.Status200OK) { Body = WriteAnswer.Json(new SelectionBody { Deleted = long.Parse(result.Id!, CultureInfo.InvariantCulture) }), Before = result.At };
}
