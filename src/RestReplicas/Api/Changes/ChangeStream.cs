using RestReplicas.Api.Errors;
using RestReplicas.Api.Http.Bodies;
using RestReplicas.Replication;
using RestReplicas.Scheduling;
using RestReplicas.Storage;

namespace RestReplicas.Api.Changes;

/// <summary>
/// Sends one stream: reads a page after its position, writes it in pieces, and waits for more. While its client does not read, it keeps
/// only the position, and how much of the next event was sent.
/// </summary>
/// <param name="at">Only changes after this position are sent.</param>
internal sealed partial class ChangeStream(
    HttpContext context,
    ChangeFeedRequest request,
    Position at,
    Node node,
    ChangeTail tail,
    FeedPageReader pages,
    ChangeOptions options,
    ServerSentEventWriter events,
    ILogger log)
{
    private const string EventHasChanged = "An erasure, or the end of a history, has changed an event that was sent in part.";

    private FeedPage? _page;
    private int _next; // the index of the page's next event
    private FeedEvent? _event;
    private int _written; // how much of the text of _event was written
    private (Position At, int Length) _begun; // that text, when its first part was written
    private IDisposable? _logPageTurn;
    private int? _left = request.Limit;
    private bool _caughtUp;
    private bool _waits;
    private bool _hasEnded;
    private Position _at = at;
    private Position _told = at;
    private long _toldAt = Stopwatch.GetTimestamp();

    /// <summary>Cancelled as soon as the key is revoked. Tokens that are linked to it, such as that of the request, follow later.</summary>
    public CancellationToken Revoked { get; init; }

    /// <summary>The time left until a heartbeat is due.</summary>
    private TimeSpan UntilHeartbeat => TimeSpan.FromTicks(Math.Max(0, (options.Heartbeat - Stopwatch.GetElapsedTime(_toldAt)).Ticks));

    public async Task Send(Scheduler scheduler, ClientId client, FeedPatience patience, CancellationToken cancelled)
    {
        try
        {
            while (!_hasEnded)
            {
                if (_page is null && !request.IsExamined && !tail.Covers(_at))
                {
                    _logPageTurn ??= await scheduler.LogPages.Take(client, 1, cancelled);
                }

                await scheduler.WaitForPiece(client, cancelled);
                _page ??= await Read();
                Write();
                await events.Flush(cancelled, LetGo);
                if (_waits && patience.IsOver)
                {
                    WriteWithoutLeader(events, _at);
                    return;
                }

                if (_waits)
                {
                    _at = await tail.Wait(_at, request, patience.Limit(UntilHeartbeat), cancelled);
                }
            }
        }
        finally
        {
            LetGo();
        }
    }

    /// <summary>Sends a position from which the client can continue after it has read all documents again.</summary>
    public static void WriteReset(ServerSentEventWriter events, Position now) => events.Write("reset", now.ToString(), new
    {
        Position = now.ToString(),
        Reason = "The changes after your position are not available here: they are too old, or the cluster was restored from an older "
            + "state. Read the documents again with this position as minPosition, then continue from it.",
    });

    public static void WriteWithoutLeader(ServerSentEventWriter events, Position reached) =>
        events.Write("dropped", reached.ToString(), new { FeedPatience.Reason });

    /// <summary>Writes events until the buffer is full, the page is finished, or the stream ends.</summary>
    private void Write()
    {
        _waits = false;
        while (!events.IsFull && !_hasEnded)
        {
            if (_page is not { } page)
            {
                _hasEnded = true;
            }
            else if (_event is not null)
            {
                WritePart(_event);
            }
            else if (_next < page.Events.Count)
            {
                _event = page.Events[_next++].For(request);
            }
            else
            {
                Finish(page);
                return;
            }
        }
    }

    private void WritePart(FeedEvent change)
    {
        var text = change.Text(request.WithDocuments);
        if (_written > 0 && _begun != (change.At, text.Length))
        {
            throw new TimeoutException(EventHasChanged);
        }

        _begun = (change.At, text.Length);
        var rest = text[_written..];
        var part = rest[..Math.Min(rest.Length, ServerSentEventWriter.BufferSize)];
        events.Write(part);
        _written += part.Length;
        if (part.Length == rest.Length)
        {
            _event = null;
            _written = 0;
            _at = change.At;
            _told = change.At;
            _toldAt = Stopwatch.GetTimestamp();
            _hasEnded = --_left == 0;
        }
    }

    /// <summary>Sends a bookmark when the stream has caught up, and in place of a heartbeat if the position has changed.</summary>
    private void Finish(FeedPage page)
    {
        LetGo();
        _at = page.Through;
        if (_written > 0)
        {
            // Nothing may be written before the rest of the event. A later page has it, unless this page has passed it.
            if (_at.Index >= _begun.At.Index)
            {
                throw new TimeoutException(EventHasChanged);
            }

            return;
        }

        _waits = _at == page.Applied;
        if ((_waits && !_caughtUp) || (_at != _told && UntilHeartbeat == TimeSpan.Zero))
        {
            _caughtUp |= _waits;
            _told = _at;
            _toldAt = Stopwatch.GetTimestamp();
            events.Write("bookmark", _at.ToString(), new { Position = _at.ToString() });
        }
        else if (UntilHeartbeat == TimeSpan.Zero)
        {
            events.Comment();
            _toldAt = Stopwatch.GetTimestamp();
        }
    }

    /// <summary>Releases the page. If it is needed later, it is read again.</summary>
    private void LetGo()
    {
        _page = null;
        _next = 0;
        _event = null;
        _logPageTurn?.Dispose();
        _logPageTurn = null;
        if (request.IsExamined)
        {
            pages.Hold(context, bytes: 0);
        }
    }

    /// <summary>Reads the next page. If the stream must end, writes an event with the reason, and returns null.</summary>
    private async ValueTask<FeedPage?> Read()
    {
        var why = node.Status.Damage;
        try
        {
            if (why is null)
            {
                // The first bookmark promises the client that it has all changes that were acknowledged before. So read everything that is
                // applied. Later pages may come from memory, which may be slightly behind.
                var page = await pages.Read(context, request, _at, _caughtUp ? _at.Index : node.Status.Applied.Index);
                Revoked.ThrowIfCancellationRequested();
                var shortage = request.IsExamined ? pages.Hold(context, page.Events.Sum(change => change.Changes.Bytes)) : null;
                if (page.Problem is null && shortage is null)
                {
                    return page;
                }

                if (page.Problem?.Type == Problems.WriteLostType && _written == 0)
                {
                    WriteReset(events, node.Status.Applied);
                    return null;
                }

                why = shortage?.Detail ?? $"The log here no longer holds what came after {_at}.";
            }
        }
        catch (NoTurnException)
        {
            why = "This node is too busy to examine the changes. Reconnect with the last id, if possible to another node.";
        }
        catch (DamagedStateException e)
        {
            node.ReportDamage(e.Damage);
            why = e.Message;
        }
        catch (DamagedEntryException e)
        {
            node.RepairEntry(e.Index);
            why = e.Message;
        }

        if (_written > 0)
        {
            throw new TimeoutException(why); // an event was sent in part, so no event with the reason can follow
        }

        LogDropped(log, why);
        events.Write("dropped", null, new { Reason = why });
        return null;
    }

    [LoggerMessage(LogLevel.Warning, "A reader of the changes was dropped: {Why}")]
    private static partial void LogDropped(ILogger log, string why);
}
