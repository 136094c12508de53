using RestReplicas.Api.Access;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Api.Http.Parameters;
using RestReplicas.Api.LeaderRouting;
using RestReplicas.Common;
using RestReplicas.Replication;
using RestReplicas.Replication.Pending;
using RestReplicas.Storage;
using RestReplicas.Storage.History;
using RestReplicas.Storage.Log;

namespace RestReplicas.Api.Consistency;

/// <summary>
/// Serves a read on this node if <see cref="ReadPlanner"/> allows it, and otherwise passes it to the leader. The staleness bound is
/// computed before the state is read, so the state is at least as recent as the bound says.
/// </summary>
public sealed class ReadCoordinator(Node node, ReadWaiter waiter, SessionCookie session, ReadOptions options, LeaderRouter router)
{
    private const string MayBeBehind =
        "This node is not the leader, so it may be behind. "
        + "To be sure, read with consistency=linearizable, or pass the Replica-Position of your write as minPosition.";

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
        var progress = new ReadProgress(IsConfirmed: false);
        if (requirements.PrefersCurrent)
        {
            var confirmation = await CheckIfCurrent(deadline);
            var mayForward = requirements is { OnlyIfCached: false, IsEndless: false };
            if (confirmation == ReadConfirmation.Behind && mayForward && await router.TryForward(context, deadline))
            {
                return TypedResults.Empty;
            }

            progress = new ReadProgress(IsConfirmed: confirmation == ReadConfirmation.Current);
        }

        Attempts? attempts = null;
        while (true)
        {
            var status = node.Status;
            var answer = await Read(context, requirements, progress, read, inSession, deadline);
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
        ReadProgress progress,
        Func<ValueTask<(Position Applied, IResult Response)>> read,
        bool inSession,
        Deadline deadline)
    {
        try
        {
            var permit = await waiter.Wait(context, requirements, progress, deadline);
            if (permit.Refusal is { } refusal)
            {
                return refusal;
            }

            var (applied, answer) = await read();

            // Check the key again, because the state may have revoked it. A state's revocations are in force before the state can be read.
            ApiKey.ThrowIfRevoked(context);
            if (answer is not Problem { Status: StatusCodes.Status429TooManyRequests }) // a 429 contains no data, so it needs no position
            {
                ReplicaHeaders.Of(context)?.Read(applied, permit.Staleness, inSession);
            }

            if (permit.MayBeBehind && answer is Problem { Status: StatusCodes.Status404NotFound } missing)
            {
                return missing with { Detail = $"{missing.Detail} {MayBeBehind}" };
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
        catch (HistoryGapException e)
        {
            return Problems.NoRestorePoint(e.Gap);
        }
        catch (RefusedQueryException e)
        {
            return Problems.InvalidRequest(e.Parameter, e.Message);
        }
        catch (DamagedEntryException e)
        {
            node.RepairEntry(e.Index);
        }

        return new FallbackResponse(Problems.DamagedState());
    }
}

/// <summary>This node's answer, used only if no leader can be asked: a leader may know more.</summary>
public sealed record FallbackResponse(IResult Response) : IResult
{
    public Task ExecuteAsync(HttpContext httpContext) => Response.ExecuteAsync(httpContext);
}
