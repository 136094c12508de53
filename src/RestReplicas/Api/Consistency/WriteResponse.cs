using System.Text.Encodings.Web;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Documents;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Indexes;
using RestReplicas.Storage.Pacing;

namespace RestReplicas.Api.Consistency;

/// <summary>Converts the outcome of a write to its response.</summary>
/// <param name="At">The position of the write, which is the new version of its documents.</param>
/// <param name="Status">The HTTP status of the response.</param>
public sealed record WriteResponse(Position At, int Status) : IResult
{
    /// <summary>Leaves the quotes in hints as they are, for people who read them in a terminal.</summary>
    private static readonly JsonSerializerOptions Readable =
        new(JsonSerializerOptions.Web) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>The changes that were applied; null if there were none, or the outcome is not known yet (202).</summary>
    public Outcome.Done? Done { get; init; }

    /// <summary>The id of the first document that was written; null if there is none.</summary>
    public string? Id => Done?.Ids is [var first, ..] ? first : null;

    /// <summary>The error; null if the write succeeded.</summary>
    public Problem? Problem { get; init; }

    /// <summary>The number of the refused change, from 0; null if none was refused.</summary>
    public int? Change { get; init; }

    /// <summary>Whether an earlier request with this Idempotency-Key already executed the write.</summary>
    public bool Replayed { get; init; }

    /// <summary>The body of the response, in JSON; empty with 204.</summary>
    public ReadOnlyMemory<byte> Body { get; init; }

    /// <summary>The path of a document or an index that was created. With 202, it is that of the write's position if null.</summary>
    public string? Location { get; init; }

    /// <summary>The entity tag of the written document; null if there are several.</summary>
    public string? ETag { get; init; }

    /// <summary>The entries of a change of many documents; null for other writes.</summary>
    public EntryRange? Entries { get; init; }

    /// <summary>The name by which a change of many documents is undone; null for other writes.</summary>
    public RequestName? Request { get; init; }

    /// <summary>The value of Preference-Applied; null if the client has no preference, or it was not followed.</summary>
    public string? Preference { get; init; }

    /// <summary>Maps the result of every write to its response.</summary>
    public static IResult Of(WriteRequest write, WriteResult result)
    {
        // Step 8 of "The life of a write" (PROTOCOL.md): the client gets the result.
        switch (result)
        {
            case WriteResult.Applied(var position, var outcome, _, _):
                return Of(write, Of(position, outcome));

            case WriteResult.Accepted(var position, _, _):
                return write.Answer(new(position, StatusCodes.Status202Accepted));

            case WriteResult.AcksIncomplete(var position, var outcome, var acks, var voters):
                var answer = Of(position, outcome);
                return answer.Problem is null
                    ? write.TimeOut(Problems.AcksIncomplete(answer.At, acks, voters) with { Replayed = answer.Replayed })
                    : Of(write, answer);

            case WriteResult.TooSlow { WasHeld: true }:
                return Problems.WaitedTooLong(
                    "The timeout expired while the write waited for the nodes' disks, which are the limit now, so nothing was written. "
                    + $"Writes of more than {WriteWeight.MaxSmallPages} documents or {WriteWeight.LargeBytes / 1024} KiB wait longest. "
                    + "For an import, send timeout=60000.");

            case WriteResult.TooSlow:
                return Problems.WaitedTooLong(
                    "The timeout expired while the write waited for other requests, so nothing was written. "
                    + "Send fewer at a time, or raise timeout.");

            case WriteResult.TooLarge(var bytes, var most):
                return new Problem(
                    "too-large",
                    StatusCodes.Status413PayloadTooLarge,
                    "The change is too large.",
                    $"Its log entry has {bytes} bytes, but the limit is {most} (Replication:MessageBytes minus Replication:BatchBytes). "
                    + "Nothing was written. Split the change.");

            case DocumentRefusal.OperationRefused(var number, var refusal):
                return write.Refuse((Problem)Of(write, refusal), number);

            case DocumentRefusal refusal:
                return RefusalProblems.Of(refusal);

            case WriteResult.StorageFull:
                return Problems.StorageFull();

            case WriteResult.FileLost:
                return Problems.NoLeader(
                    "A file of the only voter's database was deleted, so nothing was written. Read the warnings in GET /cluster before "
                    + "you stop that node.");

            case WriteResult.Lost(var position):
                var lost = Problems.NoLeader(
                    "The leader was replaced before a majority had the write, so it certainly did not happen. Repeat it.");
                return lost with { Position = position };

            case WriteResult.NotLeader:
                return Problems.NoLeader(
                    "No leader was found in time, so nothing was written. Retry later. If this lasts, see the warnings in GET /cluster.");

            case WriteResult.Unknown(var position) { IsDiskFull: true }:
                return Problems.OutcomeUnknown(position, "This node's disk became full, so it cannot save or apply the write.");

            case WriteResult.Unknown(var position):
                return write.TimeOut(Problems.OutcomeUnknown(position, "The timeout expired before a majority had the write."));

            default:
                throw new InvalidOperationException($"no answer for {result.GetType().Name}");
        }
    }

