using RestReplicas.Api.Access;
using RestReplicas.Api.Consistency;
using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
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
public sealed class ChangeFeedHandler(
    Node node,
    ReadCoordinator coordinator,
    ChangeTail tail,
    FeedPageReader pages,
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
        var mayHavePattern = context.Request.Query.ContainsKey(ContentFilter.WhereParameter); // compiling one can take long
        var (request, problem) = mayHavePattern ? await pages.RunOnPool(context, Parse) : Parse();
        if (request is null)
        {
            return problem!;
        }

        var patience = new FeedPatience(node, reads);
        if (patience.HasArrivedLate && context.Request.Headers.ContainsKey(FeedPatience.NeedsLeaderHeader))
        {
            return Problems.NoLeader(FeedPatience.Reason);
        }

        if (admission.Hold(context, Resource.Feeds) is { } full)
        {
            return full;
        }

        tail.Join(context.Response);
        var answer = request.Streams ? await Read(request, context, isFirst: true) : await Page(request, patience, context);
        return answer switch
        {
            ChangePageHttpResult page when request.Streams => await Stream(request, page.Next, patience, context),
            ChangePageHttpResult page =>
                admission.HoldResponse(context, page.Events.Sum(committed => committed.Bytes)) is { } refusal ? refusal : page,
            // A stream from the beginning has no position to wait for, so it would claim that an empty state is current.
            Problem when request.Since is { Index: 0 } && node.AwaitsData => answer,
            // A browser's EventSource never reconnects after an error response. So start the stream anyway: it sends
            // a reset event, or waits for a leader.
            Problem { Type: Problems.WriteLostType or Problems.HistoryGoneType } when request.Streams =>
                await Stream(request, null, patience, context),
            Problem { Type: Problems.WriteLostType } => Problems.NotInThisLog(request.Since!.Value),
            Problem { Status: StatusCodes.Status503ServiceUnavailable or StatusCodes.Status504GatewayTimeout }
                when request is { Streams: true, Since: { } since } => await Stream(request, since, patience, context),
            _ => answer,
        };

        (ChangeFeedRequest?, Problem?) Parse() => (ChangeFeedRequest.Read(context.Request, collection, options, out var fault), fault);
    }

    /// <summary>
    /// Sends server-sent events. An event without a name (<c>message</c> in browsers) holds the changes of one log entry. <c>bookmark</c>
    /// moves the position past entries without matching changes. <c>reset</c> means that the changes after the client's position are not
    /// available. <c>dropped</c> means that this node cannot continue the stream. A client that reconnects with the last id misses nothing.
    /// </summary>
    /// <param name="from">Only changes after this position are sent, once this node has reached it. Null if they are not available.</param>
    private async Task<IResult> Stream(ChangeFeedRequest request, Position? from, FeedPatience patience, HttpContext context)
    {
        await ServerSentEventWriter.Answer(context, options.SendLimit, log, Follow, lifetime.ApplicationStopping);
        return TypedResults.Empty;

        async Task Follow(ServerSentEventWriter events, CancellationToken cancelled)
        {
            if (from is not { } position)
            {
                ChangeStream.WriteReset(events, node.Status.Applied);
            }
            else if (await WaitUntilReached(position, patience, events, cancelled))
            {
                var stream = new ChangeStream(context, request, position, node, tail, pages, options, events, log)
                {
                    Revoked = ApiKey.CallerOf(context).Revoked,
                };
                await stream.Send(scheduler, admission.ClientOf(context), patience, cancelled);
            }
        }
    }

    /// <summary>
    /// Waits until this node has applied the position that the client has reached on another node. Otherwise writes the reason as an event,
    /// and returns false. A position is not in this cluster's log if this node lacks it although its state is current.
    /// </summary>
    private async Task<bool> WaitUntilReached(
        Position position, FeedPatience patience, ServerSentEventWriter events, CancellationToken cancelled)
    {
        if (IsDecided(node.Status))
        {
            return true; // Read has already checked that the position is in this cluster's log
        }

        var isCurrent = false;
        while (!isCurrent && !IsDecided(node.Status))
        {
            if (patience.IsOver)
            {
                ChangeStream.WriteWithoutLeader(events, position);
                return false;
            }

            events.Comment();
            await events.Flush(cancelled);
            isCurrent = await node.ConfirmRead(patience.Limit(options.Heartbeat), cancelled) is not null;
            await Task.Delay(Pause, cancelled);
            await node.WaitForStatus(IsDecided, patience.Limit(options.Heartbeat), cancelled);
        }

        if (IsDecided(node.Status) && tail.Holds(position))
        {
            return true;
        }

        ChangeStream.WriteReset(events, node.Status.Applied);
        return false;

        bool IsDecided(NodeStatus status) =>
            !node.AwaitsDataIn(status) && (position.Index <= status.Applied.Index || position.Term < status.Applied.Term);
    }

    /// <summary>Polls until there is an event, the wait time or the patience is over, or the node stops.</summary>
    private async Task<IResult> Page(ChangeFeedRequest request, FeedPatience patience, HttpContext context)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, lifetime.ApplicationStopping);
        var wait = Deadline.After(HttpMethods.IsHead(context.Request.Method) ? TimeSpan.Zero : request.Wait);
        var search = Deadline.After(reads.TimeLimit); // limits the search for the first event of a collection that rarely changes
        for (var isFirst = true; ; isFirst = false)
        {
            var timed = node.TimeWithoutLeader > TimeSpan.Zero ? request with { Wait = patience.Limit(request.Wait) } : request;
            var answer = await Read(timed, context, isFirst);
            if (answer is not ChangePageHttpResult { Events.Count: 0, Emptied.Count: 0 } page || ending.IsCancellationRequested
                || (page.More ? search : wait).IsOver || patience.IsOver)
            {
                return answer;
            }

            try
            {
                var time = patience.Limit(wait.Remaining);
                var next = page.More ? page.Next : await tail.Wait(page.Next, request, time, ending.Token);
                request = request with { Since = next };
            }
            catch (OperationCanceledException)
            {
                return answer;
            }
        }
    }

    private Task<IResult> Read(ChangeFeedRequest request, HttpContext context, bool isFirst)
    {
        var since = request.Since == Position.Zero ? null : request.Since;
        var requirements = new ReadRequirements(
            ReadConsistency.Local, MaxStaleness: null, since, reads.TimeLimit + request.Wait, OnlyIfCached: false)
        {
            IsEndless = request.Streams,
            PrefersCurrent = reads.Current && isFirst,
        };
        return coordinator.Serve(context, requirements, () => ReadPage(request, context));
    }

    private async ValueTask<(Position Applied, IResult Response)> ReadPage(ChangeFeedRequest request, HttpContext context)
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
        var through = status.Applied.Index;
        var page = request.Streams ? tail.Read(since, through) : await pages.Read(context, request, since, through);
        return (page.Applied, page.Problem switch
        {
            null => ChangePageHttpResult.Of(page, since, request),
            // The leader's log may go back further.
            { Type: Problems.HistoryGoneType } gone when !status.Leads => new FallbackResponse(gone),
            var problem => problem,
        });
    }
}
