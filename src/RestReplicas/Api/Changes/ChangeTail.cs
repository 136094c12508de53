using RestReplicas.Api.Errors;
using RestReplicas.Replication;
using RestReplicas.Storage.Log;
using RestReplicas.Storage.Reader;

namespace RestReplicas.Api.Changes;

/// <summary>
/// Keeps the latest changes in memory for all clients that follow the feed. One task waits for new entries and reads them once for
/// all clients, so that a thousand idle clients cost the node's loop no more than one. Clients that are further behind read
/// from the log.
/// </summary>
public sealed class ChangeTail(INodeView node, DocumentReader reader, ChangeOptions options)
{
    /// <summary>The maximum number of log entries, or of events in memory, that one read covers.</summary>
    private const int MaxEntries = 1000;

    /// <summary>
    /// How long a page from the log is shared, in milliseconds. After a failover, many clients continue from the same position.
    /// </summary>
    private const int ShareLimit = 1000;

    private readonly Lock _lock = new();
    private readonly HashSet<Waiter> _waiters = [];
    private readonly List<FeedEvent> _latest = [];
    private readonly (Position Since, long ReadAt, FeedPage Page)?[] _shared = new (Position, long, FeedPage)?[16];
    private long _bytes;
    private int _clients;
    private bool _isRunning;

    // All changes after _start are in memory, up to and including _end.
    private Position _start;
    private Position _end;

    /// <summary>The applied index when the oldest changes in memory were read. They lack what later entries have forgotten.</summary>
    private long _readAt = long.MaxValue;

    /// <summary>Keeps the latest changes in memory until the response ends.</summary>
    public void Join(HttpResponse response)
    {
        lock (_lock)
        {
            _clients++;
            if (!_isRunning)
            {
                _isRunning = true;
                Restart(node.Status.Applied);
                _ = Task.Run(Fill);
            }
        }

        response.OnCompleted(() =>
        {
            lock (_lock)
            {
                _clients--;
            }

            return Task.CompletedTask;
        });
    }

    /// <summary>Whether the changes after the position are in memory.</summary>
    public bool Covers(Position since)
    {
        lock (_lock)
        {
            return _isRunning && since.Index >= _start.Index && since.Index <= _end.Index;
        }
    }

    /// <summary>Reads a page after the position. Throws the exceptions of <see cref="DocumentReader.ReadChanges"/>.</summary>
    /// <param name="since">
    /// The position. If <see cref="Covers"/> returns true for it, the caller has checked that it is in this cluster's log.
    /// </param>
    /// <param name="through">
    /// The index that the last page must reach. If the changes in memory end before it, the page is read from the log.
    /// </param>
    internal FeedPage Read(Position since, long through)
    {
        ref var shared = ref _shared[since.Index % _shared.Length];
        lock (_lock)
        {
            var lastErasure = reader.LastErasure;
            if (through <= _end.Index && Covers(since) && _readAt >= lastErasure)
            {
                var first = _latest.FindLastIndex(change => change.At.Index <= since.Index) + 1;
                var count = Math.Min(_latest.Count - first, MaxEntries);
                return new(_end, _latest.GetRange(first, count), first + count == _latest.Count ? _end : _latest[first + count - 1].At);
            }

            if (shared is var (at, time, known) && at == since && Environment.TickCount64 - time < ShareLimit
                && known.Applied.Index >= lastErasure && (known.Through != known.Applied || known.Through.Index >= through))
            {
                return known;
            }
        }

        var page = reader.ReadChanges(since, MaxEntries, options.ReadBytes) switch
        {
            ChangeLogPage.Held held => new(held.Applied, [.. held.Changes.Select(changes => new FeedEvent(changes))], held.Through),
            ChangeLogPage.Gone gone => new(gone.Applied, [], since, Problems.ChangesGone(gone.Oldest)),
            var other => new FeedPage(other.Applied, [], since, Problems.WriteLost(since)),
        };
        lock (_lock)
        {
            shared = _isRunning && page.Problem is null ? (since, Environment.TickCount64, page) : null;
        }

        return page;
    }

    /// <summary>Whether the position is in this cluster's log; also true if that is not known.</summary>
    public bool Holds(Position position) => reader.StateOf(position) is not PositionState.Lost;

