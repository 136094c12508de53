using RestReplicas.Api.Access;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http;
using RestReplicas.Api.Limits;
using RestReplicas.Common;
using RestReplicas.Replication;
using RestReplicas.Replication.Status;
using RestReplicas.Scheduling;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Changes;

/// <summary>
/// Handles GET <c>/v1/_changes</c> and <c>/v1/{collection}/_changes</c>: the committed changes that this node has applied, in the order of
/// the log. The log is the same on every node, so a client can continue on another node from its last position.
/// </summary>
[LogCategory("RestReplicas.Api.Changes.ChangeFeedHandler")]
public sealed class ChangeFeedHandler(
    Node node,
    ReadCoordinator coordinator,
    ChangeTail tail,
    DocumentReader reader,
    IHostApplicationLifetime lifetime,
    ChangeOptions options,
    ReadOptions reads,
    Admission admission,
    Scheduler scheduler,
    ILogger<ChangeFeedHandler> log)
{
    /// <summary>The minimum delay between two attempts to reach a leader. While there is none, each attempt may fail immediately.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    public async Task<IResult> Get(string? collection, HttpContext context)
    {
        context.Response.Headers.Vary = "Accept";
        if (ChangeFeedRequest.Read(context.Request, collection, options, out var problem) is not { } request)
        {
            return problem!;
        }

        if (admission.Hold(context, Resource.Feeds) is { } full)
        {
            return full;
        }

        tail.Join(context.Response);
        var answer = request.Streams ? await Read(request, context) : await Page(request, context);
        return answer switch
        {
            ChangePageHttpResult page when request.Streams => await Stream(request, page.Next, context),
            ChangePageHttpResult page =>
                admission.HoldResponse(context, page.Events.Sum(committed => committed.Bytes)) is { } refusal ? refusal : page,
            // A stream from the beginning has no position to wait for, so it would claim that an empty state is current.
            Problem when request.Since is { Index: 0 } && node.AwaitsData => answer,
            // A browser's EventSource never reconnects after an error response. So start the stream anyway: it sends
            // a reset event, or waits for a leader.
            Problem { Type: Problems.WriteLostType or Problems.HistoryGoneType } when request.Streams =>
                await Stream(request, null, context),
            Problem { Type: Problems.WriteLostType } => Problems.NotInThisLog(request.Since!.Value),
            Problem { Status: StatusCodes.Status503ServiceUnavailable or StatusCodes.Status504GatewayTimeout }
                when request is { Streams: true, Since: { } since } => await Stream(request, since, context),
            _ => answer,
        };
    }

    /// <summary>
    /// Sends server-sent events. An event without a name (<c>message</c> in browsers) holds the changes of one log entry. <c>bookmark</c>
    /// moves the position past entries without matching changes. <c>reset</c> means that the changes after the client's position are not
    /// available. <c>dropped</c> means that this node cannot continue the stream. A client that reconnects with the last id misses nothing.
    /// </summary>
    /// <param name="from">Only changes after this position are sent, once this node has reached it. Null if they are not available.</param>
    private async Task<IResult> Stream(ChangeFeedRequest request, Position? from, HttpContext context)
    {
        await ServerSentEventWriter.Answer(context, options.SendLimit, log, Follow, lifetime.ApplicationStopping);
        return TypedResults.Empty;

        async Task Follow(ServerSentEventWriter events, CancellationToken cancelled)
        {
            if (from is { } position && await WaitUntilReached(position, events, cancelled))
            {
                var revoked = ApiKey.CallerOf(context).Revoked;
                var stream = new ChangeStream(request, position, node, tail, options, events, log) { Revoked = revoked };
                await stream.Send(scheduler, admission.ClientOf(context), cancelled);
            }
            else
            {
                ChangeStream.WriteReset(events, node.Status.Applied);
            }
        }
    }

    /// <summary>
    /// Waits until this node has applied the position that the client has reached on another node. Returns false if the position is not in
    /// this cluster's log: this node has not reached it, although a leader has confirmed that the state here is current.
    /// </summary>
    private async Task<bool> WaitUntilReached(Position position, ServerSentEventWriter events, CancellationToken cancelled)
    {
        if (IsDecided(node.Status))
        {
            return true; // Read has already checked that the position is in this cluster's log
        }

        do
        {
            events.Comment();
            await events.Flush(cancelled);
            var isCurrent = await node.ConfirmRead(options.Heartbeat, cancelled) is not null;
            await Task.Delay(Pause, cancelled);
            if (!IsDecided(await node.WaitForStatus(IsDecided, options.Heartbeat, cancelled)) && isCurrent)
            {
                return false;
            }
        }
        while (!IsDecided(node.Status));
        return tail.Holds(position);

        bool IsDecided(NodeStatus status) =>
            !node.AwaitsDataIn(status) && (position.Index <= status.Applied.Index || position.Term < status.Applied.Term);
    }

    /// <summary>Polls until there is an event, the wait time is over, or the node stops.</summary>
    private async Task<IResult> Page(ChangeFeedRequest request, HttpContext context)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, lifetime.ApplicationStopping);
        var wait = Deadline.After(HttpMethods.IsHead(context.Request.Method) ? TimeSpan.Zero : request.Wait);
        var search = Deadline.After(reads.TimeLimit); // limits the search for the first event of a collection that rarely changes
        while (true)
        {
            var answer = await Read(request, context);
            if (answer is not ChangePageHttpResult { Events.Count: 0, Emptied.Count: 0 } page || ending.IsCancellationRequested
                || (page.More ? search : wait).IsOver)
            {
                return answer;
            }

            try
            {
                var next = page.More ? page.Next : await tail.Wait(page.Next, request.Collection, wait.Remaining, ending.Token);
                request = request with { Since = next };
            }
            catch (OperationCanceledException)
            {
                return answer;
            }
        }
    }

    private Task<IResult> Read(ChangeFeedRequest request, HttpContext context)
    {
        var since = request.Since == Position.Zero ? null : request.Since;
        var requirements = new ReadRequirements(
            ReadConsistency.Local, MaxStaleness: null, since, reads.TimeLimit + request.Wait, OnlyIfCached: false)
        {
            IsEndless = request.Streams,
        };
        return coordinator.Serve(context, requirements, () => ReadPage(request));
    }

    private (Position Applied, IResult Response) ReadPage(ChangeFeedRequest request)
    {
        if (request.Since is not { } since)
        {
            var (now, emptied) = request.Streams ? (node.Status.Applied, []) : reader.Emptied();
            return (now, new ChangePageHttpResult([], now, More: false, request.WithDocuments, [.. emptied.Where(request.Includes)]));
        }

        if (request.Streams)
        {
            request = request with { Limit = 0 }; // only checks that the log can be read from there
        }

        var status = node.Status;
        var page = tail.Read(since, status.Applied.Index);
        return (page.Applied, page.Problem switch
        {
            null => ChangePageHttpResult.Of(page, since, request),
            // The leader's log may go back further.
            { Type: Problems.HistoryGoneType } gone when !status.Leads => new FallbackResponse(gone),
            var problem => problem,
        });
    }
}
