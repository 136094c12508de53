using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Http.Headers;
using RestReplicas.Common;
using RestReplicas.Common.Tracing;
using RestReplicas.Replication;
using RestReplicas.Replication.Status;

namespace RestReplicas.Api.LeaderRouting;

/// <summary>Routes requests that this node cannot answer to the leader: redirects the client, or forwards the request.</summary>
public sealed class LeaderRouter(
    INodeView node, RedirectPolicy policy, HttpForwarder forwarder, LeaderChanges changes, LeaderPortWatch port)
{
    /// <summary>The wait before the same leader is asked again.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// Asks the leader once, if there is one. Returns null if nothing was sent to the client yet: then this node tries again itself, or its
    /// refusal is final (<see cref="Attempts.AreOver"/>).
    /// </summary>
    /// <param name="refused">This node's status when it could not answer. The node tries again itself only when that has changed.</param>
    public async Task<IResult?> Ask(HttpContext context, Attempts attempts, NodeStatus refused)
    {
        if (attempts.AreOver)
        {
            return null;
        }

        context.Features.Set(attempts);
        var request = context.Request;
        var cancelled = context.RequestAborted;
        var status = await node.WaitForStatus(
            s => s.LeaderElsewhere is not null || s.Yields is not null || CanAnswer(s), attempts.Deadline.Remaining, cancelled);
        if (CanAnswer(status))
        {
            return null;
        }

        var redirects = policy.Allows(request, status);
        if (status.LeaderElsewhere is not { } leader || HttpForwarder.IsMarked(request) || (attempts.IsEndless && !redirects))
        {
            attempts.AreOver = true;
            return null;
        }

        // Step 7 of "The life of a failover" (PROTOCOL.md): a request that has waited above goes to the new leader.
        var url = UrlAt(leader, request);
        if (redirects && !MustForwardBody(context, leader, attempts))
        {
            await LeaderRedirect.Send(context.Response, url);
            return TypedResults.Empty;
        }

        if (await Send(context, url, leader, attempts))
        {
            return TypedResults.Empty;
        }

        port.Suspect(leader);
        if (!redirects && port.ObstacleOf(leader) is { } obstacle)
        {
            attempts.Obstacle = obstacle;
            attempts.AreOver = true;
            return null;
        }

        await Task.Delay(MinPause, cancelled); // WaitForStatus does not wait on a node that is stopping
        await node.WaitForStatus(s => s.Leads || s.LeaderElsewhere != leader, attempts.Deadline.AtMost(Pause), cancelled);
        cancelled.ThrowIfCancellationRequested(); // the client may have disconnected, or its key may have been removed
        return null;

        bool CanAnswer(NodeStatus status) => status.Leads && !status.Draining && !ReferenceEquals(status, refused);
    }

    /// <summary>
    /// Forwards a read that this node can also answer itself. The node keeps half of the time, and passes on no failure of the leader.
    /// Returns whether the client has its response.
    /// </summary>
    public async Task<bool> TryForward(HttpContext context, Deadline deadline)
    {
        if (node.Status.LeaderElsewhere is not { } leader || HttpForwarder.IsMarked(context.Request) || port.ObstacleOf(leader) is not null)
        {
            return false;
        }

        using var span = Spans.Forward(context.Request);
        using var abandoned = CancellationTokenSource.CreateLinkedTokenSource(changes.Replaced(leader));
        abandoned.CancelAfter(deadline.Remaining / 2);
        var url = UrlAt(leader, context.Request);
        var (response, _) = await forwarder.Send(context, url, RequestBody.Of(context), deadline.Remaining, abandoned.Token);
        if (response is { StatusCode: < HttpStatusCode.TooManyRequests })
        {
            await forwarder.CopyResponse(response, context);
            return true;
        }

        response?.Dispose();
        port.Suspect(leader);
        return false;
    }

    /// <summary>The request's URL on the leader.</summary>
    internal static string UrlAt(NodeAddress leader, HttpRequest request) =>
        leader.PublicUrl.TrimEnd('/')
        + EncodedPath.Of(request)
        + request.QueryString.Value?.Replace("#", "%23", StringComparison.Ordinal);

    /// <summary>
    /// Sends the request to the leader, and the response to the client. Returns false if the client has no response yet and the request can
    /// safely be repeated: nothing happened, or the request is a read or has an Idempotency-Key.
    /// </summary>
    internal async Task<bool> Send(HttpContext context, string url, NodeAddress leader, Attempts attempts)
    {
        var isRead = context.Request.IsRead();
        var isWrite = !isRead && !context.Request.Path.StartsWithSegments("/cluster"); // operators' requests take no Idempotency-Key
        attempts.MadeKey |= isWrite && MakeRepeatable(context.Request);

        var isRepeatable = isRead || (isWrite && context.Request.Headers.ContainsKey(IdempotencyKeyHeader.Name));
        var mayHaveWritten = attempts.MayHaveWritten;
        attempts.MayHaveWritten |= !isRead; // until the leader says what happened
        using var span = Spans.Forward(context.Request);
        var replaced = isRepeatable ? changes.Replaced(leader) : CancellationToken.None;
        var (response, wasSent) = await forwarder.Send(context, url, RequestBody.Of(context), attempts.Deadline.Remaining, replaced);
        span?.SetStatus(response is not null ? ActivityStatusCode.Unset : ActivityStatusCode.Error);
        if (response is not null && !HasBrokenOff(response))
        {
            attempts.MayHaveWritten = mayHaveWritten;
            if (IsFinal(response, mayHaveWritten))
            {
                await forwarder.CopyResponse(response, context);
                return true;
            }
        }
        else if (!wasSent)
        {
            attempts.MayHaveWritten = mayHaveWritten;
        }
        else if (!isRepeatable)
        {
            var unknown = Problems.OutcomeUnknown(null, "The write was forwarded to the leader, but no response arrived.");
            var problem = isWrite
                ? unknown
                : unknown with { Detail = "The leader had the request, but no response arrived. Check GET /cluster before you retry." };
            await problem.ExecuteAsync(context);
            return true;
        }

        response?.Dispose();
        return false;
    }

    /// <summary>
    /// Whether a write is forwarded instead of redirected, because most clients cannot send a body of unknown length again. If this node
    /// cannot reach the leader, the client may still reach it.
    /// </summary>
    private bool MustForwardBody(HttpContext context, NodeAddress leader, Attempts attempts)
    {
        var isStreamed = context.Request.ContentLength is null && !RequestBody.Of(context).IsEmpty && !context.Request.IsRead();
        return isStreamed && (attempts.MayHaveWritten || port.ObstacleOf(leader) is null);
    }

    /// <summary>
    /// Adds an <c>Idempotency-Key</c> to a write, so that it can be sent again safely. Returns whether a key was added:
    /// acks=leader takes none.
    /// </summary>
    private bool MakeRepeatable(HttpRequest request)
    {
        // Uses the cluster's time if it is later. Otherwise a slow clock would make keys that count as forgotten.
        var view = node.Status.View;
        var clock = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        return request.Query["acks"] != "leader"
            && request.Headers.TryAdd(IdempotencyKeyHeader.Name, IdempotencyKey.ForRelay(Math.Max(clock, view.Time.At(node.Now.Clock))));
    }

    /// <summary>
    /// Whether the response is an error that leaves open what happened: it is from a proxy before the leader or from a process that is
    /// ending, or is <see cref="Problems.AskAgain"/>. A 503 is not such an error, because it says that the request was not passed on.
    /// </summary>
    private static bool HasBrokenOff(HttpResponseMessage response) =>
        response.StatusCode is >= HttpStatusCode.InternalServerError and not HttpStatusCode.ServiceUnavailable
        && (response.StatusCode == HttpStatusCode.BadGateway || !response.Headers.Contains(ReplicaHeaders.NodeName));

    /// <summary>
    /// Whether a response is final for all attempts. A 503 is not: it comes from a node that no longer leads. If an earlier attempt may
    /// have written, only a response with a position is final: that write is in the log, with the outcome of its first attempt. A refusal
    /// covers only its own attempt.
    /// </summary>
    private static bool IsFinal(HttpResponseMessage response, bool mayHaveWritten) =>
        response.StatusCode != HttpStatusCode.ServiceUnavailable && (!mayHaveWritten || response.Headers.Contains(ReplicaHeaders.Position));
}
