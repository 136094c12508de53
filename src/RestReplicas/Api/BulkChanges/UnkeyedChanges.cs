using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Headers;

namespace RestReplicas.Api.BulkChanges;

/// <summary>
/// Keeps HTTP libraries from repeating a change of many documents that has had an effect. They repeat a 504, but not a 409. Only the
/// caller's own idempotency key makes the repeat safe, because a relay gives it a new key.
/// </summary>
internal static class UnkeyedChanges
{
    public static bool HasKeyOfCaller(HttpRequest request) => IdempotencyKeyHeader.Identify(request) is { Hash.IsRelays: false };

    public static IResult DiscourageRepeat(IResult response, HttpRequest request) => response switch
    {
        _ when HasKeyOfCaller(request) => response,
        Problem problem => WithoutKey(problem),
        WriteResponse { Problem: { } problem } failed => failed.FailWith(WithoutKey(problem)),
        _ => response,
    };

    /// <summary>Returns a problem as a caller without a key gets it.</summary>
    public static Problem WithoutKey(Problem problem) =>
        problem is { Status: StatusCodes.Status504GatewayTimeout, Outcome: not Problems.Outcomes.None }
            ? problem with { Status = StatusCodes.Status409Conflict }
            : problem;
}
