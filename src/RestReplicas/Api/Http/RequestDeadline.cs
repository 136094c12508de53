using RestReplicas.Common;

namespace RestReplicas.Api.Http;

/// <summary>The one deadline of a request that waits in several places. It begins after the body has arrived.</summary>
public sealed record RequestDeadline(Deadline Deadline)
{
    private static readonly TimeSpan MaxTimeToRespond = TimeSpan.FromSeconds(1);

    /// <summary>The time that is left to a query. It ends a tenth before the deadline, so that its response arrives in time.</summary>
    public TimeSpan TimeForQuery => Deadline.RemainingOf(Deadline.Limit - Min(Deadline.Limit / 10, MaxTimeToRespond));

    /// <summary>Returns the request's deadline if it has begun, or else one that begins now.</summary>
    public static Deadline Of(HttpContext context, TimeSpan timeout) =>
        context.Features.Get<RequestDeadline>()?.Deadline ?? Deadline.After(timeout);

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;
}
