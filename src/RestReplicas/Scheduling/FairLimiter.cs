namespace RestReplicas.Scheduling;

/// <summary>
/// A number of seats for which clients take turns. This is the only place that decides whose turn it is. Each client's requests wait in
/// order of arrival. A client that has had its seats for some time is due again when each other waiting client could have had as much. So
/// a client that asks for little is served next, however much the others have queued. That decides only the order: no seat stays idle.
/// </summary>
/// <param name="seats">The number of seats. One request may take several.</param>
public sealed class FairLimiter(int seats, TimeProvider clock)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ClientId, Flow> _flows = [];
    private readonly SortedSet<Flow> _order = new(Comparer<Flow>.Create((left, right) => left.Due.CompareTo(right.Due)));
    private readonly List<ClientId> _holders = [];
    private int _taken;
    private int _waitingClients;
    private long _orderings;

    public int Seats => seats;

    public bool HasWaiting => Volatile.Read(ref _waitingClients) > 0;

    /// <summary>For turns that last long: the most that one client may have at a time, even if seats stay idle. Null for any.</summary>
    public int? TurnsOfClient { get; init; }

    /// <summary>Waits for a turn, which lasts until it is disposed.</summary>
    /// <param name="wanted">The seats to take, at most <see cref="Seats"/>.</param>
    public async ValueTask<IDisposable> Take(ClientId client, int wanted, CancellationToken cancelled) =>
        (await TryTake(client, wanted, Timeout.InfiniteTimeSpan, cancelled))!;

    /// <summary>Like <see cref="Take"/>, but returns null if the time is over first.</summary>
    public ValueTask<IDisposable?> TryTake(ClientId client, int wanted, TimeSpan timeout, CancellationToken cancelled)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(wanted, seats);
        LinkedListNode<Request> request;
        lock (_lock)
        {
            if (TakeIfFree(client, wanted) is { } turn)
            {
                return new(turn);
            }

            request = Enqueue(client, wanted);
            Dispatch();
        }

        // A timer throws for more than 49 days, and the queued request would then get a turn that nobody ends.
        return Wait(request, timeout > TimeSpan.FromDays(49) ? Timeout.InfiniteTimeSpan : timeout, cancelled);
    }

    /// <summary>Takes the seats without waiting. Returns null if they are not free, or another request is waiting.</summary>
    public IDisposable? TakeIfFree(ClientId client, int wanted)
    {
        lock (_lock)
        {
            return _waitingClients == 0 && _taken + wanted <= seats && !HasItsShare(client) ? Begin(client, wanted) : null;
        }
    }

    /// <summary>Returns the number of a client's requests that wait.</summary>
    public int CountWaiting(ClientId client)
    {
        lock (_lock)
        {
            return _flows.GetValueOrDefault(client)?.Requests.Count ?? 0;
        }
    }

    private async ValueTask<IDisposable?> Wait(LinkedListNode<Request> request, TimeSpan timeout, CancellationToken cancelled)
    {
        var turn = request.Value.Turn.Task;
        await ((Task)turn).WaitAsync(timeout, clock, cancelled).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (turn.IsCompleted || !TryWithdraw(request))
        {
            return await turn;
        }

        cancelled.ThrowIfCancellationRequested();
        return null;
    }

    private LinkedListNode<Request> Enqueue(ClientId client, int wanted)
    {
        var flow = FlowOf(client);
        if (flow.Requests.Count == 0)
        {
            _waitingClients++;
            Postpone(flow, delay: 0);
        }

        return flow.Requests.AddLast(new Request(flow, wanted));
    }

    /// <summary>Removes a request from the queue. Returns false if the request has got its turn meanwhile.</summary>
    private bool TryWithdraw(LinkedListNode<Request> request)
    {
        lock (_lock)
        {
            if (request.List is null)
            {
                return false;
            }

            Dequeue(request);
            Dispatch(); // requests for fewer seats may have waited behind it
            return true;
        }
    }

    private void Dequeue(LinkedListNode<Request> request)
    {
        var requests = request.Value.Flow.Requests;
        requests.Remove(request);
        _waitingClients -= requests.Count == 0 ? 1 : 0;
    }

    /// <summary>
    /// Gives free seats to the clients that are due first. Nobody passes a client that needs more seats, or it could wait for ever.
    /// </summary>
    private void Dispatch()
    {
        while (FirstDue() is { } flow)
        {
            if (flow.Requests.First is not { } request)
            {
                // Forget the client, because it would be first anyway if it came back.
                _order.Remove(flow);
                _flows.Remove(flow.Client);
                continue;
            }

            if (_taken + request.Value.Seats > seats)
            {
                return;
            }

            Dequeue(request);
            Postpone(flow, delay: 0);
            request.Value.Turn.SetResult(Begin(flow.Client, request.Value.Seats));
        }
    }

    private Flow? FirstDue() => TurnsOfClient is null ? _order.Min : _order.FirstOrDefault(flow => !HasItsShare(flow.Client));

    private bool HasItsShare(ClientId client) => TurnsOfClient is { } most && CollectionsMarshal.AsSpan(_holders).Count(client) >= most;

    private Turn Begin(ClientId client, int wanted)
    {
        if (TurnsOfClient is not null)
        {
            _holders.Add(client);
        }

        _taken += wanted;
        return new Turn(this, client, wanted, clock.GetTimestamp());
    }

    private void End(ClientId client, int taken, long began)
    {
        lock (_lock)
        {
            _taken -= taken;
            _holders.Remove(client);
            if (_waitingClients > 0)
            {
                var flow = FlowOf(client);
                var others = flow.Requests.Count > 0 ? _waitingClients - 1 : _waitingClients;
                var used = (double)(clock.GetTimestamp() - began) * taken / seats;
                Postpone(flow, (long)(used * others));
                Dispatch();
            }
        }
    }

    private Flow FlowOf(ClientId client) => CollectionsMarshal.GetValueRefOrAddDefault(_flows, client, out _) ??= new Flow(client);

    /// <summary>Moves a client behind all that are due now, or after a delay. It is never moved forward.</summary>
    private void Postpone(Flow flow, long delay)
    {
        _order.Remove(flow);
        flow.Due = (Math.Max(flow.Due.Time, clock.GetTimestamp() + delay), ++_orderings);
        _order.Add(flow);
    }

    /// <summary>A client that waits, or is not due yet.</summary>
    private sealed class Flow(ClientId client)
    {
        public ClientId Client => client;

        public LinkedList<Request> Requests { get; } = [];

        /// <summary>A timestamp, and a number that orders the clients with the same one.</summary>
        public (long Time, long Number) Due { get; set; }
    }

    private sealed record Request(Flow Flow, int Seats)
    {
        public TaskCompletionSource<IDisposable> Turn { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private sealed class Turn(FairLimiter queue, ClientId client, int taken, long began) : IDisposable
    {
        private bool _hasEnded;

        public void Dispose()
        {
            if (!Interlocked.Exchange(ref _hasEnded, true))
            {
                queue.End(client, taken, began);
            }
        }
    }
}
