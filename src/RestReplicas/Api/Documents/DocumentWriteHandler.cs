using Microsoft.Net.Http.Headers;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Limits;
using RestReplicas.Api.Patches;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Api.Documents;

/// <summary>Step 1 of "The life of a write" (PROTOCOL.md): converts a request to a command. A patch is converted when it is proposed.</summary>
public sealed class DocumentWriteHandler(
    WriteCoordinator coordinator, RequestBodyReader bodies, PatchBodyReader patches, PatchProposer proposer, WorkThreads threads, DocumentOptions limits, WriteOptions options)
{
    public async Task<IResult> Post(string collection, HttpContext context)
    {
        if (EntityTags.HeaderOfCondition(context.Request) is { } condition)
        {
            return Problems.InvalidRequest(condition, "A POST makes a new document, so there is no version to compare. PUT takes conditions.");
        }

        // The id is generated once, so that every retry of the command uses the same id.
        return await Store(collection, Guid.CreateVersion7().ToString(), $"/v1/{collection}", context);
    }

    public Task<IResult> Put(string collection, string id, HttpContext context) => Store(collection, id, $"/v1/{collection}/{id}", context);

    public async Task<IResult> Patch(string collection, string id, HttpContext context)
    {
        var (patch, body, patchProblem) = await patches.Read(context.Request);
        if (patchProblem is not null)
        {
            return patchProblem;
        }

        var (problem, conditions) = await WriteConditions.Read(context.Request, $"/v1/{collection}/{id}", body, options, threads);
        problem ??= conditions switch
        {
            { Condition: Condition.Absent } => Problems.InvalidRequest(HeaderNames.IfNoneMatch, "A PATCH changes an existing document. PUT creates one."),
            { Acks: Acks.Leader } => Problems.InvalidRequest("acks", "acks=leader responds before the outcome is known, so it cannot be used with a patch."),
            _ => null,
        };
        return problem is not null ? problem
            : await coordinator.Execute(context, new PatchWriteRequest(new(collection, id, conditions.Condition, default, conditions.Expiry), patch!, proposer, conditions));
    }

    public async Task<IResult> Delete(string collection, string id, HttpContext context) =>
        WriteConditions.Read(context.Request, $"/v1/{collection}/{id}", default, options, out var conditions) is { } problem
            ? problem
            : await coordinator.Execute(context, new DocumentWriteRequest(new Change.Delete(collection, id, conditions.Condition), conditions));

    private async Task<IResult> Store(string collection, string id, string path, HttpContext context)
    {
        var body = await bodies.Read(context.Request, limits);
        if (body.Problem is { } bodyProblem)
        {
            return bodyProblem;
        }

        var (problem, conditions) = await WriteConditions.Read(context.Request, path, body.Bytes, options, threads);
        var hint = HttpMethods.IsPost(context.Request.Method) ? OwnIdHint.Of(collection, body.Bytes) : null;
        return problem is not null ? problem
            : await coordinator.Execute(context, new DocumentWriteRequest(new Change.Put(collection, id, conditions.Condition, body.Bytes, conditions.Expiry), conditions, hint));
    }
}

/// <summary>A change of one document or index that does not depend on what is stored.</summary>
/// <param name="Hint">A hint at a possible mistake in the request; null if there is none.</param>
public record DocumentWriteRequest(Change Change, WriteConditions Conditions, string? Hint = null) : WriteRequest(Conditions)
{
    public override ValueTask<WriteResult> Propose(Node node, WriteBudget.Claim claim, Deadline deadline, CancellationToken cancelled) =>
        node.Write(new(Conditions.Key, [Change]), Conditions.Acks, deadline.Remaining, CancellationToken.None);

    public override WriteAnswer Answer(WriteAnswer result) => result.ForDocument(
        Change is Change.PutIndex ? $"{Change.Collection}/_indexes" : Change.Collection,
        result.Id ?? Change.Id, // a repeated POST proposed a new id, but the document has the id of the first request
        Conditions,
        Conditions.WantsDocument ? (Change as Change.Put)?.Body : null,
        Hint);

    public override Problem Refuse(Problem problem, int change) => Problems.For(Change.Condition, problem);
}

/// <summary>A patch of one document. Its change is computed again for every attempt.</summary>
/// <param name="Put">The change without its body, which the patch computes.</param>
public sealed record PatchWriteRequest(Change.Put Put, Patch Patch, PatchProposer Proposer, WriteConditions Conditions)
    : WriteRequest(Conditions)
{
    private Change? _last;

    public override bool HasPatches => true;

    private DocumentName Name => new(Put.Collection, Put.Id);

    public override ValueTask<WriteResult> Propose(Node node, WriteBudget.Claim claim, Deadline deadline, CancellationToken cancelled) =>
        Proposer.Propose([Name], Compute, claim, Conditions.Acks, deadline, cancelled);

    public override WriteAnswer Answer(WriteAnswer result) => result.ForDocument(
        Put.Collection,
        Put.Id,
        Conditions,
        !Conditions.WantsDocument ? null : result.Replayed ? Proposer.Read(Name, result.At) : (_last as Change.Put)?.Body);

    private Command Compute(PatchBudget work) => new(Conditions.Key, [_last = Proposer.Compute(Put, Patch, work)]);
}
