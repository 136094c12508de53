using RestReplicas.Common;

namespace RestReplicas.Api.Http;

/// <summary>The one deadline of a request that waits in several places. It begins after the body has arrived.</summary>
/// <param name="IsGiven">Whether the request has a <c>timeout</c>.</param>
/// <param name="DefaultTimeForPart">See <see cref="ReadOptions.TimeForPart"/>.</param>
public sealed record RequestDeadline(Deadline Deadline, bool IsGiven, TimeSpan DefaultTimeForPart)
{
    private static readonly TimeSpan MaxTimeToRespond = TimeSpan.FromSeconds(1);

    /// <summary>The time that is left to a query. It ends a tenth before the deadline, so that its response arrives in time.</summary>
    public TimeSpan TimeForWhole => Deadline.RemainingOf(Deadline.Limit - Min(Deadline.Limit / 10, MaxTimeToRespond));

    /// <summary>The same for a query that can answer in part.</summary>
    public TimeSpan TimeForPart => IsGiven ? TimeForWhole : Min(TimeForWhole, Deadline.RemainingOf(DefaultTimeForPart));

    /// <summary>Whether the time is over in which a query without a <c>timeout</c> answers in part.</summary>
    public bool IsPastDefault => Deadline.RemainingOf(DefaultTimeForPart) == TimeSpan.Zero;

    /// <summary>Returns the request's deadline if it has begun, or else one that begins now.</summary>
    public static Deadline Of(HttpContext context, TimeSpan timeout) =>
        context.Features.Get<RequestDeadline>()?.Deadline ?? Deadline.After(timeout);

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;
}
