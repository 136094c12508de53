using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Documents;
using RestReplicas.Documents.Batches;
using RestReplicas.Documents.Patches;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Api.Batches;

/// <summary>A batch. If it contains patches, its changes are computed again for every attempt.</summary>
public sealed record BatchWriteRequest(Batch Batch, WriteConditions Conditions) : WriteRequest(Conditions)
{
    public override bool HasPatches => Batch.HasPatches;

    public override CommandKind Kind => CommandKind.Batch;

    public override ValueTask<WriteResult> Propose(DocumentWriter writer, WriteAttempt attempt, MemoryReserver reserve) =>
        Batch.HasPatches ? writer.Patch(attempt, Batch, reserve) : writer.Write(attempt, Batch.Changes);

    public override WriteResponse Answer(WriteResponse result)
    {
        var position = result.At.ToString();
        var results = Batch.Operations.Select((operation, number) => Result(operation, number, result, position)).ToList();
        var hasAllDocuments = results.TrueForAll(each => each.Document is not null || each.Version is null);
        return result with
        {
            Status = result.Done is null ? StatusCodes.Status202Accepted : StatusCodes.Status200OK,
            Entries = result.Done is null ? null : new EntryRange(result.At, result.At),
            Request = result.Done is null ? null : RequestName.OfEntry(result.At),
            Body = WriteResponse.Json(new BatchBody(position, results)),
            Preference = PreferHeader.Applied(Conditions.Return, isWhole: hasAllDocuments),
        };
    }

    public override Problem Refuse(Problem problem, int change)
    {
        if (problem.Parameter == "id")
        {
            return Problems.InvalidBatch(problem.Detail, $"/operations/{change}/id");
        }

        var refused = Batch.Operations[change];
        var within = problem.Operation is { } operation && refused.Patch?.Patch is Patch.Operations ? $"/patch/{operation}" : "";
        return problem with { Detail = Explain(refused, problem), Operation = change, Path = $"/operations/{change}{within}" };
    }

    /// <summary>Replaces the advice about methods and headers, which an operation does not have.</summary>
    private static string Explain(BatchOperation refused, Problem problem)
    {
        if (problem.Status is not (StatusCodes.Status404NotFound or StatusCodes.Status412PreconditionFailed))
        {
            return problem.Detail;
        }

        var (collection, id) = refused.Name;
        if (problem.Current?.Version is not { } version)
        {
            return $"There is no document {collection}/{id}, so the batch was not applied. {AdviceIfMissing(refused)}";
        }

        if (refused.Patch?.Where is not null && Condition.Holds(refused.Change.Condition, version))
        {
            return "The operation's document does not match all conditions of 'where', so the batch was not applied.";
        }

        return refused.Change.Condition is Condition.Absent
            ? $"There is already a document {collection}/{id}, so the batch was not applied."
            : $"The document {collection}/{id} has changed, so the batch was not applied. It is at version {version}: "
                + "read it again, apply your change to that version, and send that version as 'ifMatch'.";
    }

    private static string AdviceIfMissing(BatchOperation refused) => refused switch
    {
        { Change: Change.Delete } => "There is nothing to delete: send the batch without this operation.",
        { Change: Change.Check } => "The check requires that document.",
        { Patch.Patch: Patch.Update, Change.Condition: null } => "To create the document, add \"upsert\": true.",
        { Patch: not null } => "Create the document with a 'put', or send the batch without this patch.",
        _ => "To create the document, leave 'ifMatch' out.",
    };

    private BatchResultBody Result(BatchOperation operation, int number, WriteResponse result, string position)
    {
        var (collection, id) = operation.Name;
        var version = operation.Change is Change.Put ? position : null;
        if (result.Done is not { } done)
        {
            return new(StatusCodes.Status202Accepted, collection, id, version);
        }

        var document = Conditions.WantsDocument ? Batch.WrittenDocument(number, done.Ids[number], result.At, result.Replayed) : null;
        return new(
            WriteResponse.StatusOf(done.Results[number]),
            collection,
            done.Ids[number], // a repeated post proposed a new id, but the document has the id of the first request
            version,
            document is { } text ? new RawJson(text) : null);
    }
}

/// <summary>The response to a batch.</summary>
/// <param name="Position">The batch's position, which is also the version of every document that it wrote.</param>
/// <param name="Results">A result for each operation, in their order.</param>
public sealed record BatchBody(string Position, IReadOnlyList<BatchResultBody> Results);

/// <param name="Status">The status that the operation would have had as a single request.</param>
/// <param name="Collection">The document's collection.</param>
/// <param name="Id">The document's id.</param>
/// <param name="Version">The document's new version; null if it was deleted.</param>
/// <param name="Document">The stored document; only with Prefer: return=representation.</param>
public sealed record BatchResultBody(
    int Status,
    string Collection,
    string Id,
    string? Version,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] object? Document = null);
