using RestReplicas.Common;
using RestReplicas.Documents.BulkChanges;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;
using RestReplicas.Storage;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Documents.Erasures;

/// <summary>
/// Erases in steps. The log gets only ids, because a filter names the person. A step is safe to repeat, so the record only saves work and
/// keeps the counts true: without it, an erasure continues at its cursor's own place.
/// </summary>
public sealed class ErasureWriter(Node node, DocumentWriter writer, DocumentReader reader, VersionFinder finder)
{
    /// <summary>Makes one attempt. If it ends early, the client continues at <see cref="Erasure.Place"/>.</summary>
    public async ValueTask<WriteResult> Write(WriteAttempt attempt, Erasure erasure)
    {
        var start = erasure.Position;
        var lastStart = Deadline.After(attempt.Deadline.Remaining / 2); // leaves time for a slow node, and for the last step
        WriteResult? failure;
        do
        {
            attempt.Caller.Revoked.ThrowIfCancellationRequested();
            failure = writer.CanWrite ? await TryAdvance(attempt, erasure) : new WriteResult.NotLeader();
        }
        while (failure is null && !erasure.IsComplete && !erasure.IsFull && !lastStart.IsOver);

        // A refusal says that nothing happened. So after a step, the continuation gets it.
        var hasAdvanced = erasure.LatestStep is not null || (erasure.Position != start && failure is not DocumentRefusal.Unclear);
        if (failure is not null && !(failure is WriteResult.Refused && hasAdvanced))
        {
            return failure;
        }

        return erasure.LatestStep ?? WriteResult.NothingWritten(node.Status.Applied);
    }

    private async ValueTask<WriteResult?> TryAdvance(WriteAttempt attempt, Erasure erasure)
    {
        try
        {
            var link = erasure.IsPreview || !reader.HasBulkRecords ? null : CatchUp(erasure);
            if (erasure.IsComplete)
            {
                return null;
            }

            var page = await finder.SearchAll(attempt.Caller.Client, erasure, attempt.Deadline);
            var failure = page.Refusal is var (parameter, why)
                ? new DocumentRefusal.Unclear(parameter, why)
                : await Erase(attempt, erasure, link, page);
            var isOvertaken = failure is WriteResult.Applied { Outcome: Outcome.Stale };
            return isOvertaken ? null : failure;
        }
        catch (NoTurnException)
        {
            return new WriteResult.TooSlow();
        }
        catch (DamagedStateException e)
        {
            node.ReportDamage(e.Damage);
            return new WriteResult.NotLeader();
        }
    }

    /// <summary>Moves the erasure to where its record is. If that record is gone, the next step creates another.</summary>
    private RecordLink CatchUp(Erasure erasure)
    {
        var link = new RecordLink(reader, erasure.Collection, BulkKind.Erasure, erasure.Record?.Created, erasure.Key);
        if (link.Read() is not { } record || !link.Fits(record) || !erasure.CanContinueFrom(record))
        {
            var key = link.ExpectsRecord ? null : erasure.Key;
            return new RecordLink(reader, erasure.Collection, BulkKind.Erasure, created: null, key);
        }

        link.ContinueFrom(record);
        erasure.AdvanceTo(record.Progress);
        erasure.Record = record.Version;
        return link;
    }

    /// <summary>Returns null once the page's documents are erased. The page's last step moves the erasure's position.</summary>
    private async ValueTask<WriteResult?> Erase(WriteAttempt attempt, Erasure erasure, RecordLink? link, VersionPage page)
    {
        var stepAttempt = attempt with { Key = null, Caller = attempt.Caller with { Client = attempt.Caller.Client.ForSteps() } };
        var steps = page.Matches.Chunk(VersionFinder.StepDocuments).DefaultIfEmpty([]).ToList();
        foreach (var (number, matches) in steps.Index())
        {
            var next = erasure.After(matches, through: number == steps.Count - 1 ? page.Through : erasure.Position);
            var ids = Array.ConvertAll(matches, match => match.Id);
            if (!erasure.IsPreview && await WriteStep(stepAttempt, erasure, link, ids, next) is { } failure)
            {
                return failure;
            }

            erasure.AdvanceTo(next);
            erasure.Ids.UnionWith(ids);
        }

        return null;
    }

    private async ValueTask<WriteResult?> WriteStep(
        WriteAttempt attempt, Erasure erasure, RecordLink? link, string[] ids, BulkProgress next)
    {
        if (next.IsFinished)
        {
            link?.ReleaseKey(); // a repeat runs again, because it is meant to find what was written or missed since
        }

        List<Change> changes = [.. ids.Select(id => new Change.Forget(erasure.Collection, id))];
        var advance = link?.AdvanceTo(next);
        if (advance is not null)
        {
            changes.Add(advance);
        }

        if (changes is [])
        {
            return null;
        }

        var result = await writer.Write(ids is [] ? attempt.WithoutDocuments() : attempt, changes);
        if (ids is not [] && result is not (WriteResult.Refused or WriteResult.Applied { Outcome: Outcome.Stale }))
        {
            erasure.LogStep(ids, result);
        }

        if (result is not WriteResult.Applied { Outcome: Outcome.Done } applied)
        {
            return result;
        }

        if (advance is not null)
        {
            link!.MarkAdvanced(applied.Position);
            erasure.Record = link.Version;
        }

        if (ids is not [])
        {
            erasure.LatestStep = result;
        }

        return null;
    }
}
