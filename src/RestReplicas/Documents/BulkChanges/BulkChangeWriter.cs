using RestReplicas.Common;
using RestReplicas.Documents.Locks;
using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>Changes the documents of a bulk change in the order of their ids, in atomic steps.</summary>
public sealed class BulkChangeWriter(INodeView node, DocumentWriter writer, BulkChangeReader reader, DocumentOptions limits)
{
    /// <summary>
    /// Makes one attempt. If it ends early after some steps, the result is that of the latest step, and the client continues at
    /// <see cref="BulkChangeProgress.Next"/>.
    /// </summary>
    public async ValueTask<WriteResult> Write(WriteAttempt attempt, BulkChangeProgress progress, MemoryReserver reserve)
    {
        progress.Begin(attempt.Key);
        if (await progress.BulkChange.Operation.Prepare(attempt.Deadline) is { } refusal)
        {
            return refusal;
        }

        if (await FindEarlierSteps(attempt, progress) is { } replayed)
        {
            return replayed;
        }

        if (progress.KeyOfContinuation is { } continuation && node.Knows(continuation))
        {
            progress.NeedsCursor = true;
            return ResultSoFar(progress);
        }

        if (await WriteSteps(attempt, progress, reserve) is { } endedEarly)
        {
            return await StoreResumePoint(attempt, progress, endedEarly);
        }

        if (await WriteFinalChanges(attempt, progress) is { } failed)
        {
            return failed;
        }

        // A stored end would be replayed, and so keep a retry from finishing.
        return progress is { BulkChange.MustFinish: true, Next: not null }
            ? await StoreResumePoint(attempt, progress, ResultSoFar(progress))
            : await StoreProgress(attempt, progress) ?? ResultSoFar(progress);
    }

    /// <summary>
    /// Whether the next leader should get the request. With a relay's key, that leader knows the finished steps by their keys.
    /// </summary>
    private static bool IsForNextLeader(WriteResult result, BulkChangeProgress progress) =>
        result is WriteResult.NotLeader or WriteResult.Lost && (progress.LatestStep is null || progress.HasKeyOfRelay);

    /// <summary>With a client's key, counts the steps of earlier requests, and finds how they ended.</summary>
    private async ValueTask<WriteResult?> FindEarlierSteps(WriteAttempt attempt, BulkChangeProgress progress)
    {
        while (progress.HasKeyOfClient)
        {
            if (progress.Steps == 0 && await Resume(attempt, progress) is { } failed)
            {
                return failed;
            }

            var result = await WriteAlone(attempt, progress.StepKey, StoredProgress.Probe(progress.BulkChange.Query.Collection));
            if (result is WriteResult.Applied { Outcome: Outcome.Stale })
            {
                break;
            }

            if (!progress.TryContinueAfter(result))
            {
                return result;
            }
        }

        return null;
    }

    /// <summary>Continues where the latest unfinished attempt has ended. Returns null unless the log could not be asked.</summary>
    private async ValueTask<WriteResult?> Resume(WriteAttempt attempt, BulkChangeProgress progress)
    {
        var (point, result) = ResumePointsOf(progress) is { } points ? await points.ReadLatest(attempt) : default;
        if (point is null)
        {
            return result;
        }

        progress.ResumeAt(point, result!);
        return null;
    }

    /// <summary>Stores where the attempt has ended, if it has ended between two steps. Returns its result.</summary>
    private async ValueTask<WriteResult> StoreResumePoint(WriteAttempt attempt, BulkChangeProgress progress, WriteResult result)
    {
        if (result is WriteResult.Applied { Outcome: Outcome.Done or Outcome.Replayed } && ResumePointsOf(progress) is { } points)
        {
            await points.Add(attempt, progress.ToResumePoint());
        }

        return result;
    }

    /// <summary>
    /// Whether the request has no step beyond those of this key. Otherwise a cursor may have continued it, and a retry leaves alone what
    /// was written since its first step, so that no document is changed twice.
    /// </summary>
    private bool KnowsAllSteps(BulkChangeProgress progress) =>
        progress is { Name: { } name, Ended: { } last } && reader.FindLastStep(name) == last.Index;

    private ResumePoints<BulkResumePoint>? ResumePointsOf(BulkChangeProgress progress) =>
        progress.ResumeKey is { } key ? new(node, writer, progress.BulkChange.Query.Collection, key) : null;

