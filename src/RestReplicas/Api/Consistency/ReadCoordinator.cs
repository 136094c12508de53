using RestReplicas.Api.Access;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.LeaderRouting;
using RestReplicas.Common;
using RestReplicas.Documents.History;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Replication.Status;
using RestReplicas.Storage;
using RestReplicas.Storage.History;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Consistency;

/// <summary>
/// Ensures that a read meets its client's requirements ("Reading" in PROTOCOL.md). The staleness bound is computed before
/// the state is read, so the state is at least as recent as the bound says.
/// </summary>
public sealed class ReadCoordinator(
    Node node,
    DocumentReader reader,
    RestorePointWaiter restorePoints,
    ClusterClock clock,
    SessionCookie session,
    ReadOptions options,
    LeaderRouter router)
{
    /// <summary>Serves a read that has no other parameters than its requirements.</summary>
    public Task<IResult> Serve(HttpContext context, Func<(Position Applied, IResult Response)> read)
    {
        var query = new QueryStringReader(context.Request);
        var requirements = ReadRequirements.Read(context.Request, query, options);
        return query.Finish() is { } problem ? Task.FromResult<IResult>(problem) : Serve(context, requirements, read);
    }

    public Task<IResult> Serve(
        HttpContext context, ReadRequirements requirements, Func<(Position Applied, IResult Response)> read, bool inSession = true) =>
        Serve(context, requirements, () => ValueTask.FromResult(read()), inSession);

    /// <summary>
    /// Reads on this node if it can meet the requirements, and sets the headers of the response. Otherwise asks the leader.
    /// </summary>
    /// <param name="read">Reads the state. Returns a <see cref="FallbackResponse"/> if a leader may know more.</param>
    /// <param name="inSession">Whether the client's <see cref="SessionCookie"/> is one of the requirements.</param>
    public async Task<IResult> Serve(
        HttpContext context,
        ReadRequirements requirements,
        Func<ValueTask<(Position Applied, IResult Response)>> read,
        bool inSession = true)
    {
        if (inSession && session.Read(context.Request) is { } seen)
        {
            requirements = requirements with { Seen = seen };
        }

        var deadline = RequestDeadline.Of(context, requirements.Timeout);
        if (requirements.PrefersCurrent)
        {
            var confirmation = await CheckIfCurrent(deadline);
            var mayForward = requirements is { OnlyIfCached: false, IsEndless: false };
            if (confirmation == ReadConfirmation.Behind && mayForward && await router.TryForward(context, deadline))
            {
                return TypedResults.Empty;
            }

            requirements = requirements with { Confirmed = confirmation == ReadConfirmation.Current };
        }

        Attempts? attempts = null;
        while (true)
        {
            var status = node.Status;
            var answer = await Read(context, requirements, read, inSession, deadline);
            if (answer is not FallbackResponse(var here))
            {
                return answer;
            }

            if (requirements.OnlyIfCached)
            {
                return here;
            }

            attempts ??= new(deadline, requirements.IsEndless);
            if (await router.Ask(context, attempts, status) is { } elsewhere)
            {
                return elsewhere;
            }

            ApiKey.ThrowIfRevoked(context);
            if (attempts.AreOver)
            {
                return here is Problem problem ? attempts.Explain(problem) : here;
            }
        }
    }

    /// <summary>
    /// Asks the leader, and leaves half of the request's time to the read itself. A node that has just lost its leader still waits,
    /// because a handover is quick.
    /// </summary>
    private async ValueTask<ReadConfirmation> CheckIfCurrent(Deadline deadline)
    {
        var status = node.Status;
        var patience = Math.Min((options.CatchUp - node.TimeWithoutLeader).Ticks, deadline.Remaining.Ticks / 2);
        var confirmation = patience > 0 && status is { Damage: null, FoundLeader: null }
            ? await node.CheckIfCurrent(TimeSpan.FromTicks(patience))
            : ReadConfirmation.None;

        // A node that has closed its store is behind the leader that it has found.
        var isClosed = (status.FoundLeader ?? node.Status.FoundLeader) is not null;
        return confirmation == ReadConfirmation.None && isClosed ? ReadConfirmation.Behind : confirmation;
    }

    private async ValueTask<IResult> Read(
        HttpContext context,
        ReadRequirements requirements,
        Func<ValueTask<(Position Applied, IResult Response)>> read,
        bool inSession,
        Deadline deadline)
    {
        var level = node.Status.KnownLevel;
        if (node.AwaitsData || (requirements.NeedsHistory && level is null))
        {
            return new FallbackResponse(Problems.NoData());
        }

        if (requirements.NeedsHistory && level < ClusterLevel.History)
        {
            return Problems.NoHistory();
        }

        try
        {
            var decision = await Decide(context, requirements, deadline);
            if (decision.Refusal is { } refusal)
            {
                return refusal;
            }

            var (applied, answer) = await read();

            // Check the key again, because the state may have revoked it. A state's revocations are in force before the state can be read.
            ApiKey.ThrowIfRevoked(context);
            if (answer is not Problem { Status: StatusCodes.Status429TooManyRequests }) // a 429 contains no data, so it needs no position
            {
                ReplicaHeaders.Of(context)?.Read(applied, decision.Staleness, inSession);
            }

            return answer;
        }
        catch (DamagedStateException e)
        {
            node.ReportDamage(e.Damage);
        }
        catch (HistoryGoneException e)
        {
            var gone = Problems.RestorePointGone(e.First);
            return node.Status.Leads ? gone : new FallbackResponse(gone); // the leader may know more
        }
        catch (CostlyDocumentException e)
        {
            return Problems.InvalidRequest(e.Parameter, e.Message);
        }
        catch (DamagedEntryException e)
        {
            node.RepairEntry(e.Index);
        }

        return new FallbackResponse(Problems.DamagedState());
    }

    /// <summary>Decides whether this node may serve the read from its current state. Waits briefly if that may soon be possible.</summary>
    private async ValueTask<Decision> Decide(HttpContext context, ReadRequirements requirements, Deadline deadline)
    {
        if (requirements.Consistency == ReadConsistency.Linearizable && node.Status.Damage is null)
        {
            if (node.Status.FoundLeader is not null)
            {
                return new Decision(new FallbackResponse(NotConfirmed()));
            }

            if (await node.ConfirmRead(deadline.Remaining, CancellationToken.None) is null)
            {
                return GiveUp(NotConfirmed());
            }

            requirements = requirements with { Confirmed = true };
        }

        // Step 3 of "The life of a read" (docs/contribute/development.md): most reads are served from the state as it is.
        if (TryServe(requirements) is { } atOnce)
        {
            return atOnce;
        }

        var cancelled = context.RequestAborted; // read only here, because creating the token costs as much as a small read
        if (requirements.Consistency != ReadConsistency.Leader) // waiting does not make a follower the leader
        {
            var patience = Deadline.After(deadline.AtMost(options.CatchUp));
            if (!requirements.OnlyIfCached)
            {
                // Asks the leader, which then sends the missing entries immediately. Its next regular message may
                // come too late or not be recent enough.
                requirements = await Confirm(requirements, patience, cancelled);
            }

            await node.WaitForStatus(s => s.Damage is not null || requirements.AreMetBy(s, node.Now), patience.Remaining, cancelled);
            if (TryServe(requirements) is { } caughtUp)
            {
                return caughtUp;
            }
        }

        return node.Status is { Leads: true, Damage: null }
            ? await DecideAsLeader(requirements, deadline, cancelled)
            : new(new FallbackResponse(WhyNot(requirements)));
    }

    /// <summary>
    /// Decides on the leader, which cannot pass the read on to another node. It confirms a staleness bound with a majority, and waits for a
    /// required position that it has not applied yet. That position might not exist.
    /// </summary>
    private async ValueTask<Decision> DecideAsLeader(ReadRequirements requirements, Deadline deadline, CancellationToken cancelled)
    {
        if (requirements.MaxStaleness is not null && !(requirements = await Confirm(requirements, deadline, cancelled)).Confirmed)
        {
            return GiveUp(TooStale(requirements));
        }

        // If a majority confirms this leader, no later term exists. A position with a later term is then from before the cluster was
        // restored from a backup, so waiting for it is useless.
        if (requirements.MinPosition is { } asked && asked.Term > node.Status.View.Term
            && (await Confirm(requirements, deadline, cancelled)).Confirmed && asked.Term > node.Status.View.Term)
        {
            return new(Problems.WriteLost(asked));
        }

        if (TryServe(requirements) is { } granted)
        {
            return granted;
        }

        // Advance the log if the read needs the next entry, as a Replica-Until does. An idle cluster would never append that entry.
        var last = node.Status.View.Last;
        if (requirements.NeedsHistory && requirements.MinPosition == last with { Index = last.Index + 1 })
        {
            await clock.AdvanceLog(deadline);
        }

        if (requirements.At is { } at)
        {
            if (await restorePoints.WaitFor(at, deadline) is { } notFinal)
            {
                return new(Explain(notFinal));
            }

            requirements = requirements with { At = null };
        }

        var status = await node.WaitForStatus(s => requirements.AreMetBy(s, node.Now), deadline.Remaining, cancelled);
        if (requirements.Seen is { } claimed && status.Leads && claimed.Term == status.View.Term && claimed.Index > status.View.Last.Index)
        {
            requirements = requirements with { Seen = null }; // only this leader could have assigned that position, and it has not
        }

        return TryServe(requirements) ?? GiveUp(TooStale(requirements));
    }

    /// <summary>Refuses the read. A stopping node asks the leader first, because it gives up before the client's time is over.</summary>
    private Decision GiveUp(Problem refusal) => new(node.Status.Draining ? new FallbackResponse(refusal) : refusal);

    /// <summary>Step 4 of a read: confirms with the leader that the state of this node is current.</summary>
    private async ValueTask<ReadRequirements> Confirm(ReadRequirements requirements, Deadline deadline, CancellationToken cancelled) =>
        !requirements.Confirmed && node.Status.Damage is null
        && await node.ConfirmRead(deadline.Remaining, cancelled) is not null
            ? requirements with { Confirmed = true }
            : requirements;

    /// <summary>Decides without waiting. Returns null if the requirements are not met yet.</summary>
    private Decision? TryServe(ReadRequirements requirements)
    {
        var status = node.Status;
        var now = node.Now;
        if (!requirements.AreMetBy(status, now) || (requirements.At is { } at && !IsSettled(at.Time)))
        {
            return null;
        }

        if (requirements.MinPosition is { } position && reader.StateOf(position) is PositionState.Lost)
        {
            return new Decision(Problems.WriteLost(position));
        }

        return new Decision(Refusal: null, requirements.Confirmed ? TimeSpan.Zero : status.View.Freshness?.Staleness(now));
    }

    /// <summary>Whether this node knows the state at a time without the leader.</summary>
    private bool IsSettled(long time) => reader.Time >= time && !clock.MayBeAmbiguous(time);

    /// <summary>Converts the reason why a restore point cannot be read (<see cref="RestorePointWaiter"/>) to a response.</summary>
    internal Problem Explain(WriteResult notFinal) =>
        notFinal is WriteResult.Unclear(var parameter, var why) ? Problems.InvalidRequest(parameter, why) : NotConfirmed();

    private Problem WhyNot(ReadRequirements requirements) => requirements switch
    {
        _ when node.Status.Damage is not null => Problems.DamagedState(),
        { Consistency: ReadConsistency.Leader, OnlyIfCached: false } =>
            Problems.NoLeader("No leader was found in time. Retry later, or read with consistency=local."),
        _ => TooStale(requirements),
    };

    private Problem NotConfirmed() => node.Status.LeaderUrl() is null || node.Status.FoundLeader is not null
        ? Problems.NoLeader("No leader was found in time to confirm that this state is current. Retry later.")
        : Problems.NoQuorum("No majority confirmed in time that the leader still leads. Retry later.");

    private Problem TooStale(ReadRequirements requirements)
    {
        var status = node.Status;
        var bound = status.View.Freshness?.Staleness(node.Now) is { } staleness
            ? $"within {Math.Ceiling(staleness.TotalMilliseconds):F0} ms"
            : "without a bound";
        return Problems.TooStale(
            $"This node has applied {status.Applied} and is fresh {bound}"
            + (requirements.MinPosition is { } position ? $"; {position} is required" : "")
            + ". Retry later, allow more staleness or time, or ask another node.");
    }

    /// <param name="Refusal">Null if the read may be served.</param>
    /// <param name="Staleness">The staleness bound; null if unknown.</param>
    private readonly record struct Decision(IResult? Refusal, TimeSpan? Staleness = null);
}

/// <summary>This node's answer, used only if no leader can be asked: a leader may know more.</summary>
public sealed record FallbackResponse(IResult Response) : IResult
{
    public Task ExecuteAsync(HttpContext httpContext) => Response.ExecuteAsync(httpContext);
}
