using System.IO.Hashing;
using RestReplicas.Api.Access;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Documents;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Patches;
using RestReplicas.Api.Queries;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Documents.BulkChanges;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.BulkChanges;

/// <summary>Deletes or patches all documents that match filters, in the URL or in the body, and empties a collection.</summary>
public sealed class BulkChangeHandler(
    WriteCoordinator coordinator,
    BulkChangeWriter bulkChanges,
    DocumentReader reader,
    QueryBodyReader bodies,
    PatchBodyReader patches,
    QueryCosts costs,
    WriteHints hints,
    DocumentOptions limits,
    WriteOptions options)
{
    private static readonly string[] ParametersOfEmptying = ["all", "keep", "acks", "timeout"];

    public async Task<IResult> Delete(string collection, HttpContext context)
    {
        if (await bodies.RefuseIgnoredFilter(context, QueryRoute.Delete) is { } ignored)
        {
            return ignored;
        }

        var query = new QueryStringReader(context.Request);
        var hasFilter = query.All.Any(given => !ParametersOfEmptying.Contains(given.Key));
        return MeansAll(query) && !hasFilter ? await Empty(collection, query, context) : await ChangeMatching(collection, query, context);
    }

    public Task<IResult> PatchMatching(string collection, HttpContext context) => ChangeMatching(
        collection, new QueryStringReader(context.Request), context, list => patches.Read(context.Request, list.Query.Filters));

    public Task<IResult> DeleteWhere(string collection, HttpContext context) => bodies.Serve(
        context, QueryRoute.Delete, query => ChangeMatching(collection, query, context));

    public Task<IResult> PatchWhere(string collection, HttpContext context) => bodies.Serve(context, QueryRoute.Patch, query =>
        ChangeMatching(
            collection,
            query,
            context,
            list => patches.Read(context.Request, query.Body!, list.Query.Filters, list.Where?.Bytes ?? 0),
            WriteConditions.ReadExpiry(query)));

    /// <summary>Refuses the conditions and parameters that no change of several documents takes.</summary>
    internal static Problem? CheckConditions(HttpContext context, Acks acks)
    {
        if (EntityTags.HeaderOfCondition(context.Request) is { } condition)
        {
            return Problems.InvalidRequest(condition, "Several documents have no common version. Use a batch, with a condition for each.");
        }

        if (acks == Acks.Leader)
        {
            return Problems.InvalidRequest(
                "acks", "acks=leader responds before the outcome is known, so it cannot report the number of documents.");
        }

        return null;
    }

    /// <summary>Whether the client confirms its filters, or that it has none.</summary>
    internal static bool MeansAll(QueryStringReader query) => query.OneOf("all", "true") is not null;

    private static int HashPatch(ReadOnlySpan<byte> patch, string expires)
    {
        var hash = new XxHash32();
        hash.Append(patch);
        hash.Append(Encoding.UTF8.GetBytes(expires));
        return (int)(hash.GetCurrentHashAsUInt32() & int.MaxValue);
    }

    /// <summary>Refuses a request without filters: a URL whose id got lost (<c>/v1/books/</c>) must not delete all books.</summary>
    private static Problem? CheckBulkChange(QueryStringReader query, QueryRequest list, BulkOperation operation)
    {
        if (list.Query.Order.Paths.Count > 0 || list.Fields is not null)
        {
            return Problems.InvalidRequest("sort", "Documents are changed in the order of their ids, and are not returned.");
        }

        if (MeansAll(query) && list.Filters.Any(given => given is { Name: "keep", Value: "indexes" }))
        {
            return Problems.InvalidRequest("keep", "Leave out keep=indexes: a deletion keeps all indexes.");
        }

        if (list.HasFilter)
        {
            return null;
        }

        if (query.IsFromBody)
        {
            const string Advice =
                "The body has no filter, so nothing was changed. Select documents with 'where', or all with \"all\": true.";
            return MeansAll(query) ? null : Problems.InvalidRequest(QueryField.Where.Name, Advice);
        }

        var advice = operation is BulkDelete
            ? "Select documents with filters in the URL (author=Snorri), or POST a filter in JSON to _delete: a DELETE takes no body. "
                + "all=true, without 'limit' and 'cursor', deletes all documents."
            : "Select documents with filters in the URL (author=Snorri), or POST a filter in JSON, or \"all\": true, to _patch.";
        return Problems.InvalidRequest("query", advice);
    }

    private async Task<IResult> Empty(string collection, QueryStringReader query, HttpContext context)
    {
        var namesIndexes = query.OneOf("keep", "indexes") is not null; // they stay anyway, but stored fingerprints have the parameter
        var conditions = WriteConditions.Read(query, options);
        if ((query.Finish() ?? CheckConditions(context, conditions.Acks)) is { } problem)
        {
            return problem;
        }

        var path = $"/v1/{collection}?all&{namesIndexes}";
        if (IdempotencyKeyHeader.Read(context.Request, path, body: default, out var key) is { } keyProblem)
        {
            return keyProblem;
        }

        var empty = new Change.DeleteAll(collection, KeepsIndexes: true);
        var response = await coordinator.Execute(context, new CollectionEmptyRequest(empty, conditions with { Key = key }));
        return UnkeyedChanges.DiscourageRepeat(response, context.Request);
    }

    /// <param name="readPatch">
    /// Reads the patch; null for a deletion. It runs after the filters are read, because an update can refer to them.
    /// </param>
    private async Task<IResult> ChangeMatching(
        string collection,
        QueryStringReader query,
        HttpContext context,
        Func<QueryRequest, ValueTask<ReceivedPatch>>? readPatch = null,
        Expiry? expiry = null)
    {
        var conditions = WriteConditions.Read(query, options);
        var meansAll = MeansAll(query);
        var isLimited = query.Text("limit") is not null;
        var declared = DeclaredFields.Read(query);
        if (await bodies.Parse(context, query, () => QueryRequest.Read(query, collection, limits), parsed => parsed.Where) is not { } list)
        {
            return query.Finish()!;
        }

        var (patch, identity, patchProblem) = readPatch is null ? default : await readPatch(list);
        if (patchProblem is not null)
        {
            return patchProblem;
        }

        BulkOperation operation = readPatch is null ? new BulkDelete() : new BulkPatch(patch!, limits, reader.Collation, expiry);
        if ((CheckConditions(context, conditions.Acks) ?? CheckBulkChange(query, list, operation)) is { } problem)
        {
            return problem;
        }

        // The number of matches reveals what the documents contain.
        if (ApiKey.Of(context)?.Check(KeyScopes.Read, collection) is { } forbidden)
        {
            return forbidden;
        }

        var route = query.Body is { } body ? $"/v1/{collection}/{body.Route.Name}" : $"/v1/{collection}";
        var (key, keyProblem) = await bodies.Run(context, query, () => BulkChangeKey.Read(context.Request, route, query, list, identity));
        if (keyProblem is not null)
        {
            return keyProblem;
        }

        var expires = expiry is null ? "" : query.Text(ExpiryText.Name)!;
        var patchHash = patch is null ? 0 : HashPatch(identity.Span, expires);
        if (list.Query.After?.Record is { } record && record.PatchHash != patchHash)
        {
            return Problems.InvalidRequest(
                "cursor",
                "The cursor is from a change with another method or patch. Send the same patch, with its fields in the same order, "
                + "and the same 'expires'. Without a cursor, a patch is applied to the earlier parts again.");
        }

        var rules = new ChangeRules(list, meansAll, operation as BulkPatch, reader) { IsLimited = isLimited, Declared = declared };
        var bulkChange = new BulkChange(list.Query, operation, isLimited ? list.Query.Limits.Documents : int.MaxValue)
        {
            MustFinish = !isLimited && !list.AcceptsPart(context.Request),
            AcceptsPart = PreferHeader.AcceptsPart(context.Request),
            ListRules = rules.List,
            PatchHash = patchHash,
        };
        var write = new BulkChangeRequest(bulkChanges, new BulkChangeProgress(bulkChange), list.QueryKey, conditions with { Key = key });
        var response = await write.Execute(coordinator, context);
        if (response is not WriteResponse done)
        {
            return response;
        }

        costs.Report(context, list.Query, write.Progress.Search.Time, write.Progress.Search.Cost);
        var needsHint = done.Problem is null && write.HasNoMatch;
        return needsHint && await hints.OfNoMatch(done, list, write.Progress.Search.Cost, context) is { } hint
            ? done with { Body = WriteResponse.Json(write.ToBody() with { Hint = hint }) }
            : done;
    }
}

/// <summary>Deletes all documents of a collection in one change, whose result is their number.</summary>
internal sealed record CollectionEmptyRequest(Change.DeleteAll Empty, WriteConditions Conditions) : DocumentWriteRequest(Empty, Conditions)
{
    public override CommandKind Kind => CommandKind.BulkChange;

    public override WriteResponse Answer(WriteResponse result)
    {
        var body = new BulkChangeBody { Deleted = result.Done!.CountEmptied() };
        return new(result.At, StatusCodes.Status200OK)
        {
            Body = WriteResponse.Json(body),
            Entries = new EntryRange(result.At, result.At),
            Request = RequestName.OfEntry(result.At),
            Replayed = result.Replayed,
        };
    }
}
