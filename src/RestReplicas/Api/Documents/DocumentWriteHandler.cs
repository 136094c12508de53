using Microsoft.Net.Http.Headers;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.Patches;
using RestReplicas.Documents;
using RestReplicas.Documents.Patches;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Api.Documents;

/// <summary>Step 1 of "The life of a write" (PROTOCOL.md): converts a request to a change. A patch is applied when proposed.</summary>
public sealed class DocumentWriteHandler(
    WriteCoordinator coordinator,
    RequestBodyReader bodies,
    PatchBodyReader patches,
    QueryBodyReader queries,
    DocumentPatcher patcher,
    RequestWork work,
    DocumentOptions limits,
    WriteOptions options)
{
    public async Task<IResult> Post(string collection, HttpContext context)
    {
        if (EntityTags.HeaderOfCondition(context.Request) is { } condition)
        {
            return Problems.InvalidRequest(
                condition, "A POST makes a new document, so there is no version to compare. PUT takes conditions.");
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

        var (fault, conditions) = await WriteConditions.Read(context.Request, $"/v1/{collection}/{id}", body, options, work);
        if ((fault ?? CheckPatchConditions(conditions)) is { } problem)
        {
            return problem;
        }

        var put = new Change.Put(collection, id, conditions.Condition, Body: default, conditions.Expiry);
        var write = new DocumentPatch(new TargetedPatch(put, patch!), patcher);
        return await coordinator.Execute(context, new PatchWriteRequest(write, conditions));
    }

    public async Task<IResult> Delete(string collection, string id, HttpContext context)
    {
        if (WriteConditions.Read(context.Request, $"/v1/{collection}/{id}", body: default, options, out var conditions) is { } problem)
        {
            return problem;
        }

        if (await queries.RefuseIgnoredFilter(context, QueryRoute.Delete, mayBeDocument: true) is { } ignored)
        {
            return ignored;
        }

        var delete = new Change.Delete(collection, id, conditions.Condition);
        return await coordinator.Execute(context, new DocumentWriteRequest(delete, conditions));
    }

    private static Problem? CheckPatchConditions(WriteConditions conditions) => conditions switch
    {
        { Condition: Condition.Absent } =>
            Problems.InvalidRequest(HeaderNames.IfNoneMatch, "A PATCH changes an existing document. PUT creates one."),
        { Acks: Acks.Leader } =>
            Problems.InvalidRequest("acks", "acks=leader responds before the outcome is known, so it cannot be used with a patch."),
        _ => null,
    };

    private async Task<IResult> Store(string collection, string id, string path, HttpContext context)
    {
        var body = await bodies.Read(context.Request, limits);
        if (body.Problem is { } bodyProblem)
        {
            return bodyProblem;
        }

        if (await work.Run(context, body.Bytes.Length, () => UpdateOperators.FindAtTop(body.Bytes)) is { } name)
        {
            var detail = $"The body would be stored as the whole document, with {name} as a field. To apply the operator, send the body "
                + "with PATCH. To store such a field, use a 'put' in a batch.";
            return Problems.InvalidDocument(new(detail, 0, $"/{name}"));
        }

        var (problem, conditions) = await WriteConditions.Read(context.Request, path, body.Bytes, options, work);
        if (problem is not null)
        {
            return problem;
        }

        var put = new Change.Put(collection, id, conditions.Condition, body.Bytes, Expiry.Resolve(conditions.Expiry));
        return await coordinator.Execute(context, new DocumentWriteRequest(put, conditions));
    }
}

/// <summary>A change of one document or index that does not depend on what is stored.</summary>
public record DocumentWriteRequest(Change Change, WriteConditions Conditions) : WriteRequest(Conditions)
{
    public override ValueTask<WriteResult> Propose(DocumentWriter writer, WriteAttempt attempt, MemoryReserver reserve) =>
        writer.Write(attempt, [Change]);

    public override WriteResponse Answer(WriteResponse result) => result.ForDocument(
        Change is Change.PutIndex or ConstraintChange.PutUniqueIndex ? $"{Change.Collection}/_indexes" : Change.Collection,
        result.Id ?? Change.Id, // a repeated POST proposed a new id, but the document has the id of the first request
        Conditions,
        Conditions.WantsDocument ? (Change as Change.Put)?.Body : null);

    public override Problem Refuse(Problem problem, int change) => Problems.For(Change.Condition, problem);
}

/// <summary>A patch of one document. Its change is computed again for every attempt.</summary>
public sealed record PatchWriteRequest(DocumentPatch Patch, WriteConditions Conditions) : WriteRequest(Conditions)
{
    public override bool HasPatches => true;

    public override ValueTask<WriteResult> Propose(DocumentWriter writer, WriteAttempt attempt, MemoryReserver reserve) =>
        writer.Patch(attempt, Patch, reserve);

    public override WriteResponse Answer(WriteResponse result)
    {
        var document = Conditions.WantsDocument ? Patch.WrittenDocument(result.At, result.Replayed) : null;
        return result.ForDocument(Patch.Name.Collection, Patch.Name.Id, Conditions, document);
    }

    public override Problem Refuse(Problem problem, int change)
    {
        if (problem.Status != StatusCodes.Status404NotFound || !Patch.IsUpdate)
        {
            return problem;
        }

        var upsert = $$"""{"where": {".id": "{{Patch.Name.Id}}"}, "update": …, "upsert": true}""";
        var advice = $"To update or create it, POST {upsert} to /v1/{Patch.Name.Collection}/_update.";
        return problem with { Detail = $"The collection has no document with that id, so nothing was changed. {advice}" };
    }
}
