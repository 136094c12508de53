using RestReplicas.Api.Http;
using RestReplicas.Api.Limits;
using RestReplicas.Scheduling;

namespace RestReplicas.Api.Queries;

/// <summary>Runs the query of a request on the pool, within the request's time.</summary>
public sealed class QueryWork(QueryRunner runner, RequestWork work, Admission admission)
{
    /// <summary>The time of a query whose connection has closed. Its client may have closed only the sending half.</summary>
    private static readonly TimeSpan TimeAfterClose = TimeSpan.FromMilliseconds(750);

    /// <inheritdoc cref="RequestWork.BeginDeadline"/>
    public RequestDeadline BeginDeadline(HttpContext context) => work.BeginDeadline(context);

    /// <summary>Runs a query. Responds with a problem instead if there are too many queries.</summary>
    /// <param name="read">Gets the limits with the time and the pause. It may be abandoned, and called again.</param>
    /// <exception cref="NoTurnException">The deadline has passed before the query could begin.</exception>
    public async ValueTask<(Position Applied, IResult Response)> Run(
        HttpContext context, QueryLimits limits, Func<QueryLimits, (Position Applied, IResult Response)> read)
    {
        if (admission.Hold(context, Resource.Lists) is { } full)
        {
            return (default, full);
        }

        var time = BeginDeadline(context);
        var client = admission.ClientOf(context);
        var closed = context.Features.Get<ClientInput>()?.Closed ?? CancellationToken.None;
        try
        {
            return await runner.Run(client, time.Deadline, Attempt, context.RequestAborted);
        }
        finally
        {
            admission.Hold(context, Resource.Lists, 0);
        }

        (Position Applied, IResult Response) Attempt(QueryPause pause)
        {
            try
            {
                return read(limits with { Time = time.TimeForQuery, Pause = PauseUnlessLeft, Helpers = runner.HelpersOf(client) });
            }
            catch (QueryMustWaitException)
            {
                admission.Hold(context, Resource.ResponseBytes, 0);
                admission.Hold(context, Resource.GroupBytes, 0);
                throw;
            }

            // Stop a long query when its connection closes, because the request is canceled only seconds later.
            QueryStop? PauseUnlessLeft(TimeSpan left) =>
                closed.IsCancellationRequested && time.Deadline.RemainingOf(TimeAfterClose) == TimeSpan.Zero ? QueryStop.Time : pause(left);
        }
    }
}
