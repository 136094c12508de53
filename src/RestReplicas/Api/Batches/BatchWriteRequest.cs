using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Json;
using RestReplicas.Api.Limits;
using RestReplicas.Api.Patches;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Api.Batches;

/// <summary>A batch. If it contains patches, its changes are computed again for every attempt.</summary>
/// <param name="MaxBytes">The maximum total size of all documents that the batch stores.</param>
public sealed record BatchWriteRequest(
    IReadOnlyList<BatchOperation> Operations, PatchProposer Proposer, long MaxBytes, WriteConditions Conditions)
    : WriteRequest(Conditions)
{
    private List<Change> _last = [];

    public override bool HasPatches => Operations.Any(operation => operation.Patch is not null);

    public override ValueTask<WriteResult> Propose(Node node, WriteBudget.Claim claim, Deadline deadline, CancellationToken cancelled)
    {
        List<DocumentName> patched =
        [
            .. Operations.Where(o => o.Patch is not null).Select(o => o.Name)
                .OrderBy(name => name.Collection, StringComparer.Ordinal).ThenBy(name => name.Id, StringComparer.Ordinal),
        ];
        return patched.Count == 0
            ? node.Write(Compute(new(0)), Conditions.Acks, deadline.Remaining, CancellationToken.None)
            : Proposer.Propose(patched, Compute, claim, Conditions.Acks, deadline, cancelled);
    }

    public override WriteAnswer Answer(WriteAnswer result)
    {
        var results = Operations.Select((o, i) => Result(o, i, result)).ToList();
        return result with
        {
            Status = result.Done is null ? StatusCodes.Status202Accepted : StatusCodes.Status200OK,
            Before = result.Done is null ? null : result.At,
            Body = WriteAnswer.Json(new BatchBody(result.At.ToString(), results)),
            Preference = PreferHeader.Applied(Conditions.Return, isWhole: results.TrueForAll(r => r.Document is not null || r.Version is null)),
        };
    }

    public override Problem Refuse(Problem problem, int change)
    {
        var within = problem.Operation is { } operation && Operations[change].Patch is Patch.Operations
            ? $"/patch/{operation}"
            : "";
        return Problems.For(Operations[change].Change.Condition, problem) with { Operation = change, Path = $"/operations/{change}{within}" };
    }

    private BatchResultBody Result(BatchOperation operation, int number, WriteAnswer result)
    {
        // A repeated post proposed a new id, but the document has the id of the first request.
        var name = operation.Name with { Id = result.Done?.Ids[number] ?? operation.Name.Id };
        var put = operation.Change as Change.Put;
        var document = put is null || !Conditions.WantsDocument || result.Done is null ? null
            : operation.Patch is null ? put.Body
            : result.Replayed ? Proposer.Read(name, result.At)
            : (_last[number] as Change.Put)?.Body;
        return new(
            result.Done is { } done ? WriteAnswer.StatusOf(done.Results[number]) : StatusCodes.Status202Accepted,
            name.Collection,
            name.Id,
            put is not null ? result.At.ToString() : null,
            document is { } text ? new RawJson(text) : null);
    }

    /// <summary>Computes the changes. Stops at the first refused one: the batch then fails as a whole, so later changes have no effect.</summary>
    private Command Compute(PatchBudget work)
    {
        var changes = new List<Change>(Operations.Count);
        var bytes = Operations.Sum(o => o.Change is Change.Put put ? put.Body.Length : 0L);
        foreach (var operation in Operations)
        {
            var change = operation.Patch is { } patch ? Proposer.Compute((Change.Put)operation.Change, patch, work) : operation.Change;
            if (operation.Patch is not null && change is Change.Put put && (bytes += put.Body.Length) > MaxBytes)
            {
                var tooLarge = new Refusal.PatchFailed(new(PatchErrorKind.TooLarge, 0, ""));
                change = new Change.Check(put.Collection, put.Id, put.Condition!, tooLarge);
            }

            changes.Add(change);
            if (change is Change.Check { Refusal: not null })
            {
                break;
            }
        }

        return new(Conditions.Key, _last = changes);
    }
}

/// <summary>The response to a batch.</summary>
/// <param name="Position">The batch's position, which is also the version of every document that it wrote.</param>
/// <param name="Results">A result for each operation, in their order.</param>
public sealed record BatchBody(string Position, IReadOnlyList<BatchResultBody> Results);

/// <param name="Status">The status that the operation would have had as a single request.</param>
/// <param name="Version">The document's new version; null if it was deleted.</param>
/// <param name="Document">The stored document; only with Prefer: return=representation.</param>
public sealed record BatchResultBody(
    int Status,
    string Collection,
    string Id,
    string? Version,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] object? Document = null);
