using RestReplicas.Common;
using RestReplicas.Documents.Guard;
using RestReplicas.Model.Json;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>One attempt of a request on one leader. The methods that write return null, or the result that ends the attempt.</summary>
internal sealed class BulkChangeAttempt(
    Node node,
    DocumentWriter writer,
    RuleRunner guard,
    WriteAttempt attempt,
    BulkChangeProgress progress,
    StepLedger ledger,
    StepPrefetcher steps)
{
    /// <summary>Whether this attempt has passed a document, even without changing it.</summary>
    private bool _hasMoved;

    private bool _hasWrittenFinalChange;

    /// <summary>Whether the change's latest step is this attempt's, so that its result tells whether the step has its acks.</summary>
    private bool _hasAcks;

    public async ValueTask<WriteResult> Run(DocumentOptions limits, MemoryReserver reserve)
    {
        var obstacle = await ledger.CatchUp(attempt) ?? await WriteSteps(limits, reserve);
        if (obstacle is not null && !EndsAsPart(obstacle))
        {
            return Conclude(obstacle);
        }

        progress.Obstacle = obstacle;
        var failure = await WriteLastChange() ?? (obstacle is null ? await WaitForAcks() : null);
        return Conclude(failure ?? progress.LatestResult ?? WriteResult.NothingWritten(node.Status.Applied));
    }

    private static Outcome? OutcomeOf(WriteResult result) => result switch
    {
        WriteResult.Applied applied => applied.Outcome,
        WriteResult.AcksIncomplete committed => committed.Outcome,
        _ => null,
    };

    /// <summary>
    /// A refusal says that nothing was changed. So a request that has come somewhere ends as a part instead, and the request that continues
    /// it gets the refusal.
    /// </summary>
    private bool EndsAsPart(WriteResult obstacle)
    {
        var hasChanged = progress.Counts.Changed > 0 || _hasWrittenFinalChange;
        if (obstacle is WriteResult.NotLeader or WriteResult.Lost)
        {
            return hasChanged && !ledger.IsResumable; // otherwise the next leader gets the request
        }

        if (progress.FailedFinalChange is not null)
        {
            return hasChanged;
        }

        var isRefusal = obstacle is WriteResult.Refused or WriteResult.Applied { Outcome: Outcome.Stale };
        return isRefusal && (hasChanged || (_hasMoved && obstacle is not DocumentRefusal.Unclear));
    }

    /// <summary>A replay that comes this far is of an attempt without a record. The request must not report it as its own success.</summary>
    private WriteResult Conclude(WriteResult result)
    {
        if (OutcomeOf(result) is not Outcome.Replayed replay)
        {
            return result;
        }

        var isStep = replay.First is Outcome.Done done && done.Results.Any(each => each != ChangeResult.Checked);
        progress.MarkUnknownAttempt(isStep ? replay.At : null);
        return WriteResult.NothingWritten(node.Status.Applied);
    }

    private async ValueTask<WriteResult?> WriteSteps(DocumentOptions limits, MemoryReserver reserve)
    {
        var lastStart = Deadline.After(attempt.Deadline.Remaining * 3 / 4); // leaves time for the last step and for the response
        var bounds = new StepBounds(progress.Position, progress.Missing, WorkBudget.OfBytes(limits.MaxPatchWork), attempt.Deadline)
        {
            Search = progress.Search,
        };
        while (!progress.IsFinished && progress.Missing > 0)
        {
            attempt.Caller.Revoked.ThrowIfCancellationRequested();
            bounds = bounds with { After = progress.Position, MaxDocuments = progress.Missing };
            var failure = await WriteStep(bounds, reserve);
            if (failure is not null && IsOvertaken(failure))
            {
                _hasAcks = false;
                failure = await ledger.CatchUp(attempt);
            }

            if (failure is not null || lastStart.IsOver || progress.Guard is not null)
            {
                return failure;
            }
        }

        return null;
    }

    private bool IsOvertaken(WriteResult failure) =>
        failure is DocumentRefusal.Overtaken || (OutcomeOf(failure) is Outcome.Replayed && ledger.TryContinueAfterReplay());

    private async ValueTask<WriteResult?> WriteStep(StepBounds bounds, MemoryReserver reserve)
    {
        var write = new StepWrite(node, steps, ledger, progress, bounds);
        var ofStep = attempt with
        {
            Caller = attempt.Caller with { Client = attempt.Caller.Client.ForSteps() },
            Key = ledger.NextKey,
            Kind = CommandKind.BulkChange,
            FirstStep = progress.Name?.First,
        };
        var earlier = await writer.FindEarlierOutcome(attempt with { Key = ledger.NextKey });
        if (earlier is null && progress.Guard is { } place)
        {
            var obstacle = await Judge(place);
            if (obstacle is not null || progress.Guard is not null)
            {
                return obstacle;
            }
        }

        var result = earlier ?? await writer.ComputeAndWrite(ofStep, write, reserve);
        if (OutcomeOf(result) is not Outcome.Done)
        {
            return result;
        }

        var (step, next, finalChanges) = write.Computed!;
        var entry = (result as WriteResult.Applied)?.Position ?? ((WriteResult.AcksIncomplete)result).Position;
        if (step.Changed > 0)
        {
            MarkWritten(entry, next, result);
            _hasAcks = true;
        }
        else if (await WriteProgress(next) is { } failure)
        {
            return failure;
        }

        _hasMoved |= step.End.Id != bounds.After.Id;
        progress.Add(step, entry);
        if (result is WriteResult.AcksIncomplete)
        {
            return result;
        }

        return finalChanges is [] ? null : await Finish(finalChanges);
    }

    /// <summary>Runs the guard, or a part of it. The rest of the time is for storing its place, or for the first step.</summary>
    private async ValueTask<WriteResult?> Judge(GuardPlace start)
    {
        Verdict verdict;
        try
        {
            var deadline = Deadline.After(attempt.Deadline.Remaining * 2 / 3);
            verdict = await guard.Judge(attempt.Caller.Client.ForSteps(), progress.BulkChange.Guarded, start, deadline);
        }
        catch (Exception e) when (ReadFailures.IsRefusal(e))
        {
            return ReadFailures.ToRefusal(e, node);
        }

        switch (verdict)
        {
            case Verdict.Refused(var parameter, var detail):
                return new DocumentRefusal.Unclear(parameter, detail);
            case Verdict.Unfinished(var place):
                var next = progress.WhileJudging(place);
                var hasMoved = place != start with { Rules = place.Rules };
                return hasMoved && ledger.AdvanceTo(next) is not null ? await WriteProgress(next) : new WriteResult.TooSlow();
            default:
                progress.Guard = null;
                return null;
        }
    }

    private async ValueTask<WriteResult?> Finish(IReadOnlyList<Change> finalChanges)
    {
        foreach (var change in finalChanges)
        {
            var result = await WriteAlone(change, key: null);
            if (OutcomeOf(result) is not Outcome.Done)
            {
                progress.FailedFinalChange = change;
                return result;
            }

            _hasWrittenFinalChange = true;
        }

        return await WriteProgress(progress.Total with { IsFinished = true });
    }

    /// <summary>Advances the change without changing a document.</summary>
    private async ValueTask<WriteResult?> WriteProgress(BulkProgress next)
    {
        if (ledger.AdvanceTo(next) is not { } advance)
        {
            progress.AdvanceTo(next, result: null);
            return null;
        }

        var result = await WriteAlone(advance, ledger.NextKey);
        if (result is not WriteResult.Applied { Outcome: Outcome.Done } applied)
        {
            return OutcomeOf(result) is Outcome.Stale ? new DocumentRefusal.Overtaken() : result;
        }

        MarkWritten(applied.Position, next, applied);
        return null;
    }

    /// <summary>A failure counts only if no step has stored the request's key. Otherwise the client needs the cursor more.</summary>
    private async ValueTask<WriteResult?> WriteLastChange()
    {
        var result = ledger.LastChange() is { } change ? await WriteAlone(change, ledger.NextKey) : null;
        return result is WriteResult.Applied { Outcome: Outcome.Done } || progress.Counts.Changed > 0 ? null : result;
    }

    /// <summary>With <c>acks=all</c>, waits for the steps of other attempts: a voter that has a later entry has those, too.</summary>
    private async ValueTask<WriteResult?> WaitForAcks() => attempt.Acks == Acks.All && progress.Counts.Changed > 0 && !_hasAcks
        ? await writer.Write(attempt with { Key = null }, [CommandProposer.CheckOfNothing])
        : null;

    private void MarkWritten(Position entry, BulkProgress next, WriteResult result)
    {
        ledger.MarkWritten(entry, next);
        progress.AdvanceTo(next, result);
        steps.Written.Record(entry);
    }

    private ValueTask<WriteResult> WriteAlone(Change change, IdempotencyKey? key) =>
        writer.Write(attempt.WithoutDocuments() with { Key = key }, [change]);
}
