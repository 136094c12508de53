using RestReplicas.Api.Errors;
using RestReplicas.Common;
using RestReplicas.Documents.History;
using RestReplicas.Replication;
using RestReplicas.Replication.Status;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Consistency;

/// <param name="Refusal">Null if the read may be served.</param>
/// <param name="Staleness">The staleness bound; null if unknown.</param>
/// <param name="MayBeBehind">Whether the leader may have what this read does not find.</param>
internal readonly record struct ReadPermit(IResult? Refusal, TimeSpan? Staleness = null, bool MayBeBehind = false);

/// <summary>Executes the steps that <see cref="ReadPlanner"/> chooses, until this node may serve a read or gives it up.</summary>
public sealed class ReadWaiter(
    INodeView node, DocumentReader reader, RestorePointWaiter restorePoints, ClusterClock clock, ReadOptions options)
{
    /// <param name="context">Its cancellation token is read only by rare steps: creating it costs as much as a small read.</param>
    internal async ValueTask<ReadPermit> Wait(HttpContext context, ReadRequirements requirements, ReadProgress progress, Deadline deadline)
    {
        Deadline? brief = null;
        while (true)
        {
            var facts = ReadFacts.Of(node, node.Status);
            if (KnowsRestorePoint(requirements, progress, facts))
            {
                progress = progress.After(ReadStep.WaitForRestorePoint);
            }

            var (step, obstacle) = ReadPlanner.Decide(requirements, progress, facts);
            switch (step)
            {
                case ReadStep.Serve:
                    return Permit(requirements, progress, facts);
                case ReadStep.Forward:
                    return new ReadPermit(new FallbackResponse(ReadRefusals.Of(obstacle, requirements, node)));
                case ReadStep.Refuse:
                    return new ReadPermit(ReadRefusals.Of(obstacle, requirements, node));

                // Step 4 of "The life of a read" (docs/contribute/development.md): the leader confirms that this state is current.
                case ReadStep.Ask:
                    var cancelled = requirements.Consistency == ReadConsistency.Linearizable ? default : context.RequestAborted;
                    progress = progress with { IsConfirmed = await Confirm(deadline.Remaining, cancelled) };
                    break;
                case ReadStep.AskBriefly:
                    progress = progress with { IsConfirmed = await Confirm(BriefTime(), context.RequestAborted) };
                    break;
                case ReadStep.Wait:
                    await WaitForState(requirements, progress, deadline.Remaining, context.RequestAborted);
                    break;
                case ReadStep.WaitBriefly:
                    await WaitForState(requirements, progress, BriefTime(), context.RequestAborted);
                    break;
                case ReadStep.WaitForLeader:
                    await node.WaitForStatus(status => !status.SeeksLeader, deadline.Remaining, context.RequestAborted);
                    break;
                case ReadStep.WaitForNextEntry:
                    await clock.AdvanceLog(deadline);
                    break;
                case ReadStep.WaitForRestorePoint:
                    if (await restorePoints.WaitFor(requirements.At!, deadline) is { } notFinal)
                    {
                        return new ReadPermit(ReadRefusals.OfRestorePoint(notFinal, node.Status));
                    }

                    break;
            }

            progress = progress.After(step);
        }

        TimeSpan BriefTime()
        {
            brief ??= Deadline.After(deadline.AtMost(options.CatchUp));
            return brief.Value.Remaining;
        }
    }

    private async ValueTask<bool> Confirm(TimeSpan timeout, CancellationToken cancelled) =>
        await node.ConfirmRead(timeout, cancelled) is not null;

    private ValueTask<NodeStatus> WaitForState(
        ReadRequirements requirements, ReadProgress progress, TimeSpan timeout, CancellationToken cancelled) =>
        node.WaitForStatus(status => ReadPlanner.EndsWait(requirements, progress, ReadFacts.Of(node, status)), timeout, cancelled);

    /// <summary>Whether the read lacks only its restore point, and this node knows the state at that time without the leader.</summary>
    private bool KnowsRestorePoint(ReadRequirements requirements, ReadProgress progress, in ReadFacts facts) =>
        requirements.At is { } at
        && ReadPlanner.Decide(requirements, progress.After(ReadStep.WaitForRestorePoint), facts).Step == ReadStep.Serve
        && reader.Time >= at.Time
        && !clock.MayBeAmbiguous(at.Time);

    /// <summary>Checks the one thing that only the stored log can tell: whether another write has taken the required position.</summary>
    private ReadPermit Permit(ReadRequirements requirements, ReadProgress progress, in ReadFacts facts)
    {
        if (requirements.MinPosition is { } position && reader.StateOf(position) is PositionState.Lost)
        {
            return new ReadPermit(Problems.WriteLost(position));
        }

        var staleness = progress.IsConfirmed ? TimeSpan.Zero : facts.Staleness;
        return new ReadPermit(Refusal: null, staleness, ReadPlanner.MayBeBehind(requirements, progress, facts));
    }
}