    /// <summary>Converts an outcome to its response, which is the same for the first request, a retry, and <c>/v1/_positions</c>.</summary>
    public static WriteResponse Of(Position at, Outcome outcome) => outcome switch
    {
        Outcome.Done done => new(at, done.Results is [var only] ? StatusOf(only) : StatusCodes.Status200OK) { Done = done },
        Outcome.PreconditionFailed(var change, var current) => Refusal(at, Problems.PreconditionFailed(current), change),
        Outcome.NotFound(var change) =>
            Refusal(at, Problems.NotFound("The collection has no document with that id, so nothing was changed. PUT creates one."), change),
        Outcome.PatchFailed(var change, var current, var fault) => Refusal(at, Problems.PatchFailed(current, fault), change),
        Outcome.Stale => Refusal(at, Problems.Contended(at)),
        Outcome.TooManyIndexes =>
            Refusal(at, Problems.Refused($"The collection has {IndexTable.MaxIndexes} indexes, which is the limit. Delete one first.")),
        Outcome.NotUnique(var change, var index, var holder) => Refusal(at, Problems.NotUnique(index, holder), change),
        Outcome.TooManyValues(var change, var index) => Refusal(at, Problems.TooManyValues(index), change),
        Outcome.SchemaViolation(var change, var violations) => Refusal(at, Problems.SchemaViolation(violations), change),
        Outcome.OtherDefinition => Refusal(at, Problems.OtherDefinition()),
        Outcome.KeyForgotten => Refusal(at, Problems.KeyForgotten()),
        Outcome.KeyMismatch => Refusal(at, Problems.IdempotencyMismatch()),
        Outcome.Replayed(var first, var original) => Of(first, original) with { Replayed = true },
        _ => throw new InvalidOperationException($"no answer for {outcome.GetType().Name}"),
    };

    private static WriteResponse Refusal(Position at, Problem problem, int? change = null) =>
        new(at, problem.Status) { Problem = problem with { Position = at }, Change = change };

    /// <summary>Returns the HTTP status of a change that was applied.</summary>
    public static int StatusOf(ChangeResult result) => result switch
    {
        ChangeResult.Created => StatusCodes.Status201Created,
        ChangeResult.Deleted => StatusCodes.Status204NoContent,
        _ => StatusCodes.Status200OK,
    };

    public static byte[] Json<T>(T body) => JsonSerializer.SerializeToUtf8Bytes(body, Readable);

    /// <summary>Makes this response an error, which keeps the headers about the entries that were written.</summary>
    public WriteResponse FailWith(Problem problem) => this with { Status = problem.Status, Problem = problem };

    /// <summary>The response to a write of one document.</summary>
    /// <param name="document">The new document, if the client has asked for it (<c>Prefer: return=representation</c>).</param>
    public WriteResponse ForDocument(string collection, string id, WriteConditions conditions, ReadOnlyMemory<byte>? document) =>
        Status == StatusCodes.Status204NoContent ? this : this with
        {
            Body = document ?? Json(new WrittenBody(id, At.ToString())),
            Location = Status == StatusCodes.Status201Created ? new PathString($"/v1/{collection}/{id}").ToUriComponent() : null,
            ETag = Status == StatusCodes.Status202Accepted ? null : EntityTags.Of(At),
            Preference = PreferHeader.Applied(conditions.Return, isWhole: document is not null),
        };

    public Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        response.StatusCode = Status;
        response.Headers.CacheControl = "no-store";
        response.Headers.Location = Location ?? (Status == StatusCodes.Status202Accepted ? $"/v1/_positions/{At}" : null);
        response.Headers.ETag = ETag;
        response.Headers["Preference-Applied"] = Preference;
        if (Entries is var (first, last))
        {
            response.Headers[ReplicaHeaders.At] = first.ToString();
            response.Headers[ReplicaHeaders.Until] = $"{last with { Index = last.Index + 1 }}";
        }

        response.Headers[ReplicaHeaders.Request] = Request?.ToString();
        if (Problem is not null)
        {
            return Problem.ExecuteAsync(httpContext);
        }

        response.Headers["Idempotency-Replayed"] = Replayed ? "true" : null;
        if (Body.IsEmpty)
        {
            return Task.CompletedTask;
        }

        response.ContentType = ContentTypes.Json;
        response.ContentLength = Body.Length;
        return response.Body.WriteAsync(Body, CancellationToken.None).AsTask();
    }

    private static IResult Of(WriteRequest write, WriteResponse answer)
    {
        if (answer.Problem is not { } problem)
        {
            return write.Answer(answer);
        }

        var refusal = problem with { Replayed = answer.Replayed };
        return answer.Change is { } change ? write.Refuse(refusal, change) : refusal;
    }
}

/// <summary>The first and the last entry of a request.</summary>
public sealed record EntryRange(Position First, Position Last);

/// <summary>The body of the response to a write.</summary>
/// <param name="Id">The document's id.</param>
/// <param name="Version">The position of the write, which is the document's version.</param>
public sealed record WrittenBody(string Id, string Version);
