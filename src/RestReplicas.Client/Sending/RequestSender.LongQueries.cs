namespace RestReplicas.Client.Sending;

// Gives a query the call's time, but only at a node that has just run it and found the usual time too short. A first attempt cannot have
// that time, because a node that is cut off or behind would spend all of it waiting for the others. The next page of an aggregation
// usually goes to the same node, and risks half of that time.
internal sealed partial class RequestSender
{
    /// <summary>
    /// Whether the query needs a longer timeout. A partial response with a cursor does not: the next request continues from there.
    /// </summary>
    private static bool NeedsMoreTime(Request request, Response? answer) => answer switch
    {
        { Status: HttpStatusCode.UnprocessableEntity } => answer.ReadProblem().Type == "needs-index" && !request.HasOwnTimeout,
        { IsSuccess: true } => request.WantsCount && MatchCount.Of(answer).CountIsExact == false,
        _ => false,
    };

    /// <summary>Whether the timeout is above the node's <c>LongestTimeLimit</c>.</summary>
    private static bool RefusesTimeout(Response? answer) =>
        answer is { Status: HttpStatusCode.BadRequest } && answer.ReadProblem().Parameter == "timeout";

    /// <summary>Returns null if the call or the node allows no more than the usual time.</summary>
    /// <param name="usual">The time of the short attempt.</param>
    private async Task<Attempt?> AskLong(
        Node node, Request request, string? minPosition, TimeSpan usual, TimeSpan longest, CancellationToken cancelled)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancelled);
        var watch = CancelWhenSilent(node, usual, end);
        try
        {
            for (var limit = longest; limit > usual; limit /= 2)
            {
                var attempt = await Ask(node, request with { IsLong = true }, minPosition, limit, end.Token).ConfigureAwait(false);
                if (!RefusesTimeout(attempt.Response))
                {
                    return attempt;
                }
            }

            return null;
        }
        finally
        {
            await end.CancelAsync().ConfigureAwait(false);
            await watch.ConfigureAwait(false);
        }
    }

    /// <summary>Probes the node until the attempt has ended. Any response shows that the node is not frozen.</summary>
    private async Task CancelWhenSilent(Node node, TimeSpan interval, CancellationTokenSource attempt)
    {
        try
        {
            while (true)
            {
                await Task.Delay(interval, attempt.Token).ConfigureAwait(false);
                attempt.CancelAfter(interval);
                using var response = await http.GetAsync($"{node}/health/live", HttpCompletionOption.ResponseHeadersRead, attempt.Token)
                    .ConfigureAwait(false);
                attempt.CancelAfter(Timeout.InfiniteTimeSpan);
            }
        }
        catch (Exception error) when (error is HttpRequestException or IOException or SocketException or OperationCanceledException)
        {
            await attempt.CancelAsync().ConfigureAwait(false);
        }
    }
}
