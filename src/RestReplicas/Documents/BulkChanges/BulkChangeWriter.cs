using RestReplicas.Common;
using RestReplicas.Documents.Locks;
using RestReplicas.Documents.Patches;
using RestReplicas.Model.Json;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;

namespace RestReplicas.Documents.BulkChanges;

/// <summary>Changes the documents of a bulk change in the order of their ids, in atomic steps.</summary>
public sealed class BulkChangeWriter(Node node, DocumentWriter writer, BulkChangeReader reader, DocumentOptions limits)
{
    /// <summary>Whether cursors may name their request, which nodes of earlier releases would refuse.</summary>
    public bool NamesRequests => node.Status.View.Level >= ClusterLevel.RequestNames;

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

        if (await WriteSteps(attempt, progress, reserve) is { } endedEarly)
        {
            return endedEarly;
        }

        if (await WriteFinalChanges(attempt, progress) is { } failed)
        {
            return failed;
        }

        return await StoreProgress(attempt, progress) ?? ResultSoFar(progress);
    }

    /// <summary>
    /// Returns a check that reveals what is stored under a key. A known key replays its outcome. With a new key, the check fails as
    /// stale, which is not stored, so the key stays unused.
    /// </summary>
    private static Change.Check Probe(BulkChange bulkChange)
    {
        var anyVersion = new Position(new Term(1), 1);
        return new Change.Check(bulkChange.Query.Collection, StoredProgress.Prefix, new Condition.Unchanged(anyVersion));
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
            var result = await WriteAlone(attempt, progress.StepKey, Probe(progress.BulkChange));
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

    private async ValueTask<WriteResult?> WriteSteps(WriteAttempt attempt, BulkChangeProgress progress, MemoryReserver reserve)
    {
        var bulkChange = progress.BulkChange;
        var start = progress.Next;
        var caller = attempt.Caller with { Client = attempt.Caller.Client.ForSteps() };
        var ofSteps = attempt with { Caller = caller, Kind = CommandKind.BulkChange };
        var lastStart = Deadline.After(attempt.Deadline.Remaining * 3 / 4); // leaves time for the last step and for the response
        var bounds = new StepBounds(bulkChange.Start, bulkChange.MaxDocuments, WorkBudget.OfBytes(limits.MaxPatchWork), attempt.Deadline)
        {
            // A DELETE or PATCH that a client repeats leaves alone what was written after its first step, however often it is repeated.
            SkipWrittenAfter = progress.FirstStep,
            Search = progress.Search,
        };
        await using var steps = new StepPrefetcher(reader, bulkChange);
        while (progress.Changed < bulkChange.MaxDocuments && progress.Next is { } next)
        {
            attempt.Caller.Revoked.ThrowIfCancellationRequested();
            var isFirst = progress.Steps == 0 && bulkChange.Query.After is null;
            bounds = bounds with { After = next, MaxDocuments = bulkChange.MaxDocuments - progress.Changed, IsFirst = isFirst };
            var write = new StepWrite(node, steps, progress, bounds);
            var stepAttempt = ofSteps with { Key = progress.StepKey, FirstStep = progress.Name?.First };
            var result = await writer.ComputeAndWrite(stepAttempt, write, reserve);
            if (result is WriteResult.Refused or WriteResult.Applied { Outcome: Outcome.Stale })
            {
                var hasAdvanced = progress.LatestStep is not null || next != start;
                return hasAdvanced && !IsForNextLeader(result, progress) ? ResultSoFar(progress) : result;
            }

            if (result is WriteResult.Applied { Outcome: Outcome.Done } applied)
            {
                progress.Add(write.Step!, applied);
                steps.Written.Record(applied.Position);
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
                progress.FailAt(change);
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
    private sealed class StepWrite(Node node, StepPrefetcher steps, BulkChangeProgress progress, StepBounds bounds) : ComputedWrite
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
                return Computation.Of([Probe(_bulkChange)]);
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

            // Add the note only at a level that supports it. Earlier releases would take the note for the end of the request.
            var note = node.Status.View.Level >= ClusterLevel.Constraints ? progress.NoteOf(step) : null;
            return Computation.Of(note is null ? changes : [.. changes, note.ToCheck(_bulkChange.Query.Collection)]);
        }
    }
}
