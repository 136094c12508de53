using RestReplicas.Common;
using RestReplicas.Documents.BulkChanges;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Scheduling;

namespace RestReplicas.Documents.Erasures;

/// <summary>
/// Erases in steps. The log gets only ids, because a filter names the person. A step is safe to repeat, so it has no idempotency key.
/// </summary>
public sealed class ErasureWriter(INodeView node, DocumentWriter writer, VersionFinder finder)
{
    /// <summary>Makes one attempt. If it ends early, the client continues at <see cref="Erasure.Position"/>.</summary>
    public async ValueTask<WriteResult> Write(WriteAttempt attempt, Erasure erasure)
    {
        if (erasure.ResumeKey is not { } key || !writer.CanWrite)
        {
            return await WriteSteps(attempt, erasure);
        }

        var points = new ResumePoints<ErasureResumePoint>(node, writer, erasure.Collection, key);
        var (point, _) = await points.ReadLatest(attempt);
        if (point is not null && erasure.Position == VersionPosition.Start)
        {
            erasure.ResumeAt(point);
        }

        var result = await WriteSteps(attempt, erasure);
        if (result is WriteResult.Applied && (point is not null || !erasure.IsWhole))
        {
            await points.Add(attempt, erasure.ToResumePoint());
        }

        return result;
    }

    private async ValueTask<WriteResult> WriteSteps(WriteAttempt attempt, Erasure erasure)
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
            var page = await finder.SearchAll(attempt.Caller.Client, erasure, attempt.Deadline);
            return page.Refusal is var (parameter, why) ? new DocumentRefusal.Unclear(parameter, why) : await Erase(attempt, erasure, page);
        }
        catch (NoTurnException)
        {
            return new WriteResult.TooSlow();
        }
    }

    /// <summary>Returns null once the page's documents are erased.</summary>
    private async ValueTask<WriteResult?> Erase(WriteAttempt attempt, Erasure erasure, VersionPage page)
    {
        var stepAttempt = attempt with { Key = null, Caller = attempt.Caller with { Client = attempt.Caller.Client.ForSteps() } };
        var present = page.Matches.Where(match => match.IsCurrent).Select(match => match.Id).ToHashSet();
        foreach (var ids in page.Matches.Select(match => match.Id).Chunk(VersionFinder.StepDocuments))
        {
            if (!erasure.IsPreview && await WriteStep(stepAttempt, erasure, ids) is { } failure)
            {
                return failure;
            }

            erasure.Current += ids.Count(id => present.Contains(id) && !erasure.Ids.Contains(id));
            erasure.Ids.UnionWith(ids);
            erasure.HasMatched = true;
        }

        erasure.Position = page.Through;
        return null;
    }

    private async ValueTask<WriteResult?> WriteStep(WriteAttempt attempt, Erasure erasure, string[] ids)
    {
        var result = await writer.Write(attempt, [.. ids.Select(id => new Change.Forget(erasure.Collection, id))]);
        if (result is not WriteResult.Refused)
        {
            erasure.Record(ids, result);
        }

        if (result is not WriteResult.Applied { Outcome: Outcome.Done })
        {
            return result;
        }

        erasure.LatestStep = result;
        return null;
    }
}
