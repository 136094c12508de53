using RestReplicas.Api.Access;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Limits;
using RestReplicas.Api.Patches;
using RestReplicas.Documents.Batches;
using RestReplicas.Documents.Patches;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Batches;

/// <summary>Handles POST <c>/v1/_batch</c>: changes several documents atomically.</summary>
public sealed class BatchHandler(
    WriteCoordinator coordinator,
    ReadCoordinator reads,
    DocumentReader reader,
    RequestBodyReader bodies,
    RequestWork work,
    Admission admission,
    DocumentPatcher patcher,
    DocumentOptions limits,
    WriteOptions options)
{
    private static readonly string[] MediaTypes = [RequestBodyReader.MediaType];

    public async Task<IResult> Post(HttpContext context)
    {
        var max = limits.MaxBatchBytes;
        var received = await bodies.ReadBytes(context.Request, max, MediaTypes);
        var body = received.Bytes;
        if (received.Problem is { } bodyProblem)
        {
            return bodyProblem.Status == StatusCodes.Status413PayloadTooLarge
                ? bodyProblem with { Detail = $"A batch has at most {max} bytes here (Documents:MaxBatchBytes)." }
                : bodyProblem;
        }

        var read = new BatchRequestReader(body, limits).Read;
        var (operations, malformed) = await (
            PatchBodyReader.MayCompile(body) ? work.Run(context, read) : work.Run(context, body.Length, read));
        if ((malformed is null ? CheckKey(context, operations) : Problems.InvalidBatch(malformed)) is { } refusal)
        {
            return refusal;
        }

        var (fault, conditions) = await WriteConditions.Read(context.Request, "/v1/_batch", body, options, work, storesOne: false);
        if ((fault ?? CheckConditions(context.Request, conditions, operations)) is { } problem)
        {
            return problem;
        }

        // Step 1 of "The life of a write" (PROTOCOL.md): the request is valid. Patches become changes when the batch is
        // proposed.
        var write = new BatchWriteRequest(new Batch(operations, max, patcher), conditions);
        if (write.Batch.FilterBytes > 0 && bodies.Reserve(context.Request, body.Length + write.Batch.FilterBytes) is { } full)
        {
            return full;
        }

        var isReadOnly = ApiKey.Of(context) is { } key && !key.Has(KeyScopes.Write);
        return isReadOnly ? await Check(context, write) : await coordinator.Execute(context, write);
    }

    /// <summary>
    /// Answers a batch of checks for a read-only key. Nothing is written, not even to the log: a leader confirms the state instead.
    /// </summary>
    private Task<IResult> Check(HttpContext context, BatchWriteRequest write)
    {
        var requirements = new ReadRequirements(
            ReadConsistency.Linearizable, MaxStaleness: null, MinPosition: null, write.Conditions.Timeout, OnlyIfCached: false);
        return reads.Serve(context, requirements, async () =>
        {
            var result = await write.Batch.Check(reader, admission.ClientOf(context), RequestDeadline.Of(context, requirements.Timeout));
            return (result is WriteResult.Applied applied ? applied.Position : reader.Applied, WriteResponse.Of(write, result));
        });
    }

    /// <summary>Returns the first refusal. Checks need the read or the write scope: they reveal no more than a write's condition.</summary>
    private static Problem? CheckKey(HttpContext context, IReadOnlyList<BatchOperation> operations)
    {
        var key = ApiKey.Of(context);
        for (var i = 0; key is not null && i < operations.Count; i++)
        {
            var scopes = operations[i].Change is Change.Check ? KeyScopes.Read | KeyScopes.Write : KeyScopes.Write;
            var collection = operations[i].Change.Collection;
            var ofFilter = operations[i].Patch?.Where is null ? null : key.Check(KeyScopes.Read, collection); // a match reveals content
            if ((key.Check(scopes, collection) ?? ofFilter) is { } problem)
            {
                context.RequestServices.GetRequiredService<AccessLog>().Refused(key.Name!);
                return problem with { Operation = i, Path = $"/operations/{i}" };
            }
        }

        return null;
    }

    private static Problem? CheckConditions(HttpRequest request, WriteConditions conditions, IReadOnlyList<BatchOperation> operations) =>
        EntityTags.HeaderOfCondition(request) switch
        {
            { } header => Problems.InvalidRequest(header, "Put conditions into the operations, as \"ifMatch\" and \"ifNoneMatch\"."),
            null when conditions.Acks == Acks.Leader && !operations.All(o => o is { Patch: null, Change.Condition: null }) =>
                Problems.InvalidRequest(
                    "acks", "acks=leader responds before the outcome is known, so it cannot be used with conditions or patches."),
            _ => null,
        };
}
