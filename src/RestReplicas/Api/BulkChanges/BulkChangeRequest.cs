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
    private const int MaxUnfitDocuments = 10;

    private const string NothingUndone =
        "Nothing was left to undo. The request may be undone already, or may have changed another collection. Filters test the documents "
        + "as they were before the request, or as it created them. Erased versions cannot be restored, and documents that were created "
        + "below cluster level 9 are not deleted.";

    public override bool HasPatches => Progress.BulkChange.Operation.WritesDocuments;

    public override bool MayHaveWritten => Progress.Counts.Changed > 0;

    /// <summary>Whether the change has met no document that it would change, or has left out.</summary>
    public bool HasNoMatch => Progress is { BulkChange.Query.After: null, Guard: null } && Progress.Counts == default;

    private bool ContinuesByKey => Conditions.Key is { Hash.IsRelays: false } && Progress.Record is not null;

    private int LeftOut => Progress.BulkChange.Operation.CountLeftOut(Progress.Counts);

    /// <summary>Executes the request on the leader, and returns its response.</summary>
    public async Task<IResult> Execute(WriteCoordinator coordinator, HttpContext context)
    {
        var response = await coordinator.Execute(context, this);
        if (response is Problem { Status: StatusCodes.Status504GatewayTimeout, Outcome: Problems.Outcomes.Unknown } unknown)
        {
            // Only a cursor that leads to the record holds whatever becomes of the step. Another would skip its documents, or repeat them.
            response = Progress is { Record: { } record, IsFinished: false } ? OfferCursor(unknown, record) : ExplainUnknownStep(unknown);
        }

        return UnkeyedChanges.DiscourageRepeat(response, context.Request);
    }

    public override ValueTask<WriteResult> Propose(DocumentWriter writer, WriteAttempt attempt, MemoryReserver reserve) =>
        Writer.Write(attempt, Progress, reserve);

    public override WriteResponse Answer(WriteResponse result)
    {
        var response = Respond(result.At);
        return Progress switch
        {
            { HasUnknownAttempt: true } => response.FailWith(BulkChangeProblems.UnknownAttempt(Progress.Name)),
            { Guard: not null, BulkChange.AcceptsPart: false } => response.FailWith(Unfinished(BulkChangeProblems.StillJudging)),
            { BulkChange.MustFinish: false } => response,
            { IsFinished: false } => response.FailWith(Unfinished(ExplainEnd())),
            _ when LeftOut > 0 => response.FailWith(BulkChangeProblems.Incomplete(LeftOut, ToBody()) with { Replayed = Progress.IsReplay }),
            _ => response,
        };
    }

    public override IResult TimeOut(Problem problem)
    {
        if (problem is not { Outcome: Problems.Outcomes.Committed, Position: { } at })
        {
            return problem;
        }

        return Respond(at).FailWith(Progress.IsFinished
            ? problem with { Progress = WriteResponse.Json(ToBody()) }
            : Unfinished("The timeout expired before all voters had the last step, as acks=all requires."));
    }

    public BulkChangeBody ToBody()
    {
        var next = Progress.ToCursor() is { } position ? Cursor.After(position, QueryKey.Span) : null;
        var tally = Progress.Tally;
        var counts = tally.Counts;
        var hasUndoneNothing = HasNoMatch && Progress is { IsFinished: true, BulkChange.Query.ChangedBy: not null };
        return Progress.BulkChange.Operation switch
        {
            BulkDelete => new BulkChangeBody { Deleted = counts.Changed, Next = next },
            BulkPatch => new BulkChangeBody { Patched = counts.Changed, Unfit = LeftOut, UnfitDocuments = ListUnfit(tally), Next = next },
            BulkRestore => new BulkChangeBody
            {
                Restored = counts.Changed - counts.Deleted,
                Deleted = counts.Deleted > 0 ? counts.Deleted : null,
                Skipped = counts.Skipped + counts.Kept,
                SkippedDocuments = tally.Unfit is [] ? null : tally.Unfit,
                Conflicts = counts.Conflicts,
                Conflicting = tally.Conflicting,
                Invalid = counts.Invalid,
                Incomplete = LeftOut > 0 ? true : null,
                Next = next,
                Hint = hasUndoneNothing ? NothingUndone : null,
            },
            var other => throw new InvalidOperationException($"no answer for {other.GetType().Name}"),
        };
    }

    private WriteResponse OfferCursor(Problem unknown, RecordVersion record)
    {
        const string Why = "It is not known whether a further step has happened. The request that continues this one counts it.";
        return Respond(record.Advanced).FailWith(Unfinished(Why) with { Position = unknown.Position });
    }

    private Problem ExplainUnknownStep(Problem unknown)
    {
        var name = Progress.Name ?? (unknown.Position is { } step ? RequestName.OfSteps(step) : null);
        var isRepeatable = Conditions.Key is { Hash.IsRelays: false } || Progress.BulkChange.Start.Record is not null;
        var problem = BulkChangeProblems.UnknownStep(name, isRepeatable);
        return problem with { Position = unknown.Position, Header = name is null ? null : (ReplicaHeaders.Request, name.ToString()) };
    }

    private WriteResponse Respond(Position at) => new(at, StatusCodes.Status200OK)
    {
        Body = WriteResponse.Json(ToBody()),
        Entries = Progress is { Began: { } first, Ended: { } last } ? new EntryRange(first, last) : null,
        Request = Progress.Name,
        Replayed = Progress.IsReplay,
    };

    private Problem Unfinished(string why) => BulkChangeProblems.Unfinished(why, ToBody(), ContinuesByKey);

    private string ExplainEnd() => Progress switch
    {
        { Obstacle: null or WriteResult.TooSlow } => BulkChangeProblems.OutOfTime,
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