    /// <summary>Waits until a change after <paramref name="at"/> matches, or the time is over.</summary>
    /// <returns>The position to continue from. No matching change exists up to it.</returns>
    public async Task<Position> Wait(Position at, ChangeFeedRequest request, TimeSpan limit, CancellationToken cancelled)
    {
        var waiter = new Waiter(request.Collection, request.Ids);
        lock (_lock)
        {
            if (_end.Index > at.Index)
            {
                return at;
            }

            _waiters.Add(waiter);
        }

        try
        {
            var passed = await waiter.Met.Task.WaitAsync(limit, cancelled);
            return passed.Index > at.Index ? passed : at;
        }
        catch (TimeoutException)
        {
            lock (_lock)
            {
                return waiter.Met.Task.IsCompleted || _end.Index < at.Index ? at : _end;
            }
        }
        finally
        {
            lock (_lock)
            {
                _waiters.Remove(waiter);
            }
        }
    }

    /// <summary>Reads new entries into memory until no client is left.</summary>
    private async Task Fill()
    {
        var rate = new WriteRate(WriteRate.DefaultInterval, WriteRate.DefaultBurst);
        while (true)
        {
            var end = _end; // only this task writes it
            var status = await node.WaitForStatus(s => s.Applied.Index > end.Index, options.Heartbeat, CancellationToken.None);
            var page = TryRead(end);
            lock (_lock)
            {
                if (_clients == 0 || status.Draining)
                {
                    _isRunning = false;
                    Array.Clear(_shared);
                    return;
                }

                if (page is { Problem: null })
                {
                    Append(page);
                }
                else
                {
                    Restart(status.Applied);
                }
            }

            // Under heavy load, clients receive several entries together.
            rate.Record(Math.Max(1, _end.Index - end.Index), NodeClock.Elapsed);
            if (rate.IsHigh(NodeClock.Elapsed))
            {
                await Task.Delay(WriteRate.DefaultInterval);
            }
        }
    }

    /// <summary>Returns null if the log cannot be read. The clients are then woken, read it themselves and get the error.</summary>
    private FeedPage? TryRead(Position since)
    {
        try
        {
            return Read(since, long.MaxValue);
        }
        catch (Exception)
        {
            return null;
        }
    }

    private void Append(FeedPage page)
    {
        var ids = page.Events.SelectMany(change => change.Changes.Changes)
            .GroupBy(change => change.Collection, change => change.Id)
            .ToDictionary(collection => collection.Key, collection => collection.ToArray());
        _waiters.RemoveWhere(waiter => waiter.Wants(ids) && waiter.Met.TrySetResult(_end));
        if (_readAt < reader.LastErasure)
        {
            DropChanges();
        }

        _readAt = Math.Min(_readAt, page.Applied.Index);
        _latest.AddRange(page.Events);
        _bytes += page.Events.Sum(change => change.Changes.Bytes);
        _end = page.Through;
        if (_bytes > options.TailBytes)
        {
            var gone = 0;
            while (gone < _latest.Count && _bytes > options.TailBytes / 4 * 3) // more than necessary, so that this runs rarely
            {
                _bytes -= _latest[gone++].Changes.Bytes;
            }

            _start = gone == _latest.Count ? _end : _latest[gone - 1].At;
            _latest.RemoveRange(0, gone);
        }
    }

    private void Restart(Position at)
    {
        _waiters.RemoveWhere(waiter => waiter.Met.TrySetResult(Position.Zero));
        _end = at;
        DropChanges();
    }

    private void DropChanges()
    {
        _start = _end;
        _bytes = 0;
        _readAt = long.MaxValue;
        _latest.Clear();
    }

    /// <param name="collection">Null for all collections.</param>
    private sealed class Waiter(string? collection, IdFilter filter)
    {
        /// <summary>Its result is a position up to which no change matches, so that the client need not read those changes.</summary>
        public TaskCompletionSource<Position> Met { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <param name="changed">The ids of new changes, by collection.</param>
        public bool Wants(Dictionary<string, string[]> changed) =>
            collection is null ? changed.Values.Any(Wants) : changed.TryGetValue(collection, out var ids) && Wants(ids);

        private bool Wants(string[] ids)
        {
            foreach (var id in ids)
            {
                if (filter.Includes(id))
                {
                    return true;
                }
            }

            return false;
        }
    }
}

/// <summary>The changes after a position in the log.</summary>
/// <param name="Applied">The last applied position when the page was read.</param>
/// <param name="Events">In order, without entries that changed nothing.</param>
/// <param name="Through">The position up to which the page has all changes.</param>
/// <param name="Problem">Why the changes after the position cannot be read; null if they can.</param>
internal sealed record FeedPage(Position Applied, IReadOnlyList<FeedEvent> Events, Position Through, Problem? Problem = null);
