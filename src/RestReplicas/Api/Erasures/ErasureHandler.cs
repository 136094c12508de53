using RestReplicas.Api.Access;
using RestReplicas.Api.BulkChanges;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.LeaderRouting;
using RestReplicas.Api.Queries.Hints;
using RestReplicas.Documents.Erasures;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Queries;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Erasures;

/// <summary>Handles POST <c>_erase</c>: erases the history of each document that has a matching version.</summary>
public sealed class ErasureHandler(
    WriteCoordinator coordinator,
    ErasureWriter writer,
    DocumentReader reader,
    QueryBodyReader bodies,
    WriteHints hints,
    DocumentOptions limits,
    WriteOptions options)
{
    public Task<IResult> Post(string collection, HttpContext context) =>
        bodies.Serve(context, QueryRoute.Erase, query => Erase(collection, query, context));

    private static Problem? Validate(ErasureParameters parameters, WriteConditions conditions, HttpContext context)
    {
        if (!parameters.List.HasFilter)
        {
            return Problems.InvalidRequest(
                QueryField.Where.Name, "An erasure cannot be undone, so it needs a filter in 'where'. Nothing was erased.");
        }

        // The number of matches reveals what the versions contain.
        return BulkChangeHandler.CheckConditions(context, conditions.Acks)
            ?? ApiKey.Of(context)?.Check(KeyScopes.Read, parameters.List.Query.Collection);
    }

    /// <summary>The filter is a part of the key, of which the log gets only a hash. A fingerprint would let people guess it.</summary>
    private static KeyHash? KeyOf(HttpRequest request, ErasureParameters parameters) =>
        IdempotencyKeyHeader.Identify(request)?.Derive(Convert.ToHexString(SHA256.HashData(parameters.QueryKey))).Hash;

    /// <summary>An operator who restores an older backup has to erase these ids again.</summary>
    private static void Record(HttpContext context, string collection, IReadOnlyList<string> ids, bool isCertain)
    {
        var status = isCertain ? StatusCodes.Status200OK : StatusCodes.Status504GatewayTimeout;
        var accessLog = context.RequestServices.GetRequiredService<AccessLog>();
        accessLog.Erased(ApiKey.Of(context)?.Name ?? AccessLog.NoKey, $"POST /v1/{collection}/_erase", status, ids);
    }

    private async Task<IResult> Erase(string collection, QueryStringReader query, HttpContext context)
    {
        var conditions = WriteConditions.Read(query, options);
        var parameters = await bodies.Parse(
            context, query, () => ErasureParameters.Read(query, collection, limits), parsed => parsed.List.Where);
        if (parameters is null)
        {
            return query.Finish()!;
        }

        if (Validate(parameters, conditions, context) is { } problem)
        {
            return problem;
        }

        var cursor = parameters.Cursor is { } text ? ErasureCursor.Read(text, parameters.QueryKey) : ErasureCursor.Start;
        if (cursor is null)
        {
            return Problems.InvalidRequest(
                "cursor", "The cursor must be 'next' of the last response, with the same filter and 'preview'. Start again without it.");
        }

        var erasure = new Erasure(cursor.Place, cursor.Record)
        {
            Search = parameters.ToSearch(reader),
            Text = query.Body!.Text,
            IsPreview = parameters.IsPreview,
            Key = cursor.IsAtStart ? KeyOf(context.Request, parameters) : null,
            LogStep = (ids, result) => Record(context, collection, ids, isCertain: result is WriteResult.Applied),
        };
        var request = new ErasureRequest(writer, erasure, parameters, conditions)
        {
            MustFinish = parameters.Cursor is null && !PreferHeader.AcceptsPart(context.Request),
            HasKeyOfCaller = UnkeyedChanges.HasKeyOfCaller(context.Request),
        };
        var response = UnkeyedChanges.DiscourageRepeat(await Execute(request, context), context.Request);
        if (response is not WriteResponse { Problem: null } done || erasure is not { IsComplete: true, HasMatched: false })
        {
            return response;
        }

        var ofFilter = await hints.OfNoMatch(done, parameters.List, new QueryCost(Rows: 0, Index: null), context);
        return done with { Body = WriteResponse.Json(request.ToBody(ofFilter)) };
    }

    private async Task<IResult> Execute(ErasureRequest request, HttpContext context)
    {
        try
        {
            return await coordinator.Execute(context, request);
        }
        finally
        {
            // Only the leader that did not respond knows the ids.
            if (!request.Erasure.IsPreview && context.Features.Get<Attempts>() is { MayHaveWritten: true })
            {
                Record(context, request.Erasure.Collection, ids: [], isCertain: false);
            }
        }
    }
}