    private async ValueTask<WriteResult?> WriteSteps(WriteAttempt attempt, BulkChangeProgress progress, MemoryReserver reserve)
    {
        var bulkChange = progress.BulkChange;
        var start = progress.Next;
        var caller = attempt.Caller with { Client = attempt.Caller.Client.ForSteps() };
        var ofSteps = attempt with { Caller = caller, Kind = CommandKind.BulkChange };
        var lastStart = Deadline.After(attempt.Deadline.Remaining * 3 / 4); // leaves time for the last step and for the response
        var bounds = new StepBounds(bulkChange.Start, bulkChange.MaxDocuments, WorkBudget.OfBytes(limits.MaxPatchWork), attempt.Deadline)
        {
            SkipWrittenAfter = bulkChange.MustFinish && KnowsAllSteps(progress) ? null : progress.FirstStep,
            Search = progress.Search,
        };
        await using var steps = new StepPrefetcher(reader, bulkChange);
        while (progress.Changed < bulkChange.MaxDocuments && progress.Next is { } next)
        {
            attempt.Caller.Revoked.ThrowIfCancellationRequested();
            var isFirst = progress.Steps == 0 && !bulkChange.HasBegun;
            bounds = bounds with { After = next, MaxDocuments = bulkChange.MaxDocuments - progress.Changed, IsFirst = isFirst };
            var write = new StepWrite(node, steps, progress, bounds);
            var stepAttempt = ofSteps with { Key = progress.StepKey, FirstStep = progress.Name?.First };
            var result = await writer.ComputeAndWrite(stepAttempt, write, reserve);
            if (result is WriteResult.Refused or WriteResult.Applied { Outcome: Outcome.Stale })
            {
                progress.Obstacle = result;
                var hasAdvanced = progress.LatestStep is not null || next != start;
                return hasAdvanced && !IsForNextLeader(result, progress) ? ResultSoFar(progress) : result;
            }

            if (result is WriteResult.Applied { Outcome: Outcome.Done } applied)
            {
                progress.Add(write.Step!, applied, applied.Position);
                steps.Written.Record(applied.Position);
            }
            else if (result is WriteResult.AcksIncomplete { Outcome: Outcome.Done } committed)
            {
                progress.Add(write.Step!, committed, committed.Position);
                return result;
            }
            else if (!progress.TryContinueAfter(result))
            {
                return result;
            }

            if (lastStart.IsOver && progress.Next is not null)
            {
                return ResultSoFar(progress);
            }
        }

        return null;
    }

    /// <summary>
    /// A refusal says that nothing was changed. So a request that has changed something ends early instead, as between two steps, and
    /// the request that continues it gets the refusal. Returns null in that case, too, so that the progress is stored.
    /// </summary>
    private async ValueTask<WriteResult?> WriteFinalChanges(WriteAttempt attempt, BulkChangeProgress progress)
    {
        if (progress.Next is not null)
        {
            return null;
        }

        var hasWritten = progress.LatestStep is not null;
        foreach (var change in progress.BulkChange.Operation.FinalChanges(progress.BulkChange.Query))
        {
            var result = await WriteAlone(attempt, key: null, change);
            if (result is not WriteResult.Applied { Outcome: Outcome.Done })
            {
                progress.FailAt(change, result);
                return hasWritten && !IsForNextLeader(result, progress) ? null : result;
            }

            hasWritten = true;
        }

        return null;
    }

    /// <summary>With a client's key, stores how the request ended.</summary>
    private async ValueTask<WriteResult?> StoreProgress(WriteAttempt attempt, BulkChangeProgress progress)
    {
        if (!progress.HasKeyOfClient)
        {
            return null;
        }

        var check = progress.ToStored().ToCheck(progress.BulkChange.Query.Collection);
        var result = await WriteAlone(attempt, progress.StepKey, check);

        // If neither a step nor the end is stored, a repeated request could not know that there was nothing to do.
        return progress.LatestStep is null && result is not WriteResult.Applied ? result : null;
    }

    private ValueTask<WriteResult> WriteAlone(WriteAttempt attempt, IdempotencyKey? key, Change change) =>
        writer.Write(attempt with { Key = key, Acks = Acks.Majority }, [change]);

    private WriteResult ResultSoFar(BulkChangeProgress progress) => progress.LatestStep ?? WriteResult.NothingWritten(node.Status.Applied);

    /// <summary>
    /// One step. If one of its documents changes meanwhile, it locks them all and is computed again, because a document that is written
    /// often would make every try stale.
    /// </summary>
    private sealed class StepWrite(INodeView node, StepPrefetcher steps, BulkChangeProgress progress, StepBounds bounds) : ComputedWrite
    {
        private readonly BulkChange _bulkChange = progress.BulkChange;

        /// <summary>All steps in a collection share the lock of the empty id.</summary>
        private readonly SortedSet<string> _lockedIds = new(StringComparer.Ordinal) { "" };
        private bool _hasProbed;

        /// <summary>The step as it was computed last.</summary>
        public BulkChangeStep? Step { get; private set; }

        public override IReadOnlyList<DocumentName> Locks =>
            [.. _lockedIds.Select(id => new DocumentName(_bulkChange.Query.Collection, id))];

        public override bool DelaysPlainWrites => _lockedIds.Count > 1;

        public override bool TryAddLocks()
        {
            var before = _lockedIds.Count;
            _lockedIds.UnionWith(Step?.Changes.Select(change => change.Id) ?? []);
            return _lockedIds.Count > before;
        }

        public override async ValueTask<Computation> Compute(ClientId client, Deadline deadline)
        {
            // An earlier or concurrent attempt has done this step, so a probe with the same key returns that attempt's outcome. It is
            // sent only once: if the key has just been forgotten, the next call computes the step again.
            if (!_hasProbed && progress.StepKey is { } key && node.Knows(key))
            {
                _hasProbed = true;
                return Computation.Of([StoredProgress.Probe(_bulkChange.Query.Collection)]);
            }

            var (step, refusal) = await steps.Read(client, bounds);
            if (step is null)
            {
                return Computation.Of(refusal!);
            }

            Step = step;
            var changes = step.Changes;
            if (changes.Count == 0)
            {
                return Computation.Of(WriteResult.NothingWritten(node.Status.Applied));
            }

            var note = progress.NoteOf(step);
            return Computation.Of(note is null ? changes : [.. changes, note.ToCheck(_bulkChange.Query.Collection)]);
        }
    }
}
