using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Queries.Requests;
using RestReplicas.Documents;
using RestReplicas.Documents.BulkChanges;
using RestReplicas.Documents.History;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage.Constraints;

namespace RestReplicas.Api.BulkChanges;

/// <summary>A request to delete, patch or restore the documents that match filters.</summary>
/// <param name="Progress">The bulk change, and what the latest attempt has done to it.</param>
/// <param name="QueryKey">The parts of the query that the cursor of the response belongs to.</param>
public sealed record BulkChangeRequest(
    BulkChangeWriter Writer, BulkChangeProgress Progress, ReadOnlyMemory<byte> QueryKey, WriteConditions Conditions)
    : WriteRequest(Conditions)
{
    internal const string OutOfTime = "The time was too short: allow more milliseconds with timeout in the URL, such as timeout=60000.";

    private const int MaxUnfitDocuments = 10;

    private const string ContinuedByCursor =
        "An earlier attempt has ended with these counts, and only its cursor continues it, so nothing more was changed. "
        + "To continue, send 'next' as cursor, with the same Idempotency-Key.";

    private const string NothingUndone =
        "Nothing was left to undo. The request may be undone already, may have changed another collection, or may only have created "
        + "documents, which an undo does not delete. Filters test the documents as they were before the request, and erased versions "
        + "cannot be restored.";

    public override bool HasPatches => Progress.BulkChange.Operation.WritesDocuments;

    public override bool MayHaveWritten => Progress.Changed > 0;

    private bool HasUndoneNothing =>
        Progress is { Changed: 0, Next: null, Tally.IsEmpty: true, BulkChange.Query: { EndedBy: not null, After: null } };

    public override ValueTask<WriteResult> Propose(DocumentWriter writer, WriteAttempt attempt, MemoryReserver reserve) =>
        Writer.Write(attempt, Progress, reserve);

    public override WriteResponse Answer(WriteResponse result)
    {
        var response = Respond(result.At) with { Replayed = result.Replayed };
        return Progress is { BulkChange.MustFinish: true, Next: not null } ? response.FailWith(Unfinished(ExplainEnd())) : response;
    }

    /// <summary>A step of unknown outcome has no cursor, because its documents would be skipped or changed twice.</summary>
    public override IResult TimeOut(Problem problem) => problem switch
    {
        { Outcome: Problems.Outcomes.Unknown } when Progress.Name is { } name =>
            problem with { Header = (ReplicaHeaders.Request, name.ToString()) },
        { Outcome: Problems.Outcomes.Committed, Position: { } at } when Progress.Next is not null =>
            Respond(at).FailWith(Unfinished("The timeout expired before all voters had the last step, as acks=all requires.")),
        _ => problem,
    };

    /// <param name="why">A sentence.</param>
    internal static Problem Unfinished(string why, BulkChangeBody body) => Problems.Unfinished(
        $"The request has changed {body.Deleted ?? body.Patched ?? body.Restored} documents so far, which stay changed. {why} "
        + Problems.HowToContinue,
        WriteResponse.Json(body));

    public BulkChangeBody ToBody()
    {
        var firstStep = Progress.Name?.First;
        var next = Progress.Next is { } position ? Cursor.After(position with { FirstStep = firstStep }, QueryKey.Span) : null;
        var tally = Progress.Tally;
        var unfit = tally.Skipped + tally.Invalid + tally.Conflicts;
        return Progress.BulkChange.Operation switch
        {
            BulkDelete => new BulkChangeBody { Deleted = Progress.Changed, Skipped = unfit > 0 ? unfit : null, Next = next },
            BulkPatch => new BulkChangeBody { Patched = Progress.Changed, Unfit = unfit, UnfitDocuments = ListUnfit(tally), Next = next },
            BulkRestore restore => new BulkChangeBody
            {
                Restored = Progress.Changed,
                Skipped = tally.Skipped,
                SkippedDocuments = tally.Unfit is [] ? null : tally.Unfit,
                Conflicts = tally.Conflicts,
                Conflicting = tally.Conflicting,
                Invalid = tally.Invalid,
                MayBeIncomplete = restore.MayBeIncomplete ? true : null,
                Next = next,
                Hint = HasUndoneNothing ? NothingUndone : null,
            },
            var other => throw new InvalidOperationException($"no answer for {other.GetType().Name}"),
        };
    }

    private WriteResponse Respond(Position at) => new(at, StatusCodes.Status200OK)
    {
        Body = WriteResponse.Json(ToBody()),
        Entries = Progress is { Began: { } first, Ended: { } last } ? new EntryRange(first, last) : null,
        Request = Progress.Name,
    };

    private Problem Unfinished(string why) => Progress.NeedsCursor
        ? Problems.Unfinished(ContinuedByCursor, WriteResponse.Json(ToBody()))
        : Unfinished(why, ToBody());

    private string ExplainEnd() => Progress switch
    {
        { Obstacle: null or WriteResult.TooSlow } => OutOfTime,
        { Obstacle: DocumentRefusal.TooMuchWork } => "Its patches have taken the work that one request may take (Documents:MaxPatchWork).",
        { Obstacle: WriteResult.NotLeader or WriteResult.Lost } => "The leader has changed.",
        { FailedFinalChange: Change.PutIndex index } => $"The deleted index '{index.Name}' could not be defined again: {QuoteObstacle()}",
        _ => $"Its next step was refused: {QuoteObstacle()}",
    };

    private string QuoteObstacle() => $"\"{(WriteResponse.Of(this, Progress.Obstacle!) as Problem)?.Detail}\"";

    private static List<UnfitDocument>? ListUnfit(Tally tally)
    {
        var all = tally.Unfit.Concat(tally.Conflicting.Select(conflict => new UnfitDocument(conflict.Id, ReasonOf(conflict))));
        return all.OrderBy(each => each.Id, StringComparer.Ordinal).Take(MaxUnfitDocuments).ToList() is [_, ..] first ? first : null;
    }

    private static string ReasonOf(Conflict conflict) => conflict.Holder is { } holder
        ? $"The document '{holder}' has the same value in the unique index '{conflict.Index}'."
        : $"The document would have too many values for the unique index '{conflict.Index}'.";
}
